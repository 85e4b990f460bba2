# The settings are declared in meta/argument_specs.yml.
apps_tool: "{{ playbook_dir }}"
apps_state: /var/lib/cluster-os-apps
apps_user_group: "{{ role_settings.apps_group }}"
apps_default_quota:
  pods: 20
  requests.cpu: 4
  limits.memory: 8Gi
  persistentvolumeclaims: 10
  requests.storage: 50Gi
  services: 20
  services.loadbalancers: 2
  services.nodeports: 10
  count/ingresses.networking.k8s.io: 10
  secrets: 200
  configmaps: 200
apps_settings:
  address: "{{ ansible_host }}"
  lan_address: "{{ role_settings.lan_address if 'address' in cluster_os_roles else '' }}"
  deleted_volume_days: "{{ role_settings.apps_deleted_volume_days }}"
  quota: "{{ apps_default_quota | combine(role_settings.apps_quota) }}"
  group: "{{ apps_user_group }}"

# By template.
apps_files:
  manifests.yaml: "{{ apps_state }}/manifests.yaml"
  profile.sh: /etc/profile.d/cluster-os-apps.sh
