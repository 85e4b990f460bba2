# Compiles the files `native_files` of the role's folder `native` into `native_folder`/commit.so, a
# library to preload. It notifies the handler "Restart with the library".
- name: Create the library's folder
  file: {path: "{{ native_folder }}", state: directory, mode: '0755'}

- name: Install the library's source
  copy: {src: "{{ playbook_dir }}/native/{{ item }}", dest: "{{ native_folder }}/{{ item }}", mode: '0644'}
  loop: "{{ native_files }}"

- name: Find out whether the library is out of date
  shell: find {{ native_folder }} -maxdepth 1 -name '*.[ch]' -newer {{ native_folder }}/commit.so 2>&1 || true
  register: native_newer
  check_mode: false
  changed_when: false

# Ubuntu's GCC would replace read and recv with inline functions. GCC 13 calls C23 gnu2x.
- name: Compile the library
  shell:
    cmd: >-
      gcc -std=gnu2x -D_GNU_SOURCE -U_FORTIFY_SOURCE -O2 -shared -fPIC -pthread -o commit.new *.c &&
      chmod 644 commit.new && sync commit.new && mv commit.new commit.so
    chdir: "{{ native_folder }}"
  changed_when: true
  when: native_newer.stdout != ''
  notify: Restart with the library
