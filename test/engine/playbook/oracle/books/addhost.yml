- hosts: all
  gather_facts: false
  tasks:
    - add_host: { name: new1, groups: [fresh, "fresh2"], colour: red, ansible_connection: local, n: 3 }
      register: r
    - debug: { msg: "{{ r.changed }} {{ r.add_host }}" }
    - add_host: { name: new1, groups: fresh }
      register: r
    - debug: { msg: "{{ r.changed }}" }
    - add_host: { name: "{{ item }}", group: "web,looped", ansible_connection: local }
      loop: [l1, l2]
    - debug: { msg: "{{ groups.fresh }} {{ groups.looped }} {{ hostvars.new1.colour }} {{ groups.web }}" }
    - group_by: { key: "on {{ inventory_hostname == 'h1' }}", parents: [above one] }
      register: r
    - debug: { msg: "{{ r.changed }} {{ group_names }}" }
    - group_by: { key: "on {{ inventory_hostname == 'h1' }}" }
      register: r
    - debug: { msg: "{{ r.changed }}" }
- hosts: fresh
  gather_facts: false
  tasks:
    - debug: { msg: "{{ inventory_hostname }} {{ colour }} {{ n }} {{ group_names }}" }
- hosts: looped
  gather_facts: false
  tasks:
    - debug: { msg: "{{ inventory_hostname }} {{ where }} {{ group_names }}" }
- hosts: on-True:above-one
  gather_facts: false
  tasks:
    - debug: { msg: "{{ inventory_hostname }}" }
- hosts: on-False
  gather_facts: false
  tasks:
    - meta: refresh_inventory
    - debug: { msg: "{{ groups.all }}" }
      run_once: true
