- name: installs what is missing
  params: { name: "mpi4py>=4,<5" }
  state: { asks: [{ match: "pip3 list --format=freeze", stdout: "wheel==0.45\n" }] }
  expect: { status: changed, changes: ["pip present mpi4py>=4,<5"], script: ["pip3 install 'mpi4py>=4,<5'"] }
- name: leaves what fits, whatever signs its name has
  params: { name: ["My.Pkg>=1.2,<2", "other~=1.4", "third==1.*"] }
  state: { asks: [{ match: "pip3 list", stdout: "my-pkg==1.10\nother==1.9.1\nthird==1.2.3\n" }] }
  expect: { status: ok }
- name: installs a version that is not there
  params: { name: a, version: "2.0" }
  state: { asks: [{ match: "pip3 list", stdout: "a==1.0\n" }] }
  expect: { status: changed, script: ["pip3 install a==2.0"] }
- name: knows that a release candidate is older than its release
  params: { name: "a>=2.0" }
  state: { asks: [{ match: "pip3 list", stdout: "a==2.0rc1\n" }] }
  expect: { status: changed }
- name: makes an environment first
  params: { name: a, virtualenv: /opt/v, virtualenv_command: python3 -m venv, virtualenv_site_packages: true }
  expect:
    status: changed
    changes: [make the environment /opt/v, pip present a]
    script: ["python3 -m venv --system-site-packages /opt/v", "/opt/v/bin/pip install a"]
- name: makes an environment alone
  params: { virtualenv: /opt/v, virtualenv_python: python3.11, umask: "0022", chdir: /srv }
  expect: { status: changed, script: ["virtualenv -ppython3.11 /opt/v", "umask 0022", "cd -- /srv"] }
- name: reads a file of requirements
  params: { requirements: /srv/r.txt }
  state: { files: { /srv/r.txt: { content: "# top\na==1.0  # why\nb>=2\n" } }, asks: [{ match: "pip3 list", stdout: "a==1.0\nb==2.1\n" }] }
  expect: { status: ok }
- name: installs a file of requirements
  params: { requirements: /srv/r.txt, extra_args: "--no-index --find-links '/srv/a b'" }
  state: { files: { /srv/r.txt: { content: "a==2.0\n" } }, asks: [{ match: "pip3 list", stdout: "a==1.0\n" }] }
  expect: { status: unknown, message: "only pip knows what --no-index --find-links '/srv/a b' does" }
- name: cannot know the latest version
  params: { name: a, state: latest }
  state: { asks: [{ match: "pip3 list", stdout: "a==1.0\n" }] }
  expect: { status: unknown, message: only pip knows what is the latest version }
- name: removes what is there
  params: { name: [a, b], state: absent }
  state: { asks: [{ match: "pip3 list", stdout: "a==1.0\n" }] }
  expect: { status: changed, script: ["pip3 uninstall -y a b"] }
- name: removes nothing that is not there
  params: { name: a, state: absent, executable: /opt/bin/pip }
  state: { asks: [{ match: "/opt/bin/pip list", stdout: "" }] }
  expect: { status: ok }
- name: tells no change when pip did nothing
  params: { name: a, state: forcereinstall, editable: true }
  state: { asks: [{ match: "pip3 list", stdout: "a==1.0\n" }] }
  answers: [{ stdout: "Requirement already satisfied\n" }]
  expect: { status: ok, script: ["pip3 install -U --force-reinstall -e a"] }
- name: says when there is no pip
  params: { name: a }
  state: { programs: [] }
  expect: { status: failed, message: "/the host has no pip/" }
- name: does not know what a planned package brings
  params: { name: a }
  given: [{ apt: { name: python3-pip } }]
  state: { programs: [apt-get], candidates: { python3-pip: "25" } }
  expect: { status: unknown, message: "/may come with the package python3-pip/" }
- name: refuses two sources
  params: { name: a, requirements: b }
  expect: { status: failed, message: name and requirements exclude each other }
