- name: Stop etcd, and keep its data
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Stop the unit
      systemd: {name: quorum.service, state: stopped}
