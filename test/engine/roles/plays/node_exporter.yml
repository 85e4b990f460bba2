- hosts: all
  vars:
    node_exporter_binary_url: "{{ served }}/node_exporter-1.11.1.linux-amd64.tar.gz"
    node_exporter_checksums_url: "{{ served }}/sha256sums.txt"
    node_exporter_local_cache_path: "{{ cache }}/node_exporter"
  roles:
    - prometheus.prometheus.node_exporter
