- name: entries
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "entries: make the folder"
      file: { path: /srv/oracle/entries, state: directory, mode: "0755" }
    - name: "entries: an ini file"
      copy: { content: "top=1\n[a]\nx = 1\n# y = 2\n\n[b]\nz=1\nz=2\n", dest: /srv/oracle/entries/i }
    - name: "entries: an option"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: a, option: x, value: "2" }
    - name: "entries: it again"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: a, option: x, value: "2" }
    - name: "entries: a new option"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: a, option: new, value: v }
    - name: "entries: a commented one"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: a, option: y, value: "3" }
    - name: "entries: no blanks"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: a, option: tight, value: v, no_extra_spaces: true }
    - name: "entries: a new section"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: c, option: o, value: v }
    - name: "entries: only a section"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: d, state: present, allow_no_value: true }
    - name: "entries: above all"
      community.general.ini_file: { path: /srv/oracle/entries/i, option: top, value: "2" }
    - name: "entries: several values"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: b, option: z, values: ["2", "3"] }
    - name: "entries: not exclusive"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: b, option: z, value: "4", exclusive: false }
    - name: "entries: one value gone"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: b, option: z, value: "3", exclusive: false, state: absent }
    - name: "entries: all gone"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: b, option: z, state: absent }
    - name: "entries: gone again"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: b, option: z, state: absent }
    - name: "entries: no value"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: b, option: bare, allow_no_value: true }
    - name: "entries: no value again"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: b, option: bare, allow_no_value: true }
    - name: "entries: section gone"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: a, state: absent }
    - name: "entries: section gone again"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: a, state: absent }
    - name: "entries: value missing"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: b, option: q }
    - name: "entries: an empty value"
      community.general.ini_file: { path: /srv/oracle/entries/i, section: b, option: e, value: "" }
    - name: "entries: a new ini file"
      community.general.ini_file: { path: /srv/oracle/entries/i2, section: s, option: o, value: v, mode: "0600" }
    - name: "entries: not made"
      community.general.ini_file: { path: /srv/oracle/entries/i3, section: s, option: o, value: v, create: false }
    - name: "entries: ini text"
      command: cat /srv/oracle/entries/i /srv/oracle/entries/i2
    - name: "entries: a folder of fragments"
      file: { path: /srv/oracle/entries/frag, state: directory }
    - name: "entries: fragment one"
      copy: { content: "one", dest: /srv/oracle/entries/frag/1.c }
    - name: "entries: fragment two"
      copy: { content: "two\n", dest: /srv/oracle/entries/frag/2.c }
    - name: "entries: fragment hidden"
      copy: { content: "hid\n", dest: /srv/oracle/entries/frag/.h }
    - name: "entries: assemble"
      assemble: { src: /srv/oracle/entries/frag, dest: /srv/oracle/entries/out }
    - name: "entries: assemble again"
      assemble: { src: /srv/oracle/entries/frag, dest: /srv/oracle/entries/out }
    - name: "entries: assemble with a delimiter"
      assemble: { src: /srv/oracle/entries/frag, dest: /srv/oracle/entries/out, delimiter: '---', ignore_hidden: true }
    - name: "entries: assemble by names"
      assemble: { src: /srv/oracle/entries/frag, dest: /srv/oracle/entries/out, regexp: '^2', mode: "0600" }
    - name: "entries: assemble nothing"
      assemble: { src: /srv/oracle/entries/none, dest: /srv/oracle/entries/out }
    - name: "entries: assembled"
      command: cat /srv/oracle/entries/out
    - name: "entries: a host key"
      known_hosts: { path: /srv/oracle/entries/kh, name: h.example, key: "h.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHB8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5A" }
    - name: "entries: the host key again"
      known_hosts: { path: /srv/oracle/entries/kh, name: h.example, key: "h.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHB8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5A" }
    - name: "entries: another host key"
      known_hosts: { path: /srv/oracle/entries/kh, name: h.example, key: "h.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEx8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5B" }
    - name: "entries: a second host"
      known_hosts: { path: /srv/oracle/entries/kh, name: i.example, key: "i.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHB8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5A" }
    - name: "entries: a host gone"
      known_hosts: { path: /srv/oracle/entries/kh, name: h.example, state: absent }
    - name: "entries: gone again host"
      known_hosts: { path: /srv/oracle/entries/kh, name: h.example, state: absent }
    - name: "entries: no host key"
      known_hosts: { path: /srv/oracle/entries/kh, name: j.example }
    - name: "entries: the wrong host key"
      known_hosts: { path: /srv/oracle/entries/kh, name: j.example, key: "x.example ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHB8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5A" }
    - name: "entries: host keys"
      command: cat /srv/oracle/entries/kh
    - name: "entries: a login key"
      ansible.posix.authorized_key: { user: root, path: /srv/oracle/entries/ak/keys, key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHB8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5A one" }
    - name: "entries: the login key again"
      ansible.posix.authorized_key: { user: root, path: /srv/oracle/entries/ak/keys, key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHB8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5A one" }
    - name: "entries: another comment"
      ansible.posix.authorized_key: { user: root, path: /srv/oracle/entries/ak/keys, key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHB8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5A two" }
    - name: "entries: options"
      ansible.posix.authorized_key: { user: root, path: /srv/oracle/entries/ak/keys, key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHB8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5A two", key_options: 'from="10.0.0.0/8",no-pty' }
    - name: "entries: a second login key"
      ansible.posix.authorized_key: { user: root, path: /srv/oracle/entries/ak/keys, key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEx8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5B" }
    - name: "entries: two at once"
      ansible.posix.authorized_key: { user: root, path: /srv/oracle/entries/ak/keys, key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHB8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5A\nssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEx8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5B c\n" }
    - name: "entries: exclusive"
      ansible.posix.authorized_key: { user: root, path: /srv/oracle/entries/ak/keys, key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEx8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5B c", exclusive: true }
    - name: "entries: a key gone"
      ansible.posix.authorized_key: { user: root, path: /srv/oracle/entries/ak/keys, key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEx8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5B", state: absent }
    - name: "entries: a key gone again"
      ansible.posix.authorized_key: { user: root, path: /srv/oracle/entries/ak/keys, key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIEx8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5B", state: absent }
    - name: "entries: no login key"
      ansible.posix.authorized_key: { user: root, path: /srv/oracle/entries/ak/keys, key: nonsense }
    - name: "entries: a key of nobody"
      ansible.posix.authorized_key: { user: nobody-here, key: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHB8gEQ2E1g9b8dYqVbRkCzn7JfY0xq2lQp3eKqk2b5A" }
    - name: "entries: login keys"
      shell: cat /srv/oracle/entries/ak/keys; stat -c '%a %U' /srv/oracle/entries/ak /srv/oracle/entries/ak/keys
    - name: "entries: a script"
      script: print.sh a 'b c'
    - name: "entries: a script that fails"
      script: print.sh a b 3
    - name: "entries: a script with creates"
      script: { cmd: print.sh, creates: /etc }
    - name: "entries: a script with removes"
      script: { cmd: print.sh, removes: /none }
    - name: "entries: a script in a folder"
      script: { cmd: print.sh x y, chdir: /etc, executable: /bin/bash }
    - name: "entries: no script"
      script: none.sh
