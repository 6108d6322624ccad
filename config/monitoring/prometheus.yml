# Prometheus configuration for a Jackdaw cluster. List your nodes below and keep alerts.yml in the same directory.
# The default targets are the nodes of docker/compose.yaml. For jackdaw dev, use localhost:9644 to 9646.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files: [alerts.yml]

scrape_configs:
  # Use one job per cluster. The alert rules require "jackdaw" in the job name.
  - job_name: jackdaw
    static_configs:
      - targets: ["jackdaw-1:9644", "jackdaw-2:9644", "jackdaw-3:9644"]
    # A secured cluster requires credentials and a CA certificate here: see docs/security/authentication.md.

# Uncomment to send alerts to an Alertmanager.
# alerting:
#   alertmanagers:
#     - static_configs: [{targets: ["localhost:9093"]}]
