# The site's proxy, DNS servers and certificate authorities: docs/operate/networking.md.
# systemd-resolved has no check of its own, and skips a wrong address.
- name: Check the DNS servers
  assert:
    that: item | ipaddr
    fail_msg: "system_dns_servers: {{ item }} is not an address"
    quiet: true
  loop: "{{ role_settings.system_dns_servers }}"

- name: Check the proxy
  assert:
    that: 0 < role_settings.system_proxy.rstrip('/').split(':')[-1] | int < 65536
    fail_msg: "system_proxy: a port is a number from 1 to 65535"
    quiet: true
  when: role_settings.system_proxy

- name: Create the folders for the site's network
  file: {path: "{{ item.dest | dirname }}", state: directory, mode: '0755'}
  loop: "{{ system_network_files | selectattr('src', 'in', system_network_wanted) | list }}"
  loop_control: {label: "{{ item.dest }}"}

- name: Write the settings of the site's network
  template: {src: "{{ item.src }}.j2", dest: "{{ item.dest }}", mode: '0644', validate: "{{ item.validate | default(omit) }}"}
  loop: "{{ system_network_files | selectattr('src', 'in', system_network_wanted) | list }}"
  loop_control: {label: "{{ item.dest }}"}
  notify: Load the site's network

- name: Remove those that are no longer set
  file: {path: "{{ item.dest }}", state: absent}
  loop: "{{ system_network_files | rejectattr('src', 'in', system_network_wanted) | list }}"
  loop_control: {label: "{{ item.dest }}"}
  notify: Load the site's network

- name: Use them for the packages
  meta: flush_handlers
