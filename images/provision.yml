# Turns a cloud image into the node image. build.ts gives the variables:
#
#   image_deb            the package of a node
#   image_packages       what else the image holds
#   image_service_units  units that stay off until a role has configured them
#   image_pins           apt preferences for this build
#   image_has_archive    false where the base already has the packages and the guest no network
#   image_mirror         replaces Ubuntu's archive, unless it is empty
- name: Provision the node image
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Wait for cloud-init
      command: cloud-init status --wait
      register: image_cloud_init
      changed_when: false
      # 2 means done, with warnings.
      failed_when: image_cloud_init.rc not in [0, 2]
      tags: vm

    - name: Pin the versions of packages
      copy: {content: "{{ image_pins }}", dest: /etc/apt/preferences.d/image, mode: '0644'}

    - name: Keep packages from starting their services
      copy: {content: "#!/bin/sh\nexit 101\n", dest: /usr/sbin/policy-rc.d, mode: '0755'}

    # It boots without an initramfs, which only works on virtual hardware.
    - name: Remove Ubuntu's shortcut for cloud disks
      file: {path: /etc/default/grub.d/40-force-partuuid.cfg, state: absent}

    - name: Upgrade Ubuntu's packages
      when: image_has_archive
      block:
        - name: Look for Ubuntu's list of sources
          stat: {path: /etc/apt/sources.list.d/ubuntu.sources}
          register: image_sources

        - name: Use the mirror
          replace:
            path: /etc/apt/sources.list.d/ubuntu.sources
            regexp: '^URIs: .*'
            replace: "URIs: {{ image_mirror }}"
          when: image_mirror != '' and image_sources.stat.exists

        - name: Upgrade the base, within the pins
          apt: {upgrade: dist, update_cache: true, allow_downgrade: true}
          when: image_sources.stat.exists

    - name: Install the kernel, firmware and the packages of the services
      apt:
        name: "{{ image_packages }}"
        update_cache: "{{ image_has_archive }}"
        install_recommends: false

    - name: Upload the package of a node
      copy: {src: "{{ image_deb }}", dest: /var/tmp/cluster-os.deb, mode: '0644'}

    - name: Install the package of a node
      apt: {deb: /var/tmp/cluster-os.deb, install_recommends: false}

    - name: Install the configuration and the units of the image
      copy: {src: "rootfs/{{ item.key }}/", dest: "/{{ item.key }}/", owner: root, group: root, mode: "{{ item.value }}"}
      loop: "{{ {'etc': '0644', 'usr': '0755'} | dict2items }}"

    - name: Install the script with which a machine asks a member for a seed
      copy: {src: installer/network, dest: /usr/lib/cluster-os-image/network, mode: '0644'}

    - name: Create the folders
      file: {path: "{{ item }}", state: directory, mode: '0755'}
      loop: [/etc/wpa_supplicant, /etc/issue.d]

    - name: Set the default wireless network
      copy: {src: default-wifi.conf, dest: /etc/wpa_supplicant/cluster-os.conf, mode: '0600'}

    - name: Show the node's state above the login prompt
      file:
        src: /run/cluster-os-console/issue
        dest: /etc/issue.d/cluster-os.issue
        state: link
        force: true
        follow: false

    # One call each, because every reload of systemd takes long without KVM. The boot does not wait
    # for a network: the agent uses interfaces as they come.
    - name: Choose the units that start at boot
      shell: |
        set -e
        systemctl --no-reload disable {{ image_service_units | map('quote') | join(' ') }}
        # nfs-common brings it, and a mount of NFS 3 starts it.
        systemctl --no-reload disable rpcbind.service rpcbind.socket
        systemctl --no-reload mask systemd-networkd-wait-online.service
        systemctl --no-reload enable systemd-networkd.service cluster-os-first-boot.service \
          cluster-os-first-boot-end.service cluster-os-console.service cluster-os-stick-artifacts.service
      # In spite of --no-reload, each unit's SysV script would reload systemd: minutes without KVM.
      environment: {SYSTEMD_OFFLINE: '1'}
      register: image_units
      changed_when: "'Created' in image_units.stderr or 'Removed' in image_units.stderr"

    - name: Remove what only the build needed
      file: {path: "{{ item }}", state: absent}
      loop: [/etc/apt/preferences.d/image, /usr/sbin/policy-rc.d, /var/tmp/cluster-os.deb]
