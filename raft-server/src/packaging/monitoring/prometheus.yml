# Replace the targets with the admin-address of each node. Use one job per cluster. The alerting rules
# expect a job name that begins with "caxton".
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [caxton-alarms.yml]
scrape_configs:
  - job_name: caxton
    static_configs:
      - targets: [127.0.0.1:7201]
