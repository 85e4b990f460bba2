# pam_slurm_adopt puts a login over SSH into a job. A compute node admits no other login of a user.
- name: Find sshd's PAM settings
  stat: {path: /etc/pam.d/sshd}
  register: slurm_pam

- name: Let jobs adopt logins
  when: slurm_adopts_logins and slurm_pam.stat.exists
  block:
    - name: Write the PAM rules
      template: {src: templates/pam.j2, dest: /etc/pam.d/cluster-os-slurm, mode: '0644'}

    - name: Use the rules in sshd
      replace: {path: /etc/pam.d/sshd, regexp: '^@include common-session$', replace: '@include cluster-os-slurm'}

- name: Keep logins apart from jobs
  when: not slurm_adopts_logins and slurm_pam.stat.exists
  block:
    - name: Use the usual rules in sshd
      replace: {path: /etc/pam.d/sshd, regexp: '^@include cluster-os-slurm$', replace: '@include common-session'}

    - name: Remove the PAM rules
      file: {path: /etc/pam.d/cluster-os-slurm, state: absent}
