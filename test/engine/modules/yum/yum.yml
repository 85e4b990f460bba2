- name: is dnf where that is there
  params: { name: chrony, state: installed }
  state: { asks: [{ match: "rpm -q", stdout: "y chrony\n" }] }
  expect: { status: ok }
- name: calls yum where there is no dnf
  params: { name: chrony, download_only: true, download_dir: /srv }
  state: { programs: [yum], asks: [{ match: "rpm -q", stdout: "n chrony\n" }, { match: "yum.*--assumeno", rc: 1, stdout: "Is this ok [y/d/N]: N\n" }] }
  expect: { status: changed, script: [/usr/bin/yum --downloaddir=/srv --downloadonly -y install chrony], again: changed }
