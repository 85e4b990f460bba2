# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  tasks:
    - copy: { content: "one=1\n#two=2\nthree=3\n", dest: "{{ work }}/f" }
    - lineinfile: { path: "{{ work }}/f", line: four=4 }
    - lineinfile: { path: "{{ work }}/f", line: four=4 }
    - lineinfile: { path: "{{ work }}/f", regexp: "^#?two=", line: two=22 }
    - lineinfile: { path: "{{ work }}/f", regexp: "^one=(.*)$", line: 'one=\1\1', backrefs: true }
    - lineinfile: { path: "{{ work }}/f", line: zero=0, insertbefore: BOF }
    - lineinfile: { path: "{{ work }}/f", line: mid, insertafter: "^two" }
    - lineinfile: { path: "{{ work }}/f", regexp: "^three", state: absent }
    - lineinfile: { path: "{{ work }}/f", search_string: mid, line: middle }
    - lineinfile: { path: "{{ work }}/new", line: x, create: true, mode: "0600" }
    - lineinfile: { path: "{{ work }}/none", line: x }
      ignore_errors: true
