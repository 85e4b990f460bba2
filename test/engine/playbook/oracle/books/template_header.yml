- hosts: h1
  gather_facts: false
  vars:
    mark: "{{ '#jinja2:' }}"
    body: "{% raw %}{% if true %}\nx\n  {% endif %}\ny {{ 1 + 1 }} [[ 2 + 3 ]]\n{% endraw %}"
  tasks:
    - name: the newline after a block stays
      copy: { content: "{{ mark }} trim_blocks:False\n{{ body }}", dest: "{{ work }}/a.j2" }
    - template: { src: "{{ work }}/a.j2", dest: "{{ work }}/a", mode: "0644" }
    - name: the line is above what the task says
      template: { src: "{{ work }}/a.j2", dest: "{{ work }}/b", mode: "0644", trim_blocks: true }
    - name: two at once
      copy: { content: "{{ mark }} lstrip_blocks : True , trim_blocks:0\n{{ body }}", dest: "{{ work }}/c.j2" }
    - template: { src: "{{ work }}/c.j2", dest: "{{ work }}/c", mode: "0644" }
    - name: other marks
      copy:
        content: "{{ mark }}variable_start_string:'[[', variable_end_string:\"]]\"\n{{ body }}"
        dest: "{{ work }}/d.j2"
    - template: { src: "{{ work }}/d.j2", dest: "{{ work }}/d", mode: "0644" }
    - debug: { msg: "{{ lookup('template', work + '/d.j2') }}" }
    - name: not in the first line
      copy: { content: "\n#jinja2: trim_blocks:False\n{{ body }}", dest: "{{ work }}/e.j2" }
    - template: { src: "{{ work }}/e.j2", dest: "{{ work }}/e", mode: "0644" }
    - name: a part of another template has none
      template: { src: header_around.j2, dest: "{{ work }}/f", mode: "0644" }
    - name: a value with the line
      debug: { msg: "#jinja2: variable_start_string:'[[', variable_end_string:']]'\n[[ 1 + 1 ]] {{ 2 }}" }
    - name: no colon
      copy: { content: "{{ mark }} trim_blocks=False\nx\n", dest: "{{ work }}/g.j2" }
    - template: { src: "{{ work }}/g.j2", dest: "{{ work }}/g" }
      ignore_errors: true
    - name: no word of Python
      copy: { content: "{{ mark }} trim_blocks:no\nx\n", dest: "{{ work }}/h.j2" }
    - template: { src: "{{ work }}/h.j2", dest: "{{ work }}/h" }
      ignore_errors: true
