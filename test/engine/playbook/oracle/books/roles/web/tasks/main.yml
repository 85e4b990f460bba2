- name: say
  debug: { msg: "{{ greeting }} {{ colour }} {{ layer }} {{ role_name }}" }
  notify: told
- name: touch
  command: echo {{ colour }}
  notify: [told, topic]
- import_tasks: more.yml
- include_tasks: "{{ which | default('extra') }}.yml"
