# Add these to your Prometheus's configuration. The targets are static, so that a missing member counts as down.
rule_files: [alerts.yml, backup-alert.yml]
scrape_configs:
  - job_name: guests
    scrape_interval: 15s
    authorization: { credentials_file: metrics-token }
    static_configs:
      - targets:
          - 10.0.0.1:9001
          - 10.0.0.2:9001
          - 10.0.0.3:9001
