- name: reads how the kernel was started
  fact: cmdline
  printed: "BOOT_IMAGE=/vmlinuz root=UUID=1-2 ro quiet console=tty0 console=ttyS0,115200\n"
  facts:
    {
      ansible_cmdline:
        { BOOT_IMAGE: /vmlinuz, root: UUID=1-2, ro: true, quiet: true, console: "ttyS0,115200" },
      ansible_proc_cmdline:
        {
          BOOT_IMAGE: /vmlinuz,
          root: UUID=1-2,
          ro: true,
          quiet: true,
          console: [tty0, "ttyS0,115200"],
        },
    }
- name: reads lsb_release
  fact: lsb
  printed: "Distributor ID=Ubuntu\nDescription=Ubuntu 24.04 LTS\nRelease=24.04\nCodename=noble\n"
  facts:
    {
      ansible_lsb:
        {
          id: Ubuntu,
          description: Ubuntu 24.04 LTS,
          release: "24.04",
          codename: noble,
          major_release: "24",
        },
    }
- name: reads its file
  fact: lsb
  printed: "DISTRIB_ID=Ubuntu\nDISTRIB_RELEASE=24.04\nDISTRIB_CODENAME=noble\nDISTRIB_DESCRIPTION=\"Ubuntu 24.04 LTS\"\n"
  facts:
    {
      ansible_lsb:
        {
          id: Ubuntu,
          description: Ubuntu 24.04 LTS,
          release: "24.04",
          codename: noble,
          major_release: "24",
        },
    }
- name: has nothing where neither is
  fact: lsb
  printed: ""
  facts: { ansible_lsb: {} }
