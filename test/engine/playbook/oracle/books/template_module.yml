# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  vars: { list: [a, b], name: n }
  tasks:
    - copy: { content: "{% raw %}{% for x in list %}\n{{ x }}{{ ',' if not loop.last }}\n{% endfor %}\n  {% if name %}\n  yes\n  {% endif %}\n{# gone #}end {{ name | upper }}\n{% endraw %}", dest: "{{ work }}/t.j2" }
    - template: { src: "{{ work }}/t.j2", dest: "{{ work }}/t", mode: "0644" }
    - template: { src: "{{ work }}/t.j2", dest: "{{ work }}/t", mode: "0644" }
    - template: { src: "{{ work }}/t.j2", dest: "{{ work }}/u", trim_blocks: false, lstrip_blocks: true }
    - debug: { msg: "{{ lookup('template', work + '/t.j2') }}" }
    - template: { src: "{{ work }}/nosuch.j2", dest: "{{ work }}/v" }
      ignore_errors: true
