- name: knows a container by its environment
  fact: virtual
  printed: "\n== cgroup\n0::/init.scope\n\n== environ\ncontainer=docker\n\n== container\ndocker\n\n== dockerenv\nyes\n"
  facts:
    {
      ansible_virtualization_type: container,
      ansible_virtualization_role: guest,
      ansible_virtualization_tech_guest: [container, docker],
      ansible_virtualization_tech_host: [],
    }
- name: knows docker by its control group
  fact: virtual
  printed: "\n== cgroup\n1:name=systemd:/docker/0123\n"
  facts:
    {
      ansible_virtualization_type: docker,
      ansible_virtualization_role: guest,
      ansible_virtualization_tech_guest: [docker, container],
    }
- name: knows a guest of KVM that is a host too
  fact: virtual
  printed: "\n== product_name\nStandard PC\n\n== sys_vendor\nQEMU\n\n== modules\nkvm\n\n== kvm\nyes\n"
  facts:
    {
      ansible_virtualization_type: kvm,
      ansible_virtualization_role: guest,
      ansible_virtualization_tech_guest: [kvm],
      ansible_virtualization_tech_host: [kvm],
    }
- name: knows a host of KVM
  fact: virtual
  printed: "\n== modules\nkvm\n"
  facts: { ansible_virtualization_type: kvm, ansible_virtualization_role: host }
- name: knows VirtualBox
  fact: virtual
  printed: "\n== product_name\nVirtualBox\n\n== bios_vendor\ninnotek GmbH\n"
  facts: { ansible_virtualization_type: virtualbox, ansible_virtualization_role: guest }
- name: knows a machine that is just itself
  fact: virtual
  printed: "\n== cgroup\n0::/init.scope\n"
  facts:
    {
      ansible_virtualization_type: NA,
      ansible_virtualization_role: NA,
      ansible_virtualization_tech_guest: [],
      ansible_virtualization_tech_host: [],
    }
