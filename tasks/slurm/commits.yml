# The library that holds slurmctld's replies until the standbys have the change: see native/commit.h.
- name: Build the library for slurmctld
  when: slurm_is_cluster
  vars: {folder: /usr/local/lib/cluster-os-slurm}
  block:
    - name: Install its source
      copy: {src: "native/{{ item }}", dest: "{{ folder }}/{{ item }}", mode: '0644'}
      loop: [commit.h, queue.c, save.c, sockets.c]

    - name: Find out whether it is out of date
      shell: find {{ folder }} -maxdepth 1 -name '*.[ch]' -newer {{ folder }}/commit.so 2>&1 || true
      register: slurm_newer_source
      check_mode: false
      changed_when: false

    # Ubuntu's GCC would replace read and recv with inline functions.
    - name: Compile it
      shell:
        cmd: >-
          gcc -std=gnu2x -D_GNU_SOURCE -U_FORTIFY_SOURCE -O2 -shared -fPIC -pthread -o commit.new *.c &&
          chmod 644 commit.new && sync commit.new && mv commit.new commit.so
        chdir: "{{ folder }}"
      changed_when: true
      when: slurm_newer_source.stdout != ''
      notify: Restart slurmctld
