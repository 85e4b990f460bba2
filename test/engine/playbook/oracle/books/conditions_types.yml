# args: -f 5
# args: --diff
- hosts: h1
  gather_facts: false
  vars: { t: true, f: false, s: "yes", z: 0, e: "", l: [], n: null, expr: "1 == 1" }
  tasks:
    - debug: { msg: t }
      when: t
    - debug: { msg: f }
      when: f
    - debug: { msg: s }
      when: s | bool
    - debug: { msg: z }
      when: z
    - debug: { msg: l }
      when: l | length > 0
    - debug: { msg: n }
      when: n is none
    - debug: { msg: and }
      when: [t, "not f", "s == 'yes'"]
    - debug: { msg: in }
      when: "'a' in ['a'] and 'b' not in 'abc'"
    - debug: { msg: neither }
      when: t and not (f or z == 0)
    - debug: { msg: match }
      when: s is match('y.*') and s is not search('no')
    - debug: { msg: version }
      when: "'1.10' is version('1.9', '>') and '2.0' is version('2', '>=', strict=false)"
