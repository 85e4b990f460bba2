- name: reads variables, of several lines too
  fact: environment
  printed: "HOME=/root\nEMPTY=\nTEXT=one\ntwo=2 of text\nPATH=/usr/bin:/bin\n\n"
  facts:
    { ansible_env: { HOME: /root, EMPTY: "", TEXT: one, two: 2 of text, PATH: "/usr/bin:/bin" } }
- name: carries a line that is no variable on
  fact: environment
  printed: "TEXT=one\n  two\nA=b\n"
  facts: { ansible_env: { TEXT: "one\n  two", A: b } }
