apiVersion: v1
kind: ConfigMap
metadata: { name: guests }
data:
  CLUSTER: guests
  MEMBERS: guests-0=guests-0.guests:7000,guests-1=guests-1.guests:7000,guests-2=guests-2.guests:7000
  CREATE: never
  TRIAL_SECONDS: "60"
  RESTART_DELAY_SECONDS: "600"
  DSYS_RAFT_URL: http://guests-0.guests:9001,http://guests-1.guests:9001,http://guests-2.guests:9001
  BACKUP_DIR: /backups
  KEEP_DAYS: "14"
---
apiVersion: v1
kind: Service
metadata: { name: guests }
spec:
  clusterIP: None
  # Pods must resolve each other's names before any of them is ready.
  publishNotReadyAddresses: true
  selector: { app: guests }
  ports:
    - { name: dsys, port: 7000 }
    - { name: admin, port: 9001 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: guests }
spec:
  serviceName: guests
  replicas: 3
  # By default, a pod starts only when the previous one is ready. The first would wait forever for the others.
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate } # rolling-update.sh adds a partition to this line.
  selector: { matchLabels: { app: guests } }
  template:
    metadata: { labels: { app: guests } }
    spec:
      securityContext: { fsGroup: 1000 }
      terminationGracePeriodSeconds: 60
      # Two members on one machine would fail together.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector: { matchLabels: { app: guests } }
              topologyKey: kubernetes.io/hostname
      containers:
        - name: guests
          image: registry.example/guests:1
          # The last source of a variable wins (`kubectl explain pod.spec.containers.envFrom`). The ConfigMap
          # guests-once exists only while create-cluster.sh or restore-cluster.sh runs.
          envFrom:
            - secretRef: { name: guests }
            - configMapRef: { name: guests }
            - configMapRef: { name: guests-once, optional: true }
          env:
            - { name: NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            # The heap's limit, in MiB, must leave memory in the container for buffers, such as snapshots.
            - { name: NODE_OPTIONS, value: --max-old-space-size=1024 }
          resources:
            requests: { cpu: 500m, memory: 2Gi }
            limits: { memory: 2Gi }
          livenessProbe: { httpGet: { path: /live, port: 7000 }, failureThreshold: 6 }
          # Port 9002 also waits for the trial of new code. The member's own /ready is on port 7000.
          readinessProbe: { httpGet: { path: /ready, port: 9002 } }
          # The member uses a subdirectory, because the root of a volume may contain lost+found.
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: guests }
spec:
  # Draining machines evicts only one member at a time. This does not protect against crashes.
  maxUnavailable: 1
  selector: { matchLabels: { app: guests } }
---
# Set storageClassName to storage that would survive the loss of the members' disks, and that every machine can mount.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: guests-backups }
spec: { accessModes: [ReadWriteMany], resources: { requests: { storage: 50Gi } } }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: guests-backup }
spec:
  schedule: 0 3 * * *
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: 3600
      template:
        spec:
          restartPolicy: Never
          securityContext: { fsGroup: 1000 }
          containers:
            - name: backup
              image: registry.example/guests:1
              command: [sh, backup.sh]
              envFrom:
                - configMapRef: { name: guests }
              env:
                - { name: DSYS_ADMIN_TOKEN, valueFrom: { secretKeyRef: { name: guests, key: DSYS_ADMIN_TOKEN } } }
              volumeMounts: [{ name: backups, mountPath: /backups }]
          volumes:
            - { name: backups, persistentVolumeClaim: { claimName: guests-backups } }
