- name: unit
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "unit: make the folder"
      file: { path: /srv/oracle/unit, state: directory, mode: "0755" }
    - name: "unit: a unit file"
      copy:
        {
          content: "[Service]\nExecStart=/bin/sleep 1000\nExecReload=/bin/true\n[Install]\nWantedBy=multi-user.target\n",
          dest: /etc/systemd/system/oracle-a.service,
        }
    - name: "unit: start"
      systemd: { name: oracle-a, state: started, daemon_reload: true }
    - name: "unit: start again"
      systemd: { name: oracle-a, state: started }
    - name: "unit: enable"
      systemd: { name: oracle-a, enabled: true }
    - name: "unit: enable again"
      systemd: { name: oracle-a.service, enabled: true }
    - name: "unit: restart"
      systemd: { name: oracle-a, state: restarted }
    - name: "unit: reload"
      service: { name: oracle-a, state: reloaded }
    - name: "unit: stop"
      service: { name: oracle-a, state: stopped }
    - name: "unit: stop again"
      service: { name: oracle-a, state: stopped }
    - name: "unit: reload what is stopped"
      systemd: { name: oracle-a, state: reloaded }
    - name: "unit: disable and stop"
      service: { name: oracle-a, state: stopped, enabled: false }
    - name: "unit: mask"
      systemd: { name: rescue-ssh.target, masked: true }
    - name: "unit: mask again"
      systemd: { name: rescue-ssh.target, masked: true }
    - name: "unit: unmask"
      systemd: { name: rescue-ssh.target, masked: false }
    - name: "unit: a static unit"
      systemd: { name: rescue-ssh.target, enabled: true }
    - name: "unit: a unit that is not there"
      systemd: { name: oracle-none, state: started }
    - name: "unit: a service that is not there"
      service: { name: oracle-none, state: stopped }
    - name: "unit: read unit files"
      systemd: { daemon_reload: true }
    - name: "unit: nothing to do"
      systemd: { name: oracle-a }
    - name: "unit: a state without a name"
      systemd: { state: started }
    - name: "unit: units at the end"
      shell: systemctl show -p ActiveState,UnitFileState oracle-a
      changed_when: false
    - name: "unit: end state"
      shell: "find /srv/oracle/unit -printf '%y %P %m %u %g %l\\n' | grep -v '~' | LC_ALL=C sort; find /srv/oracle/unit -type f | grep -v '~' | LC_ALL=C sort | xargs -r -d '\\n' sha1sum"
      changed_when: false
