- import_tasks: ../lib/packages.yml
  vars: {packages_wanted: "{{ tools_packages }}"}

- name: Create the folders
  file: {path: "{{ item }}", state: directory, owner: root, group: root, mode: '0755'}
  loop: [/opt/cluster-os, /opt/cluster-os/system-modules, /etc/conda/condarc.d, /etc/xdg/pip, /usr/local/etc/ipython, /var/lib/cluster-os-environments/roles]

- name: Configure shells, pip, conda and IPython, and install the timer that cleans the caches
  template: {src: "{{ item.src }}", dest: "{{ item.dest }}", mode: '0644'}
  loop:
    - {src: shell.sh, dest: /opt/cluster-os/tools.sh}
    - {src: profile.sh, dest: /etc/profile.d/zz-cluster-os-tools.sh}
    - {src: condarc.yml, dest: /etc/conda/condarc.d/cluster-os.yml}
    - {src: pip.conf, dest: /etc/xdg/pip/pip.conf}
    - {src: ipython_config.py, dest: /usr/local/etc/ipython/ipython_config.py}
    - {src: cluster-os-caches.service.j2, dest: /etc/systemd/system/cluster-os-caches.service}
    - {src: cluster-os-caches.timer, dest: /etc/systemd/system/cluster-os-caches.timer}
  notify: Reload systemd

- name: Request the environment role.tools
  template: {src: environment.json.j2, dest: /var/lib/cluster-os-environments/roles/tools.json, mode: '0644'}
  notify: Wake the role environments

# A program that an administrator has installed under such a name stays.
- name: Put python, conda, mamba and Apptainer on the PATH
  command: # noqa command-instead-of-module
    argv: [ln, -sfT, "{{ tools_folder }}/launch", "/usr/local/bin/{{ item }}"]
    creates: /usr/local/bin/{{ item }}
  loop: "{{ tools_commands }}"

- import_tasks: ../lib/enable.yml
  vars: {enable_units: [cluster-os-caches.timer]}

- name: Apply the changes
  meta: flush_handlers

- name: Clean the caches daily
  systemd: {name: cluster-os-caches.timer, state: started}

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

# A node without an archive, installed from an earlier image, works without them.
- name: Try once to install the small tools
  block:
    - import_tasks: ../lib/packages.yml
      vars: {packages_wanted: [wget, zip, dos2unix], packages_unless: "test -e {{ tools_tried }}"}
  rescue:
    - name: Record the attempt
      copy: {dest: "{{ tools_tried }}", content: "{{ packages_missing.stdout }}\n", mode: '0644'}

# These come last, so that a mistyped name delays nothing else.
- name: Read the settings
  role_settings: {}

- name: Install the site's packages
  when: role_settings.tools_extra_packages | length > 0
  block:
    - import_tasks: ../lib/packages.yml
      vars: {packages_wanted: "{{ role_settings.tools_extra_packages }}"}
  rescue:
    - name: Report the site's packages
      fail:
        msg: "tools_extra_packages: {{ ansible_failed_result.msg | default('apt has failed') }}"
