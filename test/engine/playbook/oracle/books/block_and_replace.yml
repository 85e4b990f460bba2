# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - copy: { content: "a\nb\nc\n", dest: "{{ work }}/f" }
    - blockinfile: { path: "{{ work }}/f", block: "x\ny" }
    - blockinfile: { path: "{{ work }}/f", block: "x\ny" }
    - blockinfile: { path: "{{ work }}/f", block: "z", marker: "# {mark} two", insertafter: "^a" }
    - blockinfile: { path: "{{ work }}/f", block: "" , marker: "# {mark} two" }
    - replace: { path: "{{ work }}/f", regexp: "^(b)$", replace: '\1\1' }
    - replace: { path: "{{ work }}/f", regexp: "^(b)$", replace: '\1\1' }
    - replace: { path: "{{ work }}/f", regexp: "[xy]", replace: q, after: "BEGIN", before: "END" }
    - replace: { path: "{{ work }}/none", regexp: x }
      ignore_errors: true
