# Installs the distribution's NVIDIA driver on nodes with such a card: docs/operate/slurm.md.
- name: NVIDIA's driver
  hosts: all
  become: true
  gather_facts: false
  vars:
    nvidia_system: "{{ nvidia_probe.stdout.split() }}"
    nvidia_defaults:
      debian: [nvidia-kernel-dkms, nvidia-smi, libcuda1, nvidia-persistenced, firmware-nvidia-gsp, linux-headers-amd64]
      ubuntu: [nvidia-headless-580-server, nvidia-utils-580-server, linux-headers-generic]
  tasks:
    - name: Look for a card without a driver
      shell: | # noqa risky-shell-pipe
        test -n "$({{ playbook_dir | quote }}/cards)" || exit 0
        # A failed build of the module leaves its packages half configured.
        ! command -v nvidia-smi >/dev/null || dpkg --audit | grep -q nvidia || exit 0
        ! systemd-detect-virt --quiet --container || exit 0
        . /etc/os-release
        echo "$ID $VERSION_CODENAME"
      register: nvidia_probe
      check_mode: false
      changed_when: false

    - name: Install the driver
      when: nvidia_probe.stdout != ''
      block:
        - name: Read the settings
          role_settings: {}

        - name: Add Debian's sections contrib and non-free
          copy:
            content: "deb {{ role_settings.nvidia_mirror }} {{ nvidia_system[1] }} contrib non-free non-free-firmware\n"
            dest: /etc/apt/sources.list.d/cluster-os-nvidia.list
            mode: '0644'
          when: nvidia_system[0] == 'debian'

        - name: Install the packages
          apt:
            name: "{{ role_settings.nvidia_packages | default(nvidia_defaults[nvidia_system[0]]) }}"
            update_cache: true
            install_recommends: false
            fail_on_autoremove: true
            lock_timeout: 900
          when: not ansible_check_mode

        # The free driver has the card until then.
        - name: Ask for a reboot
          copy: {content: "*** System restart required ***\n", dest: /run/reboot-required, mode: '0644'}
