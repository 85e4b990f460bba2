# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - command: echo "two words" 'single' \$x
      register: r
    - debug: { msg: "{{ r.stdout }} {{ r.cmd }}" }
    - command: { argv: [echo, "a b", "$HOME"] }
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - command: { cmd: pwd, chdir: "{{ work }}" }
      register: r
    - debug: { msg: "{{ r.stdout | basename == work | basename }}" }
    - command: { cmd: touch made, chdir: "{{ work }}", creates: made }
    - command: { cmd: touch made, chdir: "{{ work }}", creates: made }
      register: r
    - debug: { msg: "{{ r.changed }} {{ r.rc }}" }
    - command: { cmd: rm made, chdir: "{{ work }}", removes: made }
    - command: { cmd: rm made, chdir: "{{ work }}", removes: made }
      register: r
    - debug: { msg: "{{ r.changed }}" }
    - command: { cmd: cat, stdin: "in put" }
      register: r
    - debug: { msg: "{{ r.stdout }}" }
    - command: "sh -c 'echo out; echo err >&2; exit 3'"
      register: r
      ignore_errors: true
    - debug: { msg: "{{ r.rc }} {{ r.stdout_lines }} {{ r.stderr_lines }} {{ r.msg }}" }
