- name: control
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "control: make the folder"
      file: { path: /srv/oracle/control, state: directory, mode: "0755" }
    - name: "control: ping"
      ping:
    - name: "control: ping with data"
      ping: { data: hello }
    - name: "control: set variables"
      set_fact: { one: 1, two: "{{ 1 + 1 }}", many: [a, b], pair: { k: v } }
    - name: "control: print a message"
      debug: { msg: "{{ one }} {{ two }} {{ many }}" }
    - name: "control: print a variable"
      debug: { var: pair }
    - name: "control: print an expression"
      debug: { var: many | length }
    - name: "control: print what is not there"
      debug: { var: none_here }
    - name: "control: print nothing"
      debug:
    - name: "control: be silent"
      debug: { msg: x, verbosity: 3 }
    - name: "control: assert what holds"
      assert: { that: [one == 1, "'a' in many"] }
    - name: "control: assert what does not"
      assert: { that: [one == 1, two == 5], fail_msg: "two is {{ two }}" }
    - name: "control: assert with words"
      assert: { that: one == 1, success_msg: fine }
    - name: "control: fail"
      fail: { msg: "no {{ one }}" }
    - name: "control: fail without words"
      fail:
    - name: "control: read variables"
      include_vars: { file: a.yml }
    - name: "control: read them under a name"
      include_vars: { file: a.yml, name: read }
    - name: "control: use them"
      debug: { msg: "{{ colour }} {{ read.colour }}" }
    - name: "control: wait for a file"
      wait_for: { path: /etc/passwd, timeout: 2 }
    - name: "control: wait for a port"
      wait_for: { port: 22, timeout: 2 }
    - name: "control: wait for a port that is closed"
      wait_for: { port: 9, timeout: 1 }
    - name: "control: wait until a port is closed"
      wait_for: { port: 9, state: stopped, timeout: 2 }
    - name: "control: wait for words"
      wait_for: { path: /etc/passwd, search_regex: "^root:", timeout: 2 }
    - name: "control: wait for a file that does not come"
      wait_for: { path: /none, timeout: 1, msg: it did not come }
    - name: "control: facts"
      setup: { gather_subset: ["!all", "!min", hardware], filter: ansible_processor_vcpus }
    - name: "control: use facts"
      debug: { msg: "{{ ansible_processor_vcpus is defined }}" }
    - name: "control: end state"
      shell: "find /srv/oracle/control -printf '%y %P %m %u %g %l\\n' | grep -v '~' | LC_ALL=C sort; find /srv/oracle/control -type f | grep -v '~' | LC_ALL=C sort | xargs -r -d '\\n' sha1sum"
      changed_when: false
