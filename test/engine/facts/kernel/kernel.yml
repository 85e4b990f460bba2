- name: reads names of the machine
  fact: kernel
  printed: "Linux\n6.12.0-amd64\n#1 SMP Debian\nx86_64\nweb1.example.org\nweb1.example.org\n0123456789abcdef0123456789abcdef\n"
  facts:
    ansible_system: Linux
    ansible_kernel: 6.12.0-amd64
    ansible_kernel_version: "#1 SMP Debian"
    ansible_machine: x86_64
    ansible_architecture: x86_64
    ansible_userspace_bits: "64"
    ansible_nodename: web1.example.org
    ansible_hostname: web1
    ansible_fqdn: web1.example.org
    ansible_domain: example.org
    ansible_machine_id: 0123456789abcdef0123456789abcdef
- name: knows no domain of a bare name
  fact: kernel
  printed: "Linux\n6.1\n#1\naarch64\nnode1\nnode1\n\n"
  facts:
    {
      ansible_domain: "",
      ansible_fqdn: node1,
      ansible_architecture: aarch64,
      ansible_machine_id: "",
    }
