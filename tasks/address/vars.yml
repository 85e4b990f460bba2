# The settings are declared in ../lib/meta/argument_specs.yml.
address_state: /var/lib/cluster-os-address
address_units: [cluster-os-lan-address.service, cluster-os-name-sshd.service]
# The first three groups of a mesh address follow from the cluster's id.
address_unique_name: "cluster-{{ (cos0_ipv6.split(':')[:3] | join(':') | hash('sha256'))[:6] }}.local"
address_settings:
  own: "{{ ansible_host }}"
  has_ssh: "{{ role_settings.address_ssh }}"
  address: "{{ role_settings.lan_address }}"
  names: "{{ [role_settings.hub_name, role_settings.lan_name, address_unique_name] | select | unique | list }}"
