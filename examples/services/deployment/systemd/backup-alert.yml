# This rule needs node_exporter with --collector.systemd.
groups:
  - name: guests-backup
    rules:
      - alert: GuestsBackupFailed
        expr: node_systemd_unit_state{name="guests-backup.service", state="failed"} == 1
        labels: { severity: critical }
        annotations:
          summary: "The backup on {{ $labels.instance }} failed. See journalctl -u guests-backup."
