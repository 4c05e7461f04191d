#!/bin/bash
# control-plane.sh PROGRAMS   runs etcd, the API server, the controllers and the scheduler in the current directory and network namespace.
# It writes admin.kubeconfig and engineer.kubeconfig, prints "ready", and waits.
set -euo pipefail
PATH=$1:$PATH:/usr/sbin
ip link set lo up
openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=kubernetes -keyout key.pem -out ca.crt \
  -addext subjectAltName=DNS:kubernetes.default.svc,IP:127.0.0.1 2>/dev/null
printf '%s\n' admin-token,admin,admin,system:masters engineer-token,engineer,engineer,quorum-users >tokens.csv
printf '%s\n' 'apiVersion: audit.k8s.io/v1' 'kind: Policy' 'omitStages: [RequestReceived]' 'rules: [{level: Metadata}]' >policy.yaml
for user in admin engineer; do
  cat >$user.kubeconfig <<END
apiVersion: v1
kind: Config
current-context: test
clusters: [{name: test, cluster: {server: "https://127.0.0.1:443", certificate-authority: "$PWD/ca.crt"}}]
users: [{name: $user, user: {token: $user-token}}]
contexts: [{name: test, context: {cluster: test, user: $user, namespace: quorum}}]
END
done
export KUBECONFIG=$PWD/admin.kubeconfig HOME=$PWD

trap 'jobs -p | xargs -r kill' EXIT
etcd --data-dir etcd >etcd.log 2>&1 &
# The watch cache needs a newer etcd than 3.4.
kube-apiserver --etcd-servers=http://127.0.0.1:2379 --watch-cache=false --bind-address=127.0.0.1 --secure-port=443 \
  --advertise-address=10.0.0.1 --endpoint-reconciler-type=none --service-cluster-ip-range=10.96.0.0/16 \
  --tls-cert-file=ca.crt --tls-private-key-file=key.pem --token-auth-file=tokens.csv --authorization-mode=RBAC \
  --service-account-issuer=https://kubernetes.default.svc --service-account-key-file=key.pem --service-account-signing-key-file=key.pem \
  --audit-policy-file=policy.yaml --audit-log-path=audit.log >api.log 2>&1 &
api=$!
until kubectl get --raw /readyz >/dev/null 2>&1; do
  kill -0 $api 2>/dev/null || { cat api.log etcd.log >&2; exit 1; }
  sleep 0.5
done
kube-controller-manager --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0 --root-ca-file=ca.crt \
  --controllers='*,-node-lifecycle-controller' >controllers.log 2>&1 &
kube-scheduler --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0 >scheduler.log 2>&1 &

kubectl create -f - >/dev/null <<END
apiVersion: v1
kind: Node
metadata: {name: node, labels: {kubernetes.io/hostname: node}}
status:
  capacity: {cpu: 64, memory: 256Gi, ephemeral-storage: 1Ti, pods: 110, nvidia.com/gpu: 8}
  conditions: [{type: Ready, status: "True"}]
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: shared}
spec: {capacity: {storage: 100Gi}, accessModes: [ReadWriteMany], hostPath: {path: /shared}}
END
kubectl taint node node node.kubernetes.io/not-ready- >/dev/null
echo ready
wait
