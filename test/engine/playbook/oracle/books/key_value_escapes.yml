# Escapes in arguments that are written as key=value, and in the free text of commands.
- hosts: h1
  gather_facts: false
  tasks:
    # Values of key=value.
    - debug: msg='a\nb'
    - debug: 'msg="a\nb"'
    - debug: 'msg=a\nb'
    - debug: "msg='a\\\\nb'"
    - debug: 'msg="a\\nb"'
    - debug: 'msg=a\\nb'
    - debug: "msg='a\\tb'"
    - debug: 'msg=\u00e9\x41\U0001F600\101\a\b\f\v\r\e\q\/'
    - debug: 'msg=c:\temp\new\users'
    - debug: 'msg="{{ "a\nb" }}"'
    - debug: 'msg={{ "a\nb" }}'
    - debug: 'msg="{{ ''a\nb'' }}"'
    - debug: 'msg={{ "a\\nb" }}'
    - debug: 'msg="a\"b"'
    - debug: 'msg=a\"b'
    - debug: "msg='a\\'b'"
    - debug: 'msg="a\=b"'
    - debug: 'msg=a"b\n"c'
    - debug: 'msg="é\n"'
    - debug: 'msg="a\\\nb"'
    - debug: 'msg=\\'
    - debug: 'msg=a\=b'
    - debug: 'msg=a\\=b'
    - debug: 'msg=a=b'
    - debug: 'msg="\u00E9\xE9\X41"'
    - debug: 'msg="\1 \12 \1234 \08 \777"'
    - debug: 'msg="a\?b\*c"'
    - debug: 'msg=''"a\nb"'''
    - debug: 'msg="''a\nb''"'
    - debug: 'msg={{ "a" }}\n{{ "b\tc" }}'
    - debug: "msg=\"a\tb\nc\""
    - debug: 'msg="\u00e9 \x41 \U0001F600 \101 \0 \7 \a\b\f\v\r \e \q \/ \x4 \x4g \u12"'
    - debug: 'msg="\ud83d\ude00"'
    - debug: >
        msg="x\ny"
        verbosity=0
    - debug: "msg=\"a\n  b\n\n c\""
    - debug: 'msg=\"a\"'
    - debug: 'msg=\x22a\x22'
    - debug: 'msg=\x22a\nb\x22 verbosity=0'
    - debug: 'msg="a\x22"'
    - debug: 'msg="a\" b" verbosity=0'
    - debug: "msg='a\\' b' verbosity=0"
    - debug: 'msg={# a b #}x'
    - debug: 'msg=a\x20b'
    - debug: 'm\x73g=a'
    - debug: 'msg\x3da'
    - debug: 'msg="c:\new folder\table" verbosity=0'
    - debug: 'msg={{ "c:\new folder" }}'
    - debug: 'msg='
    - debug: 'msg="a b'' c"'
    - debug: 'msg="\\\"a"'
    - debug: 'msg={{ "it\''s" }} verbosity=0'
    - debug: "msg={{ \"it's\" }} verbosity=0"
    - debug: "msg=\"{{ 'a b' }}\\t{{ \"c d\" }}\""
    - debug: "msg=\"{{ 'a\\\\tb' }}\""
    - debug: "msg=\"{{ 'a-b' | regex_replace('(\\\\w)-(\\\\w)', '\\\\2\\\\1') }}\""
    - debug: "msg=\"{{ 'a-b' | regex_replace('(\\w)-(\\w)', '\\2\\1') }}\""
    - debug: "msg=a\\\n  verbosity=0"
    - debug: "msg=a \\\n  verbosity=0"
    - debug: 'msg="a\x5c"'
    - debug: 'msg="a\x5cn"'
    - debug: "msg='a\\x5c' verbosity=0"
    - set_fact: 'a="x\ny" b=c:\temp'
    - debug: { msg: "{{ [a, b] }}" }
    - copy: 'content="x\ty\n" dest={{ work }}/x'
    - copy: "content='x\\ty\\n' dest={{ work }}/y"

    # The free text of commands.
    - command: 'printf a\nb'
      register: r
    - debug: { var: r.cmd }
    - command: 'printf "a\nb"'
      register: r
    - debug: { var: r.cmd }
    - command: "printf 'a\\nb'"
      register: r
    - debug: { var: r.cmd }
    - command: "printf '%s' 'a\\nb'"
      register: r
    - debug: { var: r.cmd }
    - command: "printf '%s' 'a\\nb' chdir=/"
      register: r
    - debug: { var: r.cmd }
    - command: 'printf %s "a\tb" chdir="/\x74mp"'
      register: r
    - debug: { var: r.cmd }
    - command: 'printf %s chdir=\x2ftmp "a\tb"'
      register: r
    - debug: { var: r.cmd }
    - shell: 'printf %s "a\tb"'
      register: r
    - debug: { var: r.cmd }
    - shell: 'printf %s a\\tb'
      register: r
    - debug: { var: r.cmd }
    - shell: 'printf %s x=a\tb'
      register: r
    - debug: { var: r.cmd }
    - shell: 'printf %s "x=a\tb"'
      register: r
    - debug: { var: r.cmd }
    - shell: 'printf %s x="a\tb"'
      register: r
    - debug: { var: r.cmd }
    - shell: 'printf %s x=''a\tb'' y="q r"'
      register: r
    - debug: { var: r.cmd }
    - shell: 'printf %s x={{ "a\tb" }}'
      register: r
    - debug: { var: r.cmd }
    - shell: 'printf %s "x=a\x41"'
      register: r
    - debug: { var: r.cmd }
    - shell: 'X="a\nb" printf %s "c\nd"'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo a=b\=c'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo a\=b'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo a\=b chdir=/tmp'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo "a=\"b\""'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo a=\"b\"'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo x=\\'
      register: r
    - debug: { var: r.cmd }
    - shell: 'printf %s x=\u00e9'
      register: r
    - debug: { var: r.cmd }
    - shell: "echo a=1 \\\n b=2"
      register: r
    - debug: { var: r.cmd }
    - shell: "sed -e 's/a=\\(b\\)\\t/\\1\\n/' /dev/null; printf '%s' 'k=\\t'"
      register: r
    - debug: { var: r.cmd }
    - raw: 'printf %s x="a\tb"'
    - command: 'printf %s creates=\x2fnope x=a\nb'
      register: r
    - debug: { var: r.cmd }
    - shell: "awk 'BEGIN { x=\"a\\tb\"; print x }'"
      register: r
    - debug: { var: r.cmd }
    - shell: "awk -F= '{print $1\"\\t\"$2}' /dev/null"
      register: r
    - debug: { var: r.cmd }
    - shell: "echo x=a\\\\nb"
      register: r
    - debug: { var: r.cmd }
    - shell: "grep -E '^\\s*x=\\d+' /dev/null || true"
      register: r
    - debug: { var: r.cmd }
    - shell: "printf '%s=%s\\n' a b"
      register: r
    - debug: { var: r.cmd }
    - shell: "echo =a\\tb"
      register: r
    - debug: { var: r.cmd }
    - shell: "echo {{ 'x=a\\tb' }}"
      register: r
    - debug: { var: r.cmd }
    - shell: "printf %s 'a b\\tc=d\\te'"
      register: r
    - debug: { var: r.cmd }
    - shell: "printf %s --opt=a\\\\tb"
      register: r
    - debug: { var: r.cmd }
    - command: "printf %s --opt='a\\tb'"
      register: r
    - debug: { var: r.cmd }
    - command: "printf %s 'a\\=b=c\\td'"
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo it\''s'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo a\=b\tc'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo "a\=b\tc"'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo "=a\\tb"'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo a\x3db\tc'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo "a" chdir\=/tmp'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo \" a \"'
      register: r
    - debug: { var: r.cmd }
    - shell: "echo \"x\\\n  y\" a=1"
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo $(date +%s | sed "s/.*/n\=1/")'
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo {% raw %}a b{% endraw %} "it''s"'
      register: r
    - debug: { var: r.cmd }
    - shell: "cat <<'E'\nit is \"a\"\nE"
      register: r
    - debug: { var: r.cmd }
    - shell: 'echo {# a b #} c'
      register: r
    - debug: { var: r.cmd }
