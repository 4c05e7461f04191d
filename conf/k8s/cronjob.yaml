# Runs every night at 01:30. This pod is the driver (client mode), so it has the batch's log and exit code, and SIGTERM reaches the batch.
# conf/k8s-overlay adapts it. Applied by itself, it trains the configurations in the image's conf/nightly.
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
      # A retry does only what failed or is missing. It takes over the lock of a killed pod within 30 seconds.
      backoffLimit: 6
      # The script below ends with 10 if a model was refused or has diverged. A retry would train it anew on the same data.
      podFailurePolicy:
        rules:
          - action: FailJob
            onExitCodes: {containerName: batch, operator: In, values: [10]}
      # 22 hours for all attempts, because a night that hangs would keep every later one from starting.
      activeDeadlineSeconds: 79200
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
              image: &image quorum:0.7.0
              env:
                - {name: IMAGE, value: *image}
                # Whom to notify (docs/batches.md): kubectl create secret generic quorum-notify --from-literal=url=https://...
                - name: QUORUM_NOTIFY
                  valueFrom: {secretKeyRef: {name: quorum-notify, key: url, optional: true}}
                - name: POD_IP
                  valueFrom: {fieldRef: {fieldPath: status.podIP}}
                - name: POD_NAME
                  valueFrom: {fieldRef: {fieldPath: metadata.name}}
                - name: JOB_NAME
                  valueFrom: {fieldRef: {fieldPath: "metadata.labels['job-name']"}}
                - name: JOB_UID
                  valueFrom: {fieldRef: {fieldPath: "metadata.labels['controller-uid']"}}
              command: ["/bin/sh", "-c"]
              args:
                - |
                  set -e
                  own=/etc/quorum-nightly runs=/data/quorum/runs
                  # All attempts have one date. A scheduled Job's name ends with its minute since 1970, and any other Job leaves its date on the volume.
                  noted=$runs/.job-$JOB_UID.date
                  if [ -z "$NIGHT" ]; then
                    minute=$(echo "$JOB_NAME" | sed -nE 's/.*-([1-9][0-9]{7})$/\1/p')
                    age=$(($(date +%s) / 60 - ${minute:-0}))
                    if [ $age -gt -60 ] && [ $age -lt 43200 ]; then
                      NIGHT=$(date -u -d "@$((minute * 60))" +%F)
                    else
                      if [ ! -s "$noted" ]; then date -u +%F >"$noted"; fi
                      NIGHT=$(cat "$noted")
                    fi
                  fi
                  { cat /opt/quorum/conf/k8s/nightly.properties; echo "spark.kubernetes.container.image $IMAGE"; } >spark.properties
                  if [ -f $own/spark.properties ]; then cat $own/spark.properties >>spark.properties; fi
                  quorum() {
                    /opt/quorum/bin/quorum "$@" --master k8s://https://kubernetes.default.svc -- --properties-file spark.properties \
                      --conf spark.driver.host="$POD_IP" --conf spark.kubernetes.driver.pod.name="$POD_NAME" &
                    trap 'kill $!; wait $!; exit 4' TERM
                    wait $!
                  }
                  would_fail_again() {
                    for run in "$runs/nightly-$NIGHT"/*; do
                      if [ -f "$run/refused.txt" ] && ! grep -q 'the gate itself has failed' "$run/refused.txt"; then return 0; fi
                      if [ -f "${run%/*}/.${run##*/}.held" ] && grep -qs '^  "status" : "diverged"' "$run/manifest.json"; then return 0; fi
                      if grep -qs '^  "status" : "diverged"' "$run/tuning/manifest.json" "$run/final/manifest.json"; then return 0; fi
                    done
                    return 1
                  }
                  set -- $own/*.conf
                  if [ ! -f "$1" ]; then set -- /opt/quorum/conf/nightly/*.conf; fi
                  quorum batch "$@" --name nightly --date "$NIGHT" --out $runs || {
                    code=$?
                    if [ $code = 1 ] && would_fail_again; then exit 10; fi
                    exit $code
                  }
                  if [ -f $own/after.sh ]; then . $own/after.sh; fi
                  rm -f "$noted"
              resources:
                requests: {cpu: "1", memory: 6Gi, ephemeral-storage: 2Gi}
                limits: {memory: 6Gi}
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: runs, mountPath: /data/quorum/runs}
                - {name: nightly, mountPath: /etc/quorum-nightly, readOnly: true}
          volumes:
            - name: runs
              persistentVolumeClaim: {claimName: quorum-runs}
            - name: nightly
              configMap: {name: quorum-nightly, optional: true}
