# The site's proxy, DNS servers and certificate authorities: docs/operate/networking.md.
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
