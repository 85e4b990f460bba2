- name: Install etcd
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Keep the package's own etcd from starting
      systemd: {name: etcd.service, masked: true}
    - name: Install the packages
      apt: {name: [etcd-server, etcd-client, python3], cache_valid_time: 86400}
    - name: Install the unit, which the controller starts
      template: {src: quorum.service.j2, dest: /etc/systemd/system/quorum.service, mode: '0644'}
      notify: Reload systemd
  handlers:
    - name: Reload systemd
      systemd: {daemon_reload: true}
