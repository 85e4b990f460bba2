- name: reads devices and shares, with sizes
  fact: mounts
  printed: "\n== mounts\n/dev/sda1 / ext4 rw,relatime 0 0\nproc /proc proc rw 0 0\nnas:/data /mnt/my\\040data nfs4 ro 0 0\n/dev/sda1 /etc/hosts ext4 rw 0 0\n\n== sizes\n4096 4096 1000 400 500 100 /\n4096 4096 1000 400 500 100 /etc/hosts\n\n== uuids\n/dev/sda \n/dev/sda1 1234-5678\n\n== binds\n/etc/hosts\n"
  facts:
    ansible_mounts:
      - {
          mount: /,
          device: /dev/sda1,
          fstype: ext4,
          options: "rw,relatime",
          uuid: 1234-5678,
          size_total: 4096000,
          size_available: 1638400,
          block_size: 4096,
          block_total: 1000,
          block_available: 400,
          block_used: 600,
          inode_total: 500,
          inode_available: 100,
          inode_used: 400,
        }
      - { mount: /mnt/my data, device: "nas:/data", fstype: nfs4, options: ro, uuid: N/A }
      - {
          mount: /etc/hosts,
          device: /dev/sda1,
          fstype: ext4,
          options: "rw,bind",
          uuid: 1234-5678,
          size_total: 4096000,
          size_available: 1638400,
          block_size: 4096,
          block_total: 1000,
          block_available: 400,
          block_used: 600,
          inode_total: 500,
          inode_available: 100,
          inode_used: 400,
        }
