# The text of a command keeps its blanks and lines; words with `=` go with what is behind them.
- hosts: h1
  gather_facts: false
  tasks:
    - shell: |
        echo a
        echo b
      register: r
    - debug: { var: r.cmd }
    - shell: |
        for i in 1 2; do
          echo "$i  x"
        done chdir=/
      register: r
    - debug: { var: r.cmd }
    - shell: chdir=/ echo 'a  b'   c
      register: r
    - debug: { var: r.cmd }
    - shell: |
        echo a \
          b chdir=/
        echo c
      register: r
    - debug: { var: r.cmd }
    - command: echo  a   b chdir=/
      register: r
    - debug: { var: r.cmd }
    - shell: |
        cat <<END
        one

        two
        END
      register: r
    - debug: { var: r.cmd }
    - raw: |
        echo a
        echo b
