# The configuration's vars may set (docs/operate/software.md):
#
#   tools_extra_packages  a list of further packages from the distribution
tools_folder: "{{ playbook_dir }}"
tools_extra: "{{ tools_extra_packages | default([]) }}"
# The images have these too (lab/image.ts), so that their nodes need no archive.
tools_packages:
  - build-essential
  - gfortran
  - cmake
  - pkgconf
  - libopenmpi-dev
  - python3-dev
  - python3-venv
  - python3-pip
  - git
  - curl
  - rsync
  - unzip
  - nano
  - vim
  - tmux
  - htop
  - man-db
  - manpages
  - manpages-dev
  - less
# Links in /usr/local/bin to `launch`.
tools_commands: [conda, micromamba, apptainer, singularity, run-singularity]
