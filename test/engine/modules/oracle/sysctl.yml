- name: sysctl
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "sysctl: make the folder"
      file: { path: /srv/oracle/sysctl, state: directory, mode: "0755" }
    - name: "sysctl: a setting"
      ansible.posix.sysctl:
        {
          sysctl_file: /srv/oracle/sysctl/f.conf,
          name: net.ipv4.ip_forward,
          value: "1",
          reload: false,
        }
    - name: "sysctl: it again"
      ansible.posix.sysctl:
        {
          sysctl_file: /srv/oracle/sysctl/f.conf,
          name: net.ipv4.ip_forward,
          value: "1",
          reload: false,
        }
    - name: "sysctl: another value"
      ansible.posix.sysctl:
        {
          sysctl_file: /srv/oracle/sysctl/f.conf,
          name: net.ipv4.ip_forward,
          value: "0",
          reload: false,
        }
    - name: "sysctl: a second setting"
      ansible.posix.sysctl:
        { sysctl_file: /srv/oracle/sysctl/f.conf, name: vm.swappiness, value: "10", reload: false }
    - name: "sysctl: a value of several words"
      ansible.posix.sysctl:
        {
          sysctl_file: /srv/oracle/sysctl/f.conf,
          name: net.ipv4.ip_local_port_range,
          value: "1024 65000",
          reload: false,
        }
    - name: "sysctl: other blanks"
      ansible.posix.sysctl:
        {
          sysctl_file: /srv/oracle/sysctl/f.conf,
          name: net.ipv4.ip_local_port_range,
          value: "1024\t65000",
          reload: false,
        }
    - name: "sysctl: no value"
      ansible.posix.sysctl:
        { sysctl_file: /srv/oracle/sysctl/f.conf, name: vm.swappiness, reload: false }
    - name: "sysctl: remove it"
      ansible.posix.sysctl:
        {
          sysctl_file: /srv/oracle/sysctl/f.conf,
          name: vm.swappiness,
          state: absent,
          reload: false,
        }
    - name: "sysctl: remove it again"
      ansible.posix.sysctl:
        {
          sysctl_file: /srv/oracle/sysctl/f.conf,
          name: vm.swappiness,
          state: absent,
          reload: false,
        }
    - name: "sysctl: a setting that the kernel has not"
      ansible.posix.sysctl:
        { sysctl_file: /srv/oracle/sysctl/none.conf, name: net.nosuch, value: "1", sysctl_set: true }
    - name: "sysctl: a file that it stands in"
      copy: { content: "net.nosuch=1\n", dest: /srv/oracle/sysctl/there.conf }
    - name: "sysctl: a setting beside it"
      ansible.posix.sysctl:
        { sysctl_file: /srv/oracle/sysctl/there.conf, name: net.ipv4.ip_forward, value: "1", sysctl_set: true }
    - name: "sysctl: a setting that errors are forgiven for"
      ansible.posix.sysctl:
        { sysctl_file: /srv/oracle/sysctl/forgiven.conf, name: net.nosuch, value: "1", sysctl_set: true, ignoreerrors: true }
    - name: "sysctl: end state"
      shell: "find /srv/oracle/sysctl -printf '%y %P %m %u %g %l\\n' | grep -v '~' | LC_ALL=C sort; find /srv/oracle/sysctl -type f | grep -v '~' | LC_ALL=C sort | xargs -r -d '\\n' sha1sum"
      changed_when: false
