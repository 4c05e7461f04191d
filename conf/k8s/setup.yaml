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
