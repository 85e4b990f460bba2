# A member's name has one address, the mesh's. It stands in /etc/hosts, so it resolves while the mesh is down.
- name: Collect the names
  vars:
    hosts_own: "{{ lookup('file', '/etc/hostname', errors='ignore') | string | trim }}"
    # A member's name has no domain, but programs look up the whole hostname.
    hosts_has_domain: "{{ cluster_os_hosts is defined and hosts_own is match('(?!localhost)[A-Za-z0-9-]+[.][A-Za-z0-9.-]+$') }}"
  set_fact:
    hosts_lines: "{{ cluster_os_hosts | default([]) + ([mesh_ipv4 ~ ' ' ~ hosts_own] if hosts_has_domain else []) }}"

- name: Resolve the names of nodes and services
  blockinfile:
    path: /etc/hosts
    marker: '# {mark} cluster-os'
    block: "{{ hosts_lines | join('\n') }}"
    insertbefore: BOF
    unsafe_writes: true

# The resolver returns the addresses of all lines that have a name, and sorts 127.0.1.1 first.
- name: Rename members in the other lines, and restore the names of former members
  vars:
    hosts_names: "{{ hosts_lines | map('regex_replace', '^.* ', '') | reject('equalto', 'localhost') | map('regex_escape') | join('|') }}"
  block:
    - name: Rename members
      replace:
        path: /etc/hosts
        after: '# END cluster-os'
        regexp: '(?i)(?<=[ \t])({{ hosts_names }})(?![^\s#])'
        replace: '\1.outside-mesh'
        unsafe_writes: true
      when: hosts_names != ''

    - name: Restore former members
      replace:
        path: /etc/hosts
        regexp: '(?i)(?<=[ \t])(?!(?:{{ hosts_names }})\.outside-mesh)(\S+)\.outside-mesh\b'
        replace: '\1'
        unsafe_writes: true
