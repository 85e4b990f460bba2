- name: sources
  hosts: all
  gather_facts: false
  ignore_errors: true
  tasks:
    - name: "sources: install programs"
      apt: { name: [git, python3-venv, python3-pip, python3-wheel, python3-setuptools], update_cache: true, install_recommends: false }
    - name: "git: make a repository"
      shell: |
        set -e
        export GIT_CONFIG_GLOBAL=/dev/null GIT_AUTHOR_DATE='2024-01-01T00:00:00Z' GIT_COMMITTER_DATE='2024-01-01T00:00:00Z'
        export GIT_AUTHOR_NAME=a GIT_AUTHOR_EMAIL=a@example.org GIT_COMMITTER_NAME=a GIT_COMMITTER_EMAIL=a@example.org
        mkdir -p /srv/oracle && git init -q -b main /srv/oracle/origin && cd /srv/oracle/origin
        echo one > file && git add file && git commit -qm one && git tag v1
        echo two > file && git commit -qam two && git checkout -q -b side
        echo side > side && git add side && git commit -qm side && git checkout -q main
    - name: "git: clone"
      git: { repo: /srv/oracle/origin, dest: /srv/oracle/clone }
    - name: "git: clone again"
      git: { repo: /srv/oracle/origin, dest: /srv/oracle/clone }
    - name: "git: a tag"
      git: { repo: /srv/oracle/origin, dest: /srv/oracle/clone, version: v1 }
    - name: "git: a branch"
      git: { repo: /srv/oracle/origin, dest: /srv/oracle/clone, version: side }
    - name: "git: no such version"
      git: { repo: /srv/oracle/origin, dest: /srv/oracle/clone, version: no-such }
    - name: "git: not to be updated"
      git: { repo: /srv/oracle/origin, dest: /srv/oracle/clone, version: main, update: false }
    - name: "git: a change by hand"
      shell: echo own > /srv/oracle/clone/file
    - name: "git: what was changed by hand stays"
      git: { repo: /srv/oracle/origin, dest: /srv/oracle/clone, version: v1 }
    - name: "git: unless it is forced"
      git: { repo: /srv/oracle/origin, dest: /srv/oracle/clone, version: v1, force: true }
    - name: "git: something is committed"
      shell: |
        set -e
        export GIT_CONFIG_GLOBAL=/dev/null GIT_AUTHOR_DATE='2024-01-02T00:00:00Z' GIT_COMMITTER_DATE='2024-01-02T00:00:00Z'
        export GIT_AUTHOR_NAME=a GIT_AUTHOR_EMAIL=a@example.org GIT_COMMITTER_NAME=a GIT_COMMITTER_EMAIL=a@example.org
        cd /srv/oracle/origin && echo three > file && git commit -qam three
    - name: "git: what is new"
      git: { repo: /srv/oracle/origin, dest: /srv/oracle/clone, version: main }
    - name: "git: without a working tree"
      git: { repo: /srv/oracle/origin, dest: /srv/oracle/bare, bare: true }
    - name: "git: not to be cloned"
      git: { repo: /srv/oracle/origin, dest: /srv/oracle/none, clone: false }
    - name: "git: no such repository"
      git: { repo: /srv/oracle/nothing, dest: /srv/oracle/none }
    - name: "git: the end"
      shell: cd /srv/oracle/clone && git rev-parse HEAD && git status --short && cat file
      changed_when: false
    - name: "pip: a package of one's own"
      copy:
        dest: "/srv/oracle/{{ item.path }}"
        content: "{{ item.content }}"
      loop:
        - { path: setup.py, content: "from setuptools import setup\nsetup(name='oracle-own', version='1.2', py_modules=['oracle_own'])\n" }
        - { path: oracle_own.py, content: "WORD = 1\n" }
    - name: "pip: make it"
      shell: cd /srv/oracle && python3 setup.py -q bdist_wheel 2>/dev/null && ls dist
      changed_when: false
    - name: "pip: install it"
      pip: { name: oracle-own, virtualenv: /srv/oracle/venv, virtualenv_command: python3 -m venv, extra_args: --no-index --find-links /srv/oracle/dist }
    - name: "pip: install it again"
      pip: { name: oracle-own, virtualenv: /srv/oracle/venv, extra_args: --no-index --find-links /srv/oracle/dist }
    - name: "pip: the version that is there"
      pip: { name: oracle-own, version: "1.2", virtualenv: /srv/oracle/venv, extra_args: --no-index --find-links /srv/oracle/dist }
    - name: "pip: wishes that hold"
      pip: { name: "oracle-own>=1,<2", virtualenv: /srv/oracle/venv, extra_args: --no-index --find-links /srv/oracle/dist }
    - name: "pip: a version that there is none of"
      pip: { name: oracle-own, version: "9", virtualenv: /srv/oracle/venv, extra_args: --no-index --find-links /srv/oracle/dist }
    - name: "pip: a package that there is none of"
      pip: { name: oracle-none, virtualenv: /srv/oracle/venv, extra_args: --no-index --find-links /srv/oracle/dist }
    - name: "pip: drop it"
      pip: { name: oracle-own, state: absent, virtualenv: /srv/oracle/venv }
    - name: "pip: drop it again"
      pip: { name: oracle-own, state: absent, virtualenv: /srv/oracle/venv }
    - name: "pip: the wheel itself"
      pip: { name: /srv/oracle/dist/oracle_own-1.2-py3-none-any.whl, virtualenv: /srv/oracle/venv, extra_args: --no-index }
    - name: "pip: the end"
      shell: /srv/oracle/venv/bin/pip list --format=freeze | grep oracle
      changed_when: false
    - name: "limits: a file"
      copy: { dest: /srv/oracle/limits.conf, content: "# top\nbob soft nofile 100\nbob hard nofile 200 # why\n\n# End of file\n" }
    - name: "limits: a new one"
      pam_limits: { dest: /srv/oracle/limits.conf, domain: "@hpc", limit_type: "-", limit_item: memlock, value: unlimited }
    - name: "limits: it again"
      pam_limits: { dest: /srv/oracle/limits.conf, domain: "@hpc", limit_type: "-", limit_item: memlock, value: unlimited }
    - name: "limits: another value"
      pam_limits: { dest: /srv/oracle/limits.conf, domain: bob, limit_type: soft, limit_item: nofile, value: "150" }
    - name: "limits: not lower"
      pam_limits: { dest: /srv/oracle/limits.conf, domain: bob, limit_type: soft, limit_item: nofile, value: "50", use_max: true }
    - name: "limits: not higher"
      pam_limits: { dest: /srv/oracle/limits.conf, domain: bob, limit_type: soft, limit_item: nofile, value: "500", use_min: true }
    - name: "limits: what is no number"
      pam_limits: { dest: /srv/oracle/limits.conf, domain: bob, limit_type: soft, limit_item: nofile, value: many }
    - name: "limits: the end"
      command: cat /srv/oracle/limits.conf
      changed_when: false
