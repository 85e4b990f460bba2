# The settings are declared in meta/argument_specs.yml.
monitoring_packages: [prometheus, prometheus-alertmanager, prometheus-node-exporter]
monitoring_units: [exporter, prometheus, alertmanager]
monitoring_folder: /etc/cluster-os-monitoring
monitoring_run: /run/cluster-os-monitoring
monitoring_url: "{{ cluster_os_secrets.webhook | default(role_settings.monitoring_webhook) }}"
monitoring_to: "{{ role_settings.monitoring_mail_to }}"
monitoring_relay: "{{ role_settings.monitoring_mail_relay }}"

monitoring_mail:
  to: "{{ monitoring_to | join(', ') }}"
  from: "{{ role_settings.monitoring_mail_from }}"
  smarthost: "{{ monitoring_relay if ':' in monitoring_relay else monitoring_relay ~ ':25' }}"
  auth_username: "{{ role_settings.monitoring_mail_user }}"
  auth_password: "{{ cluster_os_secrets.mail_password | default('') }}"
  require_tls: "{{ role_settings.monitoring_mail_tls }}"
  send_resolved: true

# JSON is YAML too, and keeps every value text.
monitoring_files:
  prometheus.yml:
    global: {scrape_interval: 30s, evaluation_interval: 30s}
    rule_files: [rules.yml]
    alerting:
      alertmanagers:
        - basic_auth: {username: alerts, password: "{{ cluster_os_secrets.alerts }}"}
          file_sd_configs: [{files: ["{{ monitoring_run }}/sender.json"]}]
    scrape_configs:
      - job_name: node
        params: {"collect[]": [cpu, diskstats, filesystem, loadavg, meminfo, netdev]}
        file_sd_configs: [{files: ["{{ monitoring_run }}/nodes.json"]}]
      - job_name: cluster
        scrape_interval: 10s
        params: {"collect[]": [textfile]}
        static_configs: [{targets: ["{{ cluster_os_ipv4 }}:648"]}]
  alertmanager.yml:
    route: {receiver: operator, group_by: [alertname], group_wait: 10s, group_interval: 1m, repeat_interval: 24h}
    receivers:
      - name: operator
        email_configs: "{{ [monitoring_mail] if monitoring_to else [] }}"
        webhook_configs: "{{ [{'url': monitoring_url}] if monitoring_url else [] }}"
  # Users can reach the mesh, and must not silence alerts. The secret is random, so few rounds are enough.
  alertmanager-web.yml:
    basic_auth_users:
      alerts: "{{ cluster_os_secrets.alerts | password_hash('bcrypt', 'ClusterOSmonitoring00.', rounds=4) }}"
