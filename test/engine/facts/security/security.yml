- name: reads a machine that nothing guards
  fact: guards
  printed: "\n== apparmor\n\n== selinux\n\n== policy\n\n== fips\n0\n\n== chroot\n41 2\n41 2\n\n== capabilities\n=ep\n"
  facts:
    {
      ansible_apparmor: { status: disabled },
      ansible_selinux: { status: disabled },
      ansible_fips: false,
      ansible_is_chroot: false,
      ansible_system_capabilities: [],
      ansible_system_capabilities_enforced: "False",
    }
- name: reads AppArmor, FIPS and a root that is not the machine's
  fact: guards
  printed: "\n== apparmor\nenabled\n\n== selinux\n\n== policy\n\n== fips\n1\n\n== chroot\n41 99\n41 2\n\n== capabilities\ncap_chown,cap_kill=ep\n"
  facts:
    {
      ansible_apparmor: { status: enabled },
      ansible_fips: true,
      ansible_is_chroot: true,
      ansible_system_capabilities: [ep],
      ansible_system_capabilities_enforced: "True",
    }
- name: reads SELinux
  fact: guards
  printed: "\n== apparmor\n\n== selinux\n1\n\n== policy\n33\nenforcing\ntargeted\n\n== fips\n0\n\n== chroot\n1 2\n1 2\n\n== capabilities\n"
  facts:
    {
      ansible_selinux:
        {
          status: enabled,
          policyvers: 33,
          config_mode: enforcing,
          mode: enforcing,
          type: targeted,
        },
      ansible_system_capabilities: N/A,
    }
- name: reads the SSH host keys
  fact: hostKeys
  printed: "rsa ssh-rsa AAAAB3 root@web\ned25519 ssh-ed25519 AAAAC3 root@web\n"
  facts:
    {
      ansible_ssh_host_key_rsa_public: AAAAB3,
      ansible_ssh_host_key_rsa_public_keytype: ssh-rsa,
      ansible_ssh_host_key_ed25519_public: AAAAC3,
      ansible_ssh_host_key_ed25519_public_keytype: ssh-ed25519,
    }
