# Runs every night at 01:30. This pod is the driver (client mode), so it has the batch's log and exit code, and SIGTERM reaches the batch.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: quorum-nightly
  namespace: quorum
spec:
  schedule: "30 1 * * *"
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  startingDeadlineSeconds: 3600
  successfulJobsHistoryLimit: 7
  failedJobsHistoryLimit: 7
  jobTemplate:
    spec:
      # A retry does only what failed or is missing. The lock of a pod that was killed is taken over 5 minutes later: the fifth retry comes after that.
      backoffLimit: 6
      template:
        metadata:
          labels:
            app.kubernetes.io/name: quorum
          annotations:
            cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
        spec:
          restartPolicy: Never
          serviceAccountName: quorum
          # SIGTERM: time for a checkpoint.
          terminationGracePeriodSeconds: 600
          securityContext:
            runAsNonRoot: true
            runAsUser: 185
            runAsGroup: 185
            fsGroup: 185
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: batch
              image: quorum:0.4.0
              env:
                - name: POD_IP
                  valueFrom: {fieldRef: {fieldPath: status.podIP}}
                - name: POD_NAME
                  valueFrom: {fieldRef: {fieldPath: metadata.name}}
              command: ["/bin/sh", "-c"]
              args:
                - >-
                  exec /opt/quorum/bin/quorum batch /opt/quorum/conf/nightly/*.conf --name nightly --date "$(date -u +%F)" --out /data/quorum/runs
                  --master k8s://https://kubernetes.default.svc -- --properties-file /opt/quorum/conf/k8s/nightly.properties
                  --conf spark.driver.host="$POD_IP" --conf spark.kubernetes.driver.pod.name="$POD_NAME"
              resources:
                requests: {cpu: "1", memory: 6Gi, ephemeral-storage: 2Gi}
                limits: {memory: 6Gi}
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: runs, mountPath: /data/quorum/runs}
          volumes:
            - name: runs
              persistentVolumeClaim: {claimName: quorum-runs}
