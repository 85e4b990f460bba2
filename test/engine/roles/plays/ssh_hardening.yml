- hosts: all
  vars:
    ssh_permit_root_login: prohibit-password
    ssh_authorized_keys_file: .ssh/authorized_keys /etc/ssh/lab_keys
  pre_tasks:
    - name: The ECDSA host key
      community.crypto.openssh_keypair: {path: /etc/ssh/ssh_host_ecdsa_key, type: ecdsa}
  roles:
    - devsec.hardening.ssh_hardening
