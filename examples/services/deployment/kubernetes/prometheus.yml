# Add these to your Prometheus's configuration. The targets are static, so that a missing member counts as down.
rule_files: [alerts.yml, backup-alert.yml]
scrape_configs:
  - job_name: guests
    scrape_interval: 15s
    authorization: { credentials_file: metrics-token }
    static_configs:
      - targets:
          - guests-0.guests.default.svc:9001
          - guests-1.guests.default.svc:9001
          - guests-2.guests.default.svc:9001
