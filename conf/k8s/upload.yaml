# Copies the files of the config map quorum-upload onto the volume (docs/clusters.md). This needs no right to execute commands in a pod.
apiVersion: batch/v1
kind: Job
metadata:
  name: quorum-upload
  namespace: quorum
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 185
        runAsGroup: 185
        fsGroup: 185
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: upload
          image: that-of-the-cronjob # kubectl set image replaces it
          command: ["/bin/sh", "-c"]
          args:
            - |
              set -e
              cd /etc/quorum-upload
              # A night that is running never sees half a file.
              for file in *; do
                cp "./$file" "/data/quorum/runs/.$file.upload"
                mv "/data/quorum/runs/.$file.upload" "/data/quorum/runs/$file"
              done
          resources:
            requests: {cpu: 100m, memory: 64Mi}
            limits: {memory: 64Mi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: runs, mountPath: /data/quorum/runs}
            - {name: upload, mountPath: /etc/quorum-upload, readOnly: true}
      volumes:
        - name: runs
          persistentVolumeClaim: {claimName: quorum-runs}
        - name: upload
          configMap: {name: quorum-upload}
