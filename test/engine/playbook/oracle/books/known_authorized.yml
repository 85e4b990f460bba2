# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  vars: { key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl a@b" }
  tasks:
    - ansible.posix.authorized_key: { user: root, key: "{{ key }}", path: "{{ work }}/keys", manage_dir: false }
    - ansible.posix.authorized_key: { user: root, key: "{{ key }}", path: "{{ work }}/keys", manage_dir: false }
    - ansible.posix.authorized_key: { user: root, key: "{{ key }}", path: "{{ work }}/keys", manage_dir: false, key_options: "no-pty" }
    - ansible.posix.authorized_key: { user: root, key: "{{ key }}", path: "{{ work }}/keys", manage_dir: false, state: absent }
    - known_hosts: { name: host.example, key: "host.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl", path: "{{ work }}/known" }
    - known_hosts: { name: host.example, key: "host.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIOMqqnkVzrm0SdG6UOoqKLsabgH5C9okWi0dh2l9GKJl", path: "{{ work }}/known" }
    - known_hosts: { name: host.example, state: absent, path: "{{ work }}/known" }
    - command: rm -f {{ work }}/known.old
