- name: reads Debian without lsb_release
  fact: system
  printed: "PRETTY_NAME=\"Debian GNU/Linux 13 (trixie)\"\nNAME=\"Debian GNU/Linux\"\nVERSION_ID=\"13\"\nVERSION_CODENAME=trixie\nID=debian\nCOS_DEBIAN=13.8\nCOS_PACKAGES=apt-get\nCOS_INIT=systemd\n"
  facts:
    {
      ansible_distribution: Debian,
      ansible_distribution_version: "13",
      ansible_distribution_major_version: "13",
      ansible_distribution_minor_version: "8",
      ansible_distribution_release: trixie,
      ansible_os_family: Debian,
      ansible_pkg_mgr: apt,
      ansible_service_mgr: systemd,
      ansible_distribution_file_path: /etc/os-release,
      ansible_distribution_file_variety: Debian,
    }
- name: reads Debian with lsb_release
  fact: system
  printed: "ID=debian\nVERSION_ID=\"12\"\nVERSION_CODENAME=bookworm\nCOS_DEBIAN=12.11\nCOS_LSB=yes\nCOS_PACKAGES=apt-get\nCOS_INIT=systemd\n"
  facts:
    {
      ansible_distribution_version: "12.11",
      ansible_distribution_major_version: "12",
      ansible_distribution_minor_version: "11",
    }
- name: reads Ubuntu
  fact: system
  printed: "NAME=\"Ubuntu\"\nVERSION_ID=\"24.04\"\nVERSION_CODENAME=noble\nID=ubuntu\nID_LIKE=debian\nCOS_DEBIAN=trixie/sid\nCOS_PACKAGES=apt-get\nCOS_INIT=systemd\n"
  facts:
    {
      ansible_distribution: Ubuntu,
      ansible_distribution_version: "24.04",
      ansible_distribution_major_version: "24",
      ansible_distribution_release: noble,
      ansible_os_family: Debian,
    }
- name: reads Rocky
  fact: system
  printed: "NAME=\"Rocky Linux\"\nVERSION_ID=\"9.4\"\nID=\"rocky\"\nCOS_DEBIAN=\nCOS_PACKAGES=dnf\nCOS_INIT=systemd\n"
  facts:
    {
      ansible_distribution: Rocky,
      ansible_os_family: RedHat,
      ansible_pkg_mgr: dnf,
      ansible_distribution_release: NA,
    }
- name: reads Alpine without systemd
  fact: system
  printed: "NAME=\"Alpine Linux\"\nID=alpine\nVERSION_ID=3.20.1\nCOS_DEBIAN=\nCOS_PACKAGES=apk\nCOS_INIT=init\n"
  facts:
    {
      ansible_distribution: Alpine,
      ansible_os_family: Alpine,
      ansible_pkg_mgr: apk,
      ansible_service_mgr: init,
    }
