- name: programs
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "programs: install them"
      apt: { name: [cron, gpg, iptables, locales], update_cache: true, install_recommends: false }
    - name: "repository: add a source"
      apt_repository:
        { repo: "deb [trusted=yes] file:/srv/oracle/repo ./", update_cache: false }
    - name: "repository: add it again"
      apt_repository:
        { repo: "deb [trusted=yes]  file:/srv/oracle/repo ./", update_cache: false }
    - name: "repository: a name of its own and a mode"
      apt_repository:
        { repo: "deb http://example.org/debian trixie main # why", filename: own, mode: "0600", update_cache: false }
    - name: "repository: a source of sources"
      apt_repository:
        { repo: "deb-src http://user:word@example.org/x/debian trixie main contrib", update_cache: false, state: present }
    - name: "repository: one more in the same file"
      apt_repository:
        { repo: "deb http://example.org/more trixie main", filename: own, update_cache: false }
    - name: "repository: what is no source"
      apt_repository: { repo: "http://example.org/debian trixie main", update_cache: false }
    - name: "repository: remove one of two"
      apt_repository:
        { repo: "deb http://example.org/debian trixie main", state: absent, update_cache: false }
    - name: "repository: remove what is not there"
      apt_repository: { repo: "deb http://example.org/none trixie main", state: absent }
    - name: "repository: a source that is switched off"
      copy:
        { dest: /etc/apt/sources.list.d/off.list, content: "# a note\n# deb http://example.org/off trixie main # later\n\n" }
    - name: "repository: switch it on"
      apt_repository: { repo: "deb http://example.org/off trixie main", update_cache: false }
    - name: "repository: a source of the main file"
      apt_repository: { repo: "deb http://deb.debian.org/debian trixie main", update_cache: false }
    - name: "repository: remove the last of a file"
      apt_repository: { repo: "deb http://example.org/more trixie main", state: absent, update_cache: false }
    - name: "repository: a source that cannot be fetched"
      apt_repository: { repo: "deb file:/srv/oracle/no-such trixie main", update_cache: true, update_cache_retries: 1 }
    - name: "repository: files at the end"
      shell: "cd /etc/apt/sources.list.d; for f in *; do stat -c '%n %a %U' $f; cat $f; done; cat ../sources.list"
      changed_when: false
    - name: "repository: drop the files"
      shell: rm -f /etc/apt/sources.list.d/*
    - name: "cron: a job"
      cron: { name: back up, job: "/bin/true --all", minute: "5", hour: "*/2" }
    - name: "cron: it again"
      cron: { name: back up, job: "/bin/true --all", minute: "5", hour: "*/2" }
    - name: "cron: another time"
      cron: { name: back up, job: "/bin/true --all", minute: "6", weekday: mon-fri }
    - name: "cron: at the start"
      cron: { name: at the start, job: /bin/true, special_time: reboot }
    - name: "cron: switched off"
      cron: { name: at the start, job: /bin/true, special_time: reboot, disabled: true }
    - name: "cron: an environment variable"
      cron: { name: PATH, env: true, job: "/usr/bin:/bin" }
    - name: "cron: another after it"
      cron: { name: MAILTO, env: true, job: ops, insertafter: PATH }
    - name: "cron: another before it"
      cron: { name: SHELL, env: true, job: /bin/sh, insertbefore: PATH }
    - name: "cron: it with another value"
      cron: { name: MAILTO, env: true, job: root }
    - name: "cron: drop a variable"
      cron: { name: SHELL, env: true, state: absent }
    - name: "cron: a job of another user"
      cron: { name: theirs, user: ops, job: /bin/true, month: "1", day: "2" }
    - name: "cron: a job in a file"
      cron: { name: in a file, cron_file: oracle, user: ops, job: /bin/true, minute: "1" }
    - name: "cron: it again in the file"
      cron: { name: in a file, cron_file: oracle, user: ops, job: /bin/true, minute: "1" }
    - name: "cron: one more in the file"
      cron: { name: daily, cron_file: oracle, user: root, job: /bin/false, special_time: daily }
    - name: "cron: an environment variable in the file"
      cron: { name: A, cron_file: oracle, env: true, job: "x y", user: root }
    - name: "cron: the file"
      shell: stat -c '%n %a' /etc/cron.d/oracle; cat /etc/cron.d/oracle
      changed_when: false
    - name: "cron: drop a job of the file"
      cron: { name: in a file, cron_file: oracle, state: absent }
    - name: "cron: a time and a special time"
      cron: { name: x, job: /bin/true, special_time: daily, hour: "1" }
    - name: "cron: a job without words"
      cron: { name: x }
    - name: "cron: drop what is not there"
      cron: { name: not there, state: absent }
    - name: "cron: drop a job"
      cron: { name: back up, state: absent }
    - name: "cron: drop the file"
      cron: { cron_file: oracle, state: absent, name: daily }
    - name: "cron: tables at the end"
      shell: "crontab -l; crontab -l -u ops; ls /etc/cron.d | grep oracle; true"
      changed_when: false
    - name: "facts: packages"
      package_facts: {}
    - name: "facts: one package"
      debug: { msg: "{{ packages.bash | map('dict2items') | first | rejectattr('key', 'eq', 'version') | map(attribute='value') | sort | join(' ') }}" }
    - name: "facts: services"
      service_facts: {}
    - name: "locale: one"
      locale_gen: { name: de_CH.UTF-8, state: present }
    - name: "locale: it again"
      locale_gen: { name: de_CH.UTF-8, state: present }
    - name: "locale: none of the list"
      locale_gen: { name: xx_YY.UTF-8 }
    - name: "locale: drop it"
      locale_gen: { name: de_CH.UTF-8, state: absent }
    - name: "locale: drop it again"
      locale_gen: { name: de_CH.UTF-8, state: absent }
    - name: "locale: at the end"
      shell: "grep -v '^#' /etc/locale.gen; locale -a"
      changed_when: false
    - name: "iptables: a rule"
      iptables: { chain: INPUT, protocol: tcp, destination_port: "8080", jump: ACCEPT, comment: "a rule" }
    - name: "iptables: it again"
      iptables: { chain: INPUT, protocol: tcp, destination_port: "8080", jump: ACCEPT, comment: "a rule" }
    - name: "iptables: at the top"
      iptables: { chain: INPUT, source: 10.0.0.0/8, jump: DROP, action: insert, rule_num: "1" }
    - name: "iptables: states"
      iptables: { chain: INPUT, ctstate: [ESTABLISHED, RELATED], jump: ACCEPT }
    - name: "iptables: several ports"
      iptables: { chain: INPUT, protocol: tcp, destination_ports: ["80", "443", "8081:8083"], jump: ACCEPT, in_interface: eth0 }
    - name: "iptables: not from there"
      iptables: { chain: INPUT, source: "!10.0.0.1", limit: 5/min, limit_burst: "10", jump: LOG, log_prefix: "x: ", log_level: info }
    - name: "iptables: another table"
      iptables: { table: nat, chain: POSTROUTING, out_interface: eth0, jump: MASQUERADE }
    - name: "iptables: reject"
      iptables: { chain: FORWARD, reject_with: tcp-reset, protocol: tcp, ip_version: ipv4 }
    - name: "iptables: drop a rule"
      iptables: { chain: INPUT, protocol: tcp, destination_port: "8080", jump: ACCEPT, comment: "a rule", state: absent }
    - name: "iptables: drop it again"
      iptables: { chain: INPUT, protocol: tcp, destination_port: "8080", jump: ACCEPT, comment: "a rule", state: absent }
    - name: "iptables: a policy"
      iptables: { chain: FORWARD, policy: DROP }
    - name: "iptables: the policy again"
      iptables: { chain: FORWARD, policy: DROP }
    - name: "iptables: IPv6"
      iptables: { chain: INPUT, ip_version: ipv6, protocol: icmpv6, jump: ACCEPT }
    - name: "iptables: flush"
      iptables: { chain: FORWARD, flush: true }
    - name: "iptables: both flush and policy"
      iptables: { flush: true, policy: ACCEPT }
    - name: "iptables: rules at the end"
      shell: "iptables -S; iptables -t nat -S POSTROUTING | grep eth0; ip6tables -S"
      changed_when: false
    - name: "iptables: take all away"
      shell: "iptables -P FORWARD ACCEPT; iptables -F; iptables -t nat -D POSTROUTING -o eth0 -j MASQUERADE; ip6tables -F"
    - name: "wait: a port that is drained"
      wait_for: { port: 9, state: drained, timeout: 3 }
    - name: "wait: another name of a module"
      systemd_service: { name: cron, state: started }
