# The settings are declared in meta/argument_specs.yml.
tools_folder: "{{ playbook_dir }}"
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
tools_tried: /var/cache/cluster-os-tools-not-installed
# Links in /usr/local/bin to `launch`.
tools_commands: [python, conda, mamba, micromamba, apptainer, singularity, run-singularity]
