# On a compute node, pam_slurm_adopt admits a user over SSH only into one of their jobs there.
- name: Find sshd's PAM settings
  stat: {path: /etc/pam.d/sshd}
  register: slurm_pam

- name: Limit SSH to users who have a job here
  when: slurm_is_compute_node and slurm_pam.stat.exists
  block:
    - name: Write the PAM rules
      copy:
        dest: /etc/pam.d/cluster-os-slurm
        content: |
          # Written by the role slurm of Cluster-OS. root and the group sudo may always log in.
          account [success=1 default=ignore] pam_succeed_if.so quiet user ingroup sudo
          account required pam_slurm_adopt.so nodename={{ inventory_hostname }}
          # In place of common-session, whose pam_systemd would move the login out of the job.
          session optional pam_umask.so
          session required pam_unix.so
        mode: '0644'

    - name: Use the rules in sshd
      replace: {path: /etc/pam.d/sshd, regexp: '^@include common-session$', replace: '@include cluster-os-slurm'}

- name: Admit all users over SSH
  when: not slurm_is_compute_node and slurm_pam.stat.exists
  block:
    - name: Use the usual rules in sshd
      replace: {path: /etc/pam.d/sshd, regexp: '^@include cluster-os-slurm$', replace: '@include common-session'}

    - name: Remove the PAM rules
      file: {path: /etc/pam.d/cluster-os-slurm, state: absent}
