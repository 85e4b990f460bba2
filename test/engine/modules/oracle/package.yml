- name: package
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "package: make the folder"
      file: { path: /srv/oracle/package, state: directory, mode: "0755" }
    - name: "package: a folder for a package"
      file: { path: /srv/oracle/package/cos-oracle/DEBIAN, state: directory, mode: "0755" }
    - name: "package: its description"
      copy:
        {
          content: "Package: cos-oracle\nVersion: 1.0\nArchitecture: all\nMaintainer: x <x@example.org>\nDescription: x\n",
          dest: /srv/oracle/package/cos-oracle/DEBIAN/control,
        }
    - name: "package: build it"
      command:
        {
          cmd: dpkg-deb -b /srv/oracle/package/cos-oracle /srv/oracle/package/a.deb,
          creates: /srv/oracle/package/a.deb,
        }
    - name: "package: install it"
      apt: { deb: /srv/oracle/package/a.deb }
    - name: "package: install it again"
      apt: { deb: /srv/oracle/package/a.deb }
    - name: "package: it is there"
      apt: { name: cos-oracle }
    - name: "package: it is there by a pattern"
      apt: { name: cos-oracle=1.* }
    - name: "package: packages that are there"
      package: { name: [bash, coreutils], state: present }
    - name: "package: a package that no archive has"
      apt: { name: cos-no-such-package }
    - name: "package: another that no archive has"
      package: { name: cos-no-such-package, state: present }
    - name: "package: remove what is not there"
      apt: { name: cos-no-such-package, state: absent }
    - name: "package: remove it"
      apt: { name: cos-oracle, state: absent, purge: true }
    - name: "package: remove it again"
      package: { name: cos-oracle, state: absent }
    - name: "package: drop the archive"
      file: { path: /srv/oracle/package/a.deb, state: absent }
    - name: "package: end state"
      shell: "find /srv/oracle/package -printf '%y %P %m %u %g %l\\n' | grep -v '~' | LC_ALL=C sort; find /srv/oracle/package -type f | grep -v '~' | LC_ALL=C sort | xargs -r -d '\\n' sha1sum"
      changed_when: false
