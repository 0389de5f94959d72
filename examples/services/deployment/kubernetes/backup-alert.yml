# This rule needs kube-state-metrics. The second line covers a CronJob that has never succeeded.
groups:
  - name: guests-backup
    rules:
      - alert: GuestsBackupOverdue
        expr: >-
          time() - (kube_cronjob_status_last_successful_time{cronjob="guests-backup"}
          or kube_cronjob_created{cronjob="guests-backup"}) > 26 * 3600
        labels: { severity: critical }
        annotations:
          summary: "No backup has succeeded for 26 hours. Read the logs of the last guests-backup Job."
