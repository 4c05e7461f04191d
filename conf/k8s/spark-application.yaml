# One run by the Spark operator (kubeflow, v1beta2), which submits it in cluster mode itself: kubectl create -f conf/k8s/spark-application.yaml
# The operator must watch the namespace (its chart's spark.jobNamespaces={quorum}) and have its webhook, which adds the volume and the security contexts.
apiVersion: sparkoperator.k8s.io/v1beta2
kind: SparkApplication
metadata:
  generateName: quorum-digits-
  namespace: quorum
spec:
  type: Java
  mode: cluster
  sparkVersion: 3.5.9
  image: quorum:0.7.0
  mainClass: org.quorumsgd.cli.Quorum
  mainApplicationFile: local:///opt/quorum/lib/quorum.jar
  arguments: [train, /opt/quorum/conf/digits.conf, --out, /data/quorum/runs]
  # A run that failed is not restarted automatically: train --resume continues from its checkpoint.
  restartPolicy: {type: Never}
  timeToLiveSeconds: 604800
  sparkConf:
    spark.scheduler.minRegisteredResourcesRatio: "1.0"
    spark.scheduler.maxRegisteredResourcesWaitingTime: 600s
    spark.quorum.executors.timeout: 15min
    spark.decommission.enabled: "true"
    spark.kubernetes.executor.terminationGracePeriodSeconds: 600s
    spark.authenticate: "true"
    spark.network.crypto.enabled: "true"
    spark.io.encryption.enabled: "true"
    spark.eventLog.compress: "true"
    spark.metrics.namespace: quorum
    spark.kubernetes.driver.ownPersistentVolumeClaim: "false"
    spark.kubernetes.driver.reusePersistentVolumeClaim: "false"
    spark.kubernetes.driver.pod.excludedFeatureSteps: org.apache.spark.deploy.k8s.features.NetworkPolicyFeatureStep
    # For GPUs (docs/gpu.md):
    #spark.quorum.gpu.required: "true"
    #spark.executor.resource.gpu.amount: "1"
    #spark.executor.resource.gpu.vendor: nvidia.com
    #spark.executor.resource.gpu.discoveryScript: /opt/quorum/bin/gpus
    #spark.task.resource.gpu.amount: "1"
    #spark.task.cpus: "8" # with as many cores for the executor, to prepare a PyTorch model's minibatches
  volumes:
    - name: runs
      persistentVolumeClaim: {claimName: quorum-runs}
  driver:
    cores: 1
    memory: 4g
    serviceAccount: quorum
    labels: {app.kubernetes.io/name: quorum}
    annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false"}
    terminationGracePeriodSeconds: 600
    podSecurityContext: &pod
      runAsNonRoot: true
      runAsUser: 185
      runAsGroup: 185
      fsGroup: 185
      seccompProfile: {type: RuntimeDefault}
    securityContext: &container
      allowPrivilegeEscalation: false
      capabilities: {drop: [ALL]}
    volumeMounts: &mounts
      - {name: runs, mountPath: /data/quorum/runs}
  executor:
    instances: 4
    cores: 1
    memory: 4g
    memoryOverhead: 2g
    terminationGracePeriodSeconds: 600
    labels: {app.kubernetes.io/name: quorum}
    annotations: {cluster-autoscaler.kubernetes.io/safe-to-evict: "false"}
    # The executors spread over hosts where capacity allows.
    affinity:
      podAntiAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {spark-role: executor}
    # One GPU per executor, with the GPU lines of sparkConf:
    #image: quorum-gpu:0.7.0
    #gpu: {name: nvidia.com/gpu, quantity: 1}
    podSecurityContext: *pod
    securityContext: *container
    volumeMounts: *mounts
