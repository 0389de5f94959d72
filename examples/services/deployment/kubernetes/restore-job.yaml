# Restores a backup onto the volume of guests-0. restore-cluster.sh runs it while the members are stopped.
apiVersion: batch/v1
kind: Job
metadata: { name: guests-restore }
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 3600
  template:
    spec:
      restartPolicy: Never
      securityContext: { fsGroup: 1000 }
      containers:
        - name: restore
          image: registry.example/guests:1
          command: [sh, restore.sh]
          envFrom:
            - configMapRef: { name: guests }
            - configMapRef: { name: guests-once, optional: true }
          env:
            - { name: NODE_ID, value: guests-0 }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: backups, mountPath: /backups, readOnly: true }
      volumes:
        - { name: data, persistentVolumeClaim: { claimName: data-guests-0 } }
        - { name: backups, persistentVolumeClaim: { claimName: guests-backups } }
