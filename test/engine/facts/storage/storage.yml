- name: reads the names of initiator, host and ports
  fact: storage
  printed: "\n== iscsi\niqn.1993-08.org.debian:01:abc\n\n== nvme\nnqn.2014-08.org.nvmexpress:uuid:1\n\n== fibre\n0x21000014ff52a9bb\n0x21000014ff52a9bc\n"
  facts:
    ansible_iscsi_iqn: iqn.1993-08.org.debian:01:abc
    ansible_hostnqn: nqn.2014-08.org.nvmexpress:uuid:1
    ansible_fibre_channel_wwn: [21000014ff52a9bb, 21000014ff52a9bc]
- name: has none where there is none
  fact: storage
  printed: "\n== iscsi\n\n== nvme\n\n== fibre\n"
  facts: { ansible_iscsi_iqn: "", ansible_hostnqn: "", ansible_fibre_channel_wwn: [] }
