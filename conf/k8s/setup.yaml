# What an administrator applies once: kubectl apply -f conf/k8s/setup.yaml
apiVersion: v1
kind: Namespace
metadata:
  name: quorum
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
# Run directories, written by driver and executors on all nodes at once.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: quorum-runs
  namespace: quorum
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 100Gi
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: quorum
  namespace: quorum
---
# The rights with which Spark's driver manages its executors. They cover only this namespace, and no secrets or volumes (which is why
# nightly.properties tells Spark that it owns none).
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: quorum-driver
  namespace: quorum
rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [create, get, list, watch, delete, deletecollection]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create, deletecollection]
  - apiGroups: [""]
    resources: [services]
    verbs: [deletecollection]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: quorum-driver
  namespace: quorum
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: quorum-driver
subjects:
  - kind: ServiceAccount
    name: quorum
    namespace: quorum
---
# The rights of a person who follows docs/clusters.md. They allow pods with the service account above, and so include its rights.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: quorum-submitter
  namespace: quorum
rules:
  - apiGroups: [""]
    resources: [pods, configmaps, services]
    verbs: [create, get, list, watch, patch, update, delete, deletecollection]
  - apiGroups: [""]
    resources: [pods/log, events]
    verbs: [get, list, watch]
  # Only this namespace; kubectl apply asks for it.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods/portforward]
    verbs: [create, get]
  - apiGroups: [batch]
    resources: [cronjobs, jobs]
    verbs: [create, get, list, watch, patch, update, delete]
  - apiGroups: [sparkoperator.k8s.io]
    resources: [sparkapplications, scheduledsparkapplications]
    verbs: [create, get, list, watch, patch, update, delete]
---
# Name your own group or users here.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: quorum-submitter
  namespace: quorum
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: quorum-submitter
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: quorum-users
