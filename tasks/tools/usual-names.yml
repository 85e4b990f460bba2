# Names that copied scripts and lessons expect.
- name: Offer source activate
  command: # noqa command-instead-of-module
    argv: [ln, -sfT, "{{ tools_folder }}/{{ item }}.sh", "/usr/local/bin/{{ item }}"]
    creates: /usr/local/bin/{{ item }}
  loop: [activate, deactivate]

- name: Offer the system's programs as modules
  copy:
    dest: /opt/cluster-os/system-modules/{{ item }}.lua
    content: |
      -- Written by the role tools of Cluster-OS.
      whatis("The system's {{ item }}, which is always on the PATH")
    mode: '0644'
  loop: [anaconda, anaconda3, cmake, conda, gcc, miniconda, mpi, openmpi, python, python3]

- name: Find the small tools that are missing
  shell: |
    test ! -e {{ tools_tried }} || exit 0
    for name in {{ tools_optional_packages | join(' ') }}; do test -x "/usr/bin/$name" || echo "$name"; done
  register: tools_lacking
  check_mode: false
  changed_when: false

# A node without an archive, installed from an earlier image, works without them.
- name: Try once to install them
  when: tools_lacking.stdout != ''
  block:
    - name: Install the small tools
      apt: {name: "{{ tools_lacking.stdout_lines }}", install_recommends: false, update_cache: true, lock_timeout: 900}
  rescue:
    - name: Record the attempt
      copy: {dest: "{{ tools_tried }}", content: "{{ tools_lacking.stdout }}\n", mode: '0644'}
