# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - ansible.posix.mount: { path: /mnt/x, src: /dev/sdz9, fstype: ext4, opts: ro, state: present, fstab: "{{ work }}/fstab" }
    - ansible.posix.mount: { path: /mnt/x, src: /dev/sdz9, fstype: ext4, opts: ro, state: present, fstab: "{{ work }}/fstab" }
    - ansible.posix.mount: { path: /mnt/y, src: "LABEL=y", fstype: xfs, state: present, fstab: "{{ work }}/fstab" }
    - ansible.posix.sysctl: { name: kernel.domainname, value: example, sysctl_file: "{{ work }}/sysctl.conf", reload: false }
    - ansible.posix.sysctl: { name: kernel.domainname, value: example, sysctl_file: "{{ work }}/sysctl.conf", reload: false }
    - ansible.posix.sysctl: { name: kernel.domainname, state: absent, sysctl_file: "{{ work }}/sysctl.conf", reload: false }
