- name: system
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "system: make the folder"
      file: { path: /srv/oracle/system, state: directory, mode: "0755" }
    - name: "mount: a table"
      copy: { dest: /srv/oracle/system/fstab, content: "# top\nLABEL=a\t/a ext4 defaults 0 1\n" }
    - name: "mount: an entry"
      mount: { path: /srv/oracle/m1, src: tmpfs, fstype: tmpfs, state: present, fstab: /srv/oracle/system/fstab }
    - name: "mount: it again"
      mount: { path: /srv/oracle/m1, src: tmpfs, fstype: tmpfs, state: present, fstab: /srv/oracle/system/fstab }
    - name: "mount: other options"
      mount: { path: /srv/oracle/m1, src: tmpfs, fstype: tmpfs, opts: "size=1m", state: present, fstab: /srv/oracle/system/fstab, dump: "1", passno: "2" }
    - name: "mount: not at boot"
      mount: { path: "/srv/oracle/m 2", src: "LABEL=my disk", fstype: ext4, boot: false, state: present, fstab: /srv/oracle/system/fstab }
    - name: "mount: drop an entry"
      mount: { path: /a, state: absent_from_fstab, fstab: /srv/oracle/system/fstab }
    - name: "mount: without a source"
      mount: { path: /srv/oracle/m1, state: present, fstab: /srv/oracle/system/fstab }
    - name: "mount: the table at the end"
      command: cat /srv/oracle/system/fstab
      changed_when: false
    - name: "mount: mount it"
      mount: { path: /srv/oracle/m3, src: tmpfs, fstype: tmpfs, opts: "size=1m,mode=0755", state: mounted }
    - name: "mount: mount it again"
      mount: { path: /srv/oracle/m3, src: tmpfs, fstype: tmpfs, opts: "size=1m,mode=0755", state: mounted }
    - name: "mount: mount it with other options"
      mount: { path: /srv/oracle/m3, src: tmpfs, fstype: tmpfs, opts: "size=2m,mode=0755", state: mounted }
    - name: "mount: mount it anew"
      mount: { path: /srv/oracle/m3, state: remounted }
    - name: "mount: unmount it"
      mount: { path: /srv/oracle/m3, state: unmounted }
    - name: "mount: unmount it again"
      mount: { path: /srv/oracle/m3, state: unmounted }
    - name: "mount: what cannot be mounted"
      mount: { path: /srv/oracle/m4, src: /dev/no-such, fstype: ext4, state: mounted }
    - name: "mount: without the table"
      mount: { path: /srv/oracle/m5, src: tmpfs, fstype: tmpfs, state: ephemeral }
    - name: "mount: without the table again"
      mount: { path: /srv/oracle/m5, src: tmpfs, fstype: tmpfs, state: ephemeral }
    - name: "mount: no more"
      mount: { path: /srv/oracle/m5, state: absent }
    - name: "mount: drop it"
      mount: { path: /srv/oracle/m3, state: absent }
    - name: "mount: drop it again"
      mount: { path: /srv/oracle/m3, state: absent }
    - name: "mount: all at the end"
      shell: "cat /etc/fstab; grep /srv/oracle /proc/mounts; ls /srv/oracle | grep ^m"
      changed_when: false
    - name: "timezone: another one"
      timezone: { name: Europe/Zurich }
    - name: "timezone: it again"
      timezone: { name: Europe/Zurich }
    - name: "timezone: none of the world's"
      timezone: { name: Europe/Nowhere }
    - name: "timezone: at the end"
      shell: readlink /etc/localtime
      changed_when: false
    - name: "getent: one account"
      getent: { database: passwd, key: ops }
    - name: "getent: a whole database"
      getent: { database: group, split: ":" }
    - name: "getent: a key that is not there"
      getent: { database: passwd, key: nobody-such }
    - name: "getent: a key that may be missing"
      getent: { database: passwd, key: nobody-such, fail_key: false }
    - name: "getent: no database"
      getent: { database: no-such, key: x }
    - name: "getent: two fields"
      getent: { database: services, key: ssh/tcp }
    - name: "getent: several lines"
      getent: { database: ahosts, key: 127.0.0.1 }
    - name: "alternatives: a file"
      copy: { dest: "/srv/oracle/{{ item }}", content: "#!/bin/sh\n", mode: "0755" }
      loop: [alt-a, alt-b]
    - name: "alternatives: link it"
      alternatives: { name: oracle-alt, path: /srv/oracle/alt-a, link: /usr/bin/oracle-alt, priority: 10 }
    - name: "alternatives: it again"
      alternatives: { name: oracle-alt, path: /srv/oracle/alt-a, link: /usr/bin/oracle-alt, priority: 10 }
    - name: "alternatives: add without selecting"
      alternatives: { name: oracle-alt, path: /srv/oracle/alt-b, link: /usr/bin/oracle-alt, priority: 20, state: present }
    - name: "alternatives: select it"
      alternatives: { name: oracle-alt, path: /srv/oracle/alt-b }
    - name: "alternatives: back to automatic"
      alternatives: { name: oracle-alt, path: /srv/oracle/alt-a, state: auto }
    - name: "alternatives: another priority"
      alternatives: { name: oracle-alt, path: /srv/oracle/alt-a, priority: 30, link: /usr/bin/oracle-alt, state: present }
    - name: "alternatives: remove it"
      alternatives: { name: oracle-alt, path: /srv/oracle/alt-b, state: absent }
    - name: "alternatives: remove it again"
      alternatives: { name: oracle-alt, path: /srv/oracle/alt-b, state: absent }
    - name: "alternatives: at the end"
      shell: "update-alternatives --query oracle-alt; readlink /etc/alternatives/oracle-alt"
      changed_when: false
    - name: "user: an account that ends"
      user: { name: orax, expires: 1893456000, password_expire_max: 90, password_expire_min: 3, password_lock: true, umask: "077" }
    - name: "user: it again"
      user: { name: orax, expires: 1893456000, password_expire_max: 90, password_expire_min: 3 }
    - name: "user: it does not end"
      user: { name: orax, expires: -1, password_expire_max: 99 }
    - name: "user: it does not end, again"
      user: { name: orax, expires: -1 }
    - name: "user: at the end"
      shell: "getent shadow orax | cut -d: -f2,4-; stat -c %a ~orax"
      changed_when: false
    - name: "wait: until it is back"
      wait_for_connection: { timeout: 5 }
