- hosts: all
  vars:
    wireguard_addresses: [10.8.0.1/24]
    # Of no network; both nodes get the same.
    wireguard_private_key: "{{ ('k' * 32) | b64encode }}"
    wireguard_endpoint: ''
    # A container cannot load it; wg-quick falls back on wireguard-go.
    wireguard_install_kernel_module: false
    wireguard_unmanaged_peers:
      laptop:
        public_key: "{{ ('p' * 32) | b64encode }}"
        allowed_ips: 10.8.0.2/32
  pre_tasks:
    - name: The role needs the lsb facts
      apt: {name: lsb-release}
  roles:
    - githubixx.ansible_role_wireguard
