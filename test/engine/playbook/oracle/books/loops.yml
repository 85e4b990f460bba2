- hosts: h1
  gather_facts: false
  tasks:
    - name: simple
      command: echo {{ item }}
      loop: [a, b]
      register: said
      changed_when: item == 'b'
    - name: results
      debug: { msg: "{{ said.results | map(attribute='stdout') | list }} {{ said.changed }}" }
    - name: some skipped
      debug: { msg: "{{ item.k }}" }
      loop: [{ k: 1, want: true }, { k: 2, want: false }]
      when: item.want
    - name: all skipped
      debug: { msg: x }
      loop: [1, 2]
      when: false
    - name: empty
      debug: { msg: x }
      loop: []
    - name: control
      debug: { msg: "{{ thing }} {{ number }} {{ ansible_loop.last }} {{ ansible_loop.length }}" }
      loop: [x, y]
      loop_control: { loop_var: thing, index_var: number, extended: true, label: "{{ thing }}!" }
    - name: a failing item
      command: "{{ item }}"
      loop: ["true", "false", "true"]
      register: mixed
      ignore_errors: true
    - name: after failing
      debug: { msg: "{{ mixed.failed }} {{ mixed.results | map(attribute='rc') | list }}" }
    - name: until works
      command: sh -c "echo x >> /tmp/oracle-until-{{ inventory_hostname }}; wc -l < /tmp/oracle-until-{{ inventory_hostname }}"
      register: count
      until: count.stdout | int >= 3
      retries: 5
      delay: 0
    - name: attempts
      debug: { msg: "{{ count.attempts }} {{ count.stdout }}" }
    - name: until gives up
      command: "false"
      register: never
      until: never.rc == 0
      retries: 2
      delay: 0
      ignore_errors: true
    - name: until by default
      command: 'false'
      register: default_tries
      until: default_tries.rc == 0
      delay: 0
      ignore_errors: true
    - name: tries
      debug: { msg: "{{ never.attempts }} {{ default_tries.attempts }}" }
    - name: clean up
      file: { path: "/tmp/oracle-until-{{ inventory_hostname }}", state: absent }
    - name: includes in a loop
      include_tasks: parts/loop.yml
      loop: [1, 2]
      vars: { given: 7 }
    - name: undefined loop under a false condition
      debug: { msg: x }
      loop: "{{ nowhere }}"
      when: false
    - name: dict2items
      debug: { msg: "{{ item.key }}={{ item.value }}" }
      loop: "{{ {'a': 1, 'b': [2]} | dict2items }}"
