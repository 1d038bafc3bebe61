# Example Prometheus configuration for a cluster of three machines. Start each daemon with
# `--metrics HOST:PORT`.
rule_files: [alerts.yaml]
scrape_configs:
- job_name: ashlar-server
  static_configs:
  - targets: ["server-1:9501", "server-2:9501", "server-3:9501"]
- job_name: ashlar-metadata
  static_configs:
  - targets: ["server-1:9500", "server-2:9500", "server-3:9500"]
- job_name: ashlar-runner
  static_configs:
  - targets: ["server-1:9502", "server-2:9502"]
- job_name: ashlar-api
  static_configs:
  - targets: ["server-1:9503"]
