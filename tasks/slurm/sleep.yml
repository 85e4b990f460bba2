- name: Install the program for sleep
  copy: {src: cluster-os-slurm-sleep, dest: /usr/local/sbin/cluster-os-slurm-sleep, mode: '0755'}

- name: Write the times for sleep
  copy:
    content: "SLEEP_AFTER={{ role_settings.slurm_sleep_after if slurm_sleeps else 0 }}\nWAKE_TIMEOUT={{ role_settings.slurm_wake_timeout }}\n"
    dest: /etc/slurm/sleep.env
    mode: '0644'

# slurmctld runs as the user slurm, and only root can ask the agent.
- name: Let the controller wake nodes
  when: slurm_sleeps
  block:
    - name: Install the ResumeProgram
      copy:
        content: "#!/bin/sh\n# Written by the role slurm of Cluster-OS.\necho \"$1\" >/run/cluster-os-slurm.wake\n"
        dest: /etc/slurm/wake-nodes
        mode: '0755'

    - name: Install the units that read its requests
      copy: {src: "{{ item }}", dest: "/etc/systemd/system/cluster-os-slurm-{{ item }}", mode: '0644'}
      loop: [wake.socket, wake.service]

    - name: Listen for them
      systemd: {name: cluster-os-slurm-wake.socket, state: started, enabled: true}
      when: not ansible_check_mode
