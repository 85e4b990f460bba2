- name: installs what is missing
  params: { name: jq }
  state: { candidates: { jq: "1.7" } }
  expect:
    {
      status: changed,
      changes: [install jq],
      script: [install -- jq],
      after: { packages: { jq: "1.7" } },
    }
- name: leaves what is installed
  params: { name: jq }
  state: { packages: { jq: "1.7" } }
  expect: { status: ok, changes: [] }
- name: installs only the missing ones of a list
  params: { name: [jq, chrony, git] }
  state: { packages: { jq: "1.7" }, candidates: { chrony: "4", git: "2" } }
  expect: { status: changed, changes: [install chrony git] }
- name: takes a list in one text
  params: { name: "jq,git" }
  state: { packages: { jq: "1" }, candidates: { git: "2" } }
  expect: { status: changed, changes: [install git] }
- name: fails for a package that no archive has
  params: { name: nowhere }
  expect: { status: failed, message: "No package matching 'nowhere' is available" }
- name: removes what is installed
  params: { name: [jq, none], state: absent }
  state: { packages: { jq: "1.7" } }
  expect: { status: changed, script: [remove -- jq], after: { packages: { jq: null } } }
- name: finds nothing to remove
  params: { name: jq, state: absent }
  expect: { status: ok }
- name: upgrades to the latest version
  params: { name: jq, state: latest }
  state: { packages: { jq: "1.6" }, candidates: { jq: "1.7" } }
  expect: { status: changed, after: { packages: { jq: "1.7" } } }
- name: leaves the latest version
  params: { name: jq, state: latest }
  state: { packages: { jq: "1.7" }, candidates: { jq: "1.7" } }
  expect: { status: ok }
- name: takes a virtual package for apt to judge
  params: { name: mail-transport-agent }
  state: { asks: [{ match: showpkg, stdout: "Reverse Provides: \npostfix 3 (= )\n" }] }
  expect: { status: changed, changes: [install mail-transport-agent] }
- name: calls dnf where there is no apt-get
  params: { name: jq }
  state: { asks: [{ match: command -v apt-get, rc: 1 }, { match: rpm -q, stdout: "y jq\n" }] }
  expect: { status: ok, result: { msg: Nothing to do } }
- name: refuses a host without apt-get
  params: { name: jq }
  state: { asks: [{ match: command -v, rc: 1 }] }
  expect: { status: failed, message: "memory has neither apt-get, dnf nor yum" }
- name: hands apt what apt has
  params: { name: jq, install_recommends: false }
  state: { candidates: { jq: "1.7" } }
  expect: { status: changed, script: ["APT::Install-Recommends=no"] }
- name: refuses what the package manager of the host does not have
  params: { name: jq, enablerepo: epel }
  expect: { status: failed, message: apt has no argument enablerepo }
