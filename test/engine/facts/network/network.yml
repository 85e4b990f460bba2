- name: reads interfaces, addresses and the ways out
  fact: network
  printed: "\n== links\neth0|02:42:ac:1d:11:0b|1500|1|0x1003|10000||up|virtio_net|../../../virtio0\nlo|00:00:00:00:00:00|65536|772|0x9|||unknown||\nbr-a.1|02:00:00:00:00:01|1500|1|0x1103||bridge|up||\nwg0||1420|65534|0x80|||down||\n\n== v4\n1: lo    inet 127.0.0.1/8 scope host lo\\       valid_lft forever\n3: eth0    inet 192.0.2.11/24 brd 192.0.2.255 scope global eth0\\       valid_lft forever\n3: eth0    inet 192.0.2.12/32 scope global secondary eth0:1\\       valid_lft forever\n\n== v6\n1: lo    inet6 ::1/128 scope host \\       valid_lft forever\n3: eth0    inet6 2001:db8::b/64 scope global nodad \\       valid_lft forever\n3: eth0    inet6 fe80::42/64 scope link \\       valid_lft forever\n\n== route4\n8.8.8.8 via 192.0.2.1 dev eth0 src 192.0.2.11 uid 0 \n    cache \n\n== route6\n2404:6800:400a:800::1012 from :: via 2001:db8::1 dev eth0 src 2001:db8::b metric 1024 pref medium\n"
  facts:
    ansible_interfaces: [eth0, lo, br-a.1, wg0]
    ansible_all_ipv4_addresses: [192.0.2.11, 192.0.2.12]
    ansible_all_ipv6_addresses: ["2001:db8::b", "fe80::42"]
    ansible_default_ipv4:
      {
        gateway: 192.0.2.1,
        interface: eth0,
        address: 192.0.2.11,
        broadcast: 192.0.2.255,
        netmask: 255.255.255.0,
        network: 192.0.2.0,
        prefix: "24",
        alias: eth0,
        macaddress: "02:42:ac:1d:11:0b",
        mtu: 1500,
        type: ether,
      }
    ansible_default_ipv6:
      {
        gateway: "2001:db8::1",
        interface: eth0,
        address: "2001:db8::b",
        prefix: "64",
        scope: global,
        macaddress: "02:42:ac:1d:11:0b",
        mtu: 1500,
        type: ether,
      }
    ansible_eth0:
      {
        device: eth0,
        active: true,
        mtu: 1500,
        type: ether,
        promisc: false,
        macaddress: "02:42:ac:1d:11:0b",
        module: virtio_net,
        pciid: virtio0,
        speed: 10000,
        ipv4:
          {
            address: 192.0.2.11,
            broadcast: 192.0.2.255,
            netmask: 255.255.255.0,
            network: 192.0.2.0,
            prefix: "24",
          },
        ipv4_secondaries:
          [
            {
              address: 192.0.2.12,
              broadcast: "",
              netmask: 255.255.255.255,
              network: 192.0.2.12,
              prefix: "32",
            },
          ],
        ipv6:
          [
            { address: "2001:db8::b", prefix: "64", scope: global },
            { address: "fe80::42", prefix: "64", scope: link },
          ],
      }
    ansible_lo:
      {
        device: lo,
        active: true,
        mtu: 65536,
        type: loopback,
        promisc: false,
        ipv4:
          {
            address: 127.0.0.1,
            broadcast: "",
            netmask: 255.0.0.0,
            network: 127.0.0.0,
            prefix: "8",
          },
        ipv6: [{ address: "::1", prefix: "128", scope: host }],
      }
    ansible_br_a_1:
      {
        device: br-a.1,
        active: true,
        mtu: 1500,
        type: bridge,
        promisc: true,
        macaddress: "02:00:00:00:00:01",
      }
    ansible_wg0: { device: wg0, active: false, mtu: 1420, type: tunnel, promisc: false }
- name: has no way out without a route
  fact: network
  printed: "\n== links\nlo|00:00:00:00:00:00|65536|772|0x9|||unknown||\n\n== v4\n\n== v6\n\n== route4\n\n== route6\n"
  facts:
    {
      ansible_interfaces: [lo],
      ansible_default_ipv4: {},
      ansible_default_ipv6: {},
      ansible_all_ipv4_addresses: [],
    }
