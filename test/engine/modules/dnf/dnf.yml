- name: installs what rpm does not know
  params: { name: [chrony, jq], enablerepo: epel, disable_gpg_check: true }
  state:
    asks:
      - { match: "rpm -q", stdout: "y chrony\nn jq\n" }
      - { match: "--assumeno install jq", rc: 1, stdout: "Dependencies resolved.\nInstalling:\n jq      x86_64   1.7-2.el9   appstream   180 k\nInstalling dependencies:\n oniguruma   x86_64   6.9-1.el9   appstream   200 k\n\nOperation aborted.\n" }
  expect:
    status: changed
    changes: [dnf install jq]
    script: ["dnf --enablerepo=epel --nogpgcheck -y install jq"]
    result: { results: ["Installed: jq-1.7-2.el9.x86_64", "Installed: oniguruma-6.9-1.el9.x86_64"], rc: 0 }
    after: { packages: { jq: 1.7-2.el9 } }
- name: leaves what is there
  params: { name: chrony }
  state: { asks: [{ match: "rpm -q", stdout: "y chrony\n" }] }
  expect: { status: ok, result: { msg: Nothing to do, results: [], rc: 0 } }
- name: removes what is there
  params: { name: chrony, state: absent }
  state:
    asks:
      - { match: "rpm -q", stdout: "y chrony\n" }
      - { match: "--assumeno remove chrony", rc: 1, stdout: "Removing:\n chrony   x86_64   4.5-1.el9   @baseos   600 k\nOperation aborted.\n" }
  expect: { status: changed, result: { results: ["Removed: chrony-4.5-1.el9.x86_64"] }, script: [dnf -y remove chrony] }
- name: asks dnf for what is latest
  params: { name: "*", state: latest, security: true, exclude: kernel* }
  state: { asks: [{ match: "--assumeno upgrade --security", stdout: "Dependencies resolved.\nNothing to do.\n" }] }
  expect: { status: ok }
- name: asks dnf about groups
  params: { name: "@development" }
  state: { asks: [{ match: "--assumeno install @development", rc: 1, stdout: "Installing group/module packages:\n gcc   x86_64   11-1   a   9 M\nOperation aborted.\n" }] }
  expect: { status: changed }
- name: says what dnf said
  params: { name: nothing }
  state: { asks: [{ match: "rpm -q", stdout: "n nothing\n" }, { match: --assumeno, rc: 1, stderr: "Error: Unable to find a match: nothing\n" }] }
  expect: { status: failed, message: "dnf cannot do this: Error: Unable to find a match: nothing" }
- name: fetches the lists alone
  params: { update_cache: true }
  expect: { status: ok, changes: [fetch the lists of packages], result: { msg: Cache updated } }
- name: lists what is installed
  params: { list: installed }
  state: { asks: [{ match: "repoquery --installed", stdout: "bash|0|5.2|1.el9|x86_64|@System\n" }] }
  expect: { status: ok, result: { results: [{ name: bash, nevra: "0:bash-5.2-1.el9.x86_64", yumstate: installed }] } }
- name: needs dnf
  params: { name: a }
  state: { programs: [] }
  expect: { status: failed, message: memory has neither dnf nor yum }
- name: takes best as the opposite of nobest
  params: { name: jq, best: false }
  state:
    asks:
      - { match: "rpm -q", stdout: "n jq\n" }
      - { match: "--assumeno install jq", rc: 1, stdout: "Installing:\n jq      x86_64   1.7-2.el9   appstream   180 k\n\nOperation aborted.\n" }
  expect: { status: changed, script: ["dnf --nobest -y install jq"] }
