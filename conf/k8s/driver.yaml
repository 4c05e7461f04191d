# Template of driver pods. Spark adds image, processor, memory, arguments and its own volumes.
apiVersion: v1
kind: Pod
metadata:
  labels:
    app.kubernetes.io/name: quorum
  annotations:
    # Nothing restarts an evicted driver. It writes a checkpoint, from which --resume continues.
    cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
spec:
  # SIGTERM: time for a checkpoint.
  terminationGracePeriodSeconds: 600
  securityContext:
    runAsNonRoot: true
    runAsUser: 185
    runAsGroup: 185
    fsGroup: 185
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: spark-kubernetes-driver
      resources:
        requests: {ephemeral-storage: 4Gi}
      securityContext:
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: runs, mountPath: /data/quorum/runs}
        - {name: configurations, mountPath: /etc/quorum, readOnly: true}
        - {name: nightly, mountPath: /etc/quorum-nightly, readOnly: true}
  volumes:
    - name: runs
      persistentVolumeClaim: {claimName: quorum-runs}
    # Your own: kubectl create configmap quorum-configurations --from-file=my.conf
    - name: configurations
      configMap: {name: quorum-configurations, optional: true}
    - name: nightly
      configMap: {name: quorum-nightly, optional: true}
