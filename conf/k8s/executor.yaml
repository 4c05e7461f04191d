# Template of executor pods. Spark adds image, processor, memory, GPUs and its own volumes.
apiVersion: v1
kind: Pod
metadata:
  labels:
    app.kubernetes.io/name: quorum
  annotations:
    # An evicted executor costs the rounds since the last checkpoint.
    cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
spec:
  # Time for a decommissioned executor to finish its task. It may leave before the run has written a checkpoint.
  terminationGracePeriodSeconds: 600
  securityContext:
    runAsNonRoot: true
    runAsUser: 185
    runAsGroup: 185
    fsGroup: 185
    seccompProfile: {type: RuntimeDefault}
  # The executors of one application spread over hosts, as evenly as capacity allows.
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: kubernetes.io/hostname
      whenUnsatisfiable: ScheduleAnyway
      labelSelector:
        matchLabels: {spark-role: executor}
      matchLabelKeys: [spark-app-selector]
  # Tolerates the taint of hosts with GPUs.
  tolerations:
    - {key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}
  containers:
    - name: spark-kubernetes-executor
      resources:
        # Enough for a PyTorch model like BERT-base. `quorum check` prints what yours needs; the kubelet does not see these files.
        requests: {ephemeral-storage: 8Gi}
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
    - name: configurations
      configMap: {name: quorum-configurations, optional: true}
    - name: nightly
      configMap: {name: quorum-nightly, optional: true}
