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
- name: refuses to remove others when told so
  params: { name: jq, fail_on_autoremove: true }
  state: { candidates: { jq: "1.7" } }
  expect: { status: changed, script: [--no-remove] }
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
  expect:
    {
      status: failed,
      message: "No package matching 'nowhere' is available",
      result:
        {
          hint: "its lists may be missing or old: add update_cache: true; or check the name",
        },
    }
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
- name: installs a version
  params: { name: jq=1.6 }
  state: { packages: { jq: "1.7" }, candidates: { jq: "1.7" } }
  expect: { status: changed, script: [install -- jq=1.6], after: { packages: { jq: "1.6" } } }
- name: leaves a version that fits a pattern
  params: { name: jq=1.7* }
  state: { packages: { jq: 1.7.1-3 }, candidates: { jq: 1.7.1-3 } }
  expect: { status: ok }
- name: leaves a version that fits a pattern with a set
  params: { name: "jq=1.[67].?-*" }
  state: { packages: { jq: 1.7.1-3 }, candidates: { jq: 1.7.1-3 } }
  expect: { status: ok }
- name: fetches the lists when they are old
  params: { update_cache: true, cache_valid_time: 3600 }
  state: { asks: [{ match: update-success-stamp, stdout: "7200\n" }] }
  expect: { status: changed, changes: [fetch the lists of packages], again: changed }
- name: leaves lists that are new enough
  params: { update_cache: true, cache_valid_time: 3600 }
  state: { asks: [{ match: update-success-stamp, stdout: "60\n" }] }
  expect: { status: ok, result: { cache_updated: false } }
- name: fetches the lists without calling it a change where packages are as wanted
  params: { name: jq, update_cache: true }
  state: { packages: { jq: "1.7" } }
  expect: { status: ok, changes: [fetch the lists of packages], result: { cache_updated: true } }
- name: asks apt about a package that new lists may have
  params: { name: new, update_cache: true }
  expect: { status: changed, changes: [fetch the lists of packages, install new] }
- name: purges
  params: { name: jq, state: absent, purge: true, autoremove: true }
  state: { packages: { jq: "1.7" } }
  expect: { status: changed, script: ["--purge --auto-remove remove -- jq"] }
- name: upgrades everything that apt would
  params: { upgrade: dist }
  state:
    { asks: [{ match: apt-get -s -q dist-upgrade, stdout: "Inst jq [1.6] (1.7 x [amd64])\n" }] }
  expect: { status: changed, changes: [apt-get dist-upgrade], again: changed }
- name: finds nothing to upgrade
  params: { upgrade: true }
  state: { asks: [{ match: apt-get -s -q upgrade, stdout: "0 upgraded\n" }] }
  expect: { status: ok }
- name: removes what nothing needs
  params: { autoremove: true }
  state:
    {
      asks: [{ match: apt-get -s -q autoremove, stdout: "Remv libx [1]\n" }],
      packages: { libx: "1" },
    }
  expect:
    {
      status: changed,
      changes: [apt-get autoremove],
      again: changed,
      after: { packages: { libx: null } },
    }
- name: installs a file that is no installed version
  params: { deb: /srv/a.deb }
  state:
    {
      asks: [{ match: dpkg-deb -f, stdout: "Package: a\nVersion: 2\n" }],
      packages: { a: "1" },
      files: { /srv/a.deb: { content: x } },
    }
  expect: { status: changed, after: { packages: { a: "2" } } }
- name: leaves a file whose version is installed
  params: { deb: /srv/a.deb }
  state:
    {
      asks: [{ match: dpkg-deb -f, stdout: "Package: a\nVersion: 2\n" }],
      packages: { a: "2" },
      files: { /srv/a.deb: { content: x } },
    }
  expect: { status: ok }
- name: gives its options to apt-get
  params: { name: jq, install_recommends: false, default_release: sid, allow_downgrade: true }
  state: { candidates: { jq: "1" } }
  expect:
    {
      status: changed,
      script:
        [
          "APT::Install-Recommends=no",
          "-t sid",
          --allow-downgrades,
          "Dpkg::Options::=--force-confold",
        ],
    }
- name: does not install what is only to be upgraded
  params: { name: jq, only_upgrade: true, state: latest }
  expect: { status: ok }
- name: knows a package of another architecture
  params: { name: "libc6:i386", state: present }
  state: { candidates: { "libc6:i386": "2" } }
  expect: { status: changed }
- name: sees a package that the same run installs
  params: { name: jq }
  state: { candidates: { jq: "1" } }
  given: [{ apt: { name: jq } }]
  expect: { status: ok }
- name: takes pkg and package for name
  params: { pkg: jq }
  state: { packages: { jq: "1" } }
  expect: { status: ok }
- name: removes the installed packages that a pattern matches
  params: { name: "libjq*", state: absent }
  state: { packages: { jq: "1.7", libjq1: "1.7", libjq-dev: "1.7" } }
  expect: { status: changed, changes: [remove libjq1 libjq-dev] }
- name: refuses a minimum version
  params: { name: "jq>=1.6", state: absent }
  state: { packages: { jq: "1.7" } }
  expect: { status: failed, message: "/a minimum version is not supported/" }
- name: upgrades everything for the latest of *
  params: { name: "*", state: latest }
  state: { asks: [{ match: "-s -q upgrade", stdout: "Inst jq [1.6] (1.7 Debian)\n" }] }
  expect: { status: changed, changes: [apt-get upgrade], again: changed }
- name: leaves an exact version although a later one exists
  params: { name: jq=1.6, state: latest }
  state: { packages: { jq: "1.6" }, candidates: { jq: "1.7" } }
  expect: { status: ok }
- name: looks for the latest version in the default release
  params: { name: jq, state: latest, default_release: backports }
  state:
    packages: { jq: "1.7" }
    candidates: { jq: "1.7" }
    asks: [{ match: "policy -t backports", stdout: "jq:\n  Candidate: 1.8\n" }]
  expect: { status: changed, after: { packages: { jq: "1.8" } } }
- name: upgrades after fetching the lists, although the old lists have nothing new
  params: { upgrade: dist, update_cache: true }
  state: { asks: [{ match: "-s -q dist-upgrade", stdout: "" }] }
  expect: { status: ok, changes: [fetch the lists of packages, apt-get dist-upgrade] }
- name: asks for the latest version after fetching the lists, and reports no change without one
  params: { name: jq, state: latest, update_cache: true }
  state: { packages: { jq: "1.7" }, candidates: { jq: "1.7" } }
  expect: { status: ok, changes: [fetch the lists of packages, install jq] }
