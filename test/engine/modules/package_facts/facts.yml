- name: tells packages, with those that the run has planned
  params: {}
  given: [{ apt: { name: jq } }]
  state:
    packages: { bash: "5.2" }
    candidates: { jq: "1.7" }
    asks:
      - { match: "^LC_ALL=C dpkg-query", stdout: "bash\t5.2\tamd64\tshells\tii \nold\t1\tall\tx\trc \n" }
      - { match: "^LC_ALL=C apt-cache policy 2", stdout: " 500 http://e.org/debian trixie/main amd64 Packages\n     release v=13,o=Debian,a=stable\n==\nbash:\n  Installed: 5.2\n  Version table:\n *** 5.2 500\n        500 http://e.org/debian trixie/main amd64 Packages\n        100 /var/lib/dpkg/status\n" }
  expect:
    status: ok
    facts: { packages: { bash: [{ name: bash, version: "5.2", arch: amd64, category: shells, origin: Debian, source: apt }], jq: [{ version: "1.7" }] } }
- name: reads rpm where that is what the host has
  params: { manager: rpm }
  state: { asks: [{ match: "^LC_ALL=C rpm -qa", stdout: "bash\t5.2\t1.fc40\t(none)\tx86_64\nvim\t9\t2\t2\tnoarch\n" }] }
  expect: { status: ok, facts: { packages: { bash: [{ release: 1.fc40, epoch: null, arch: x86_64, source: rpm }], vim: [{ epoch: 2 }] } } }
- name: refuses another manager by name
  params: { manager: pacman }
  expect: { status: failed, message: the manager pacman is not supported; use apt or rpm }
- name: says when no manager is there
  params: {}
  state: { programs: [] }
  expect: { status: failed, message: memory has none of apt and rpm }
