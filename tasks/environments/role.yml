name: environments
version: 1.0.0
receipts: true
selftest: {rows: [environments], timeout: 60m}
remove: remove.yml
controller: cluster-os-env
controller_unit: cluster-os-environments.service
follows: [environments]
hooks: {backup: hooks/backup}

commands:
  env:
    about: "Conda environments on every node: add, list, show, export, share, unshare, remove, rollback, build"
    bundled: operator
    waits: true
    usage: "[action] [name] [file]"
    actions:
      add NAME FILE: add a version from an environment.yml, a lock, a uv or pixi project, a venv, a conda environment or a packed file; science is built in, and needs no FILE
      list: list the environments and their versions
      show NAME: its state on each node
      export NAME: print an environment.yml that conda builds anywhere; NAME/VERSION names an earlier version
      share NAME [GROUP]: let a group read one of yours; root names a user's as USER/NAME
      unshare NAME: make it private again
      rollback NAME: return to the previous version
      remove NAME: remove it from the nodes; the operator names a user's as USER/NAME
      build NAME FILE: build a packed file on this machine
    options:
      --channel <old=new>: "add, build: replace a channel; may be repeated"
      --cuda <version>: "add, build: the CUDA version, or 0 for none (add: that of the nodes' drivers)"
      --cpu-level <level>: "add, build: the x86-64 level that it needs, 1 to 4 (add: the nodes' lowest; build: 2)"
      --extra <name>: "add, build: include an extra of a pyproject.toml; may be repeated"
      --dependency-group <name>: "add, build: include a dependency group of a pyproject.toml; may be repeated"
      --environment <name>: "add, build: the environment of a pixi project (default)"
      --rebuild: "add: solve again even if the file is unchanged"
      --lock: "show: print the lock of the version in use, or of NAME/VERSION"
      --out <file>: "build: the file to write (NAME-VERSION.env)"
      --id <version>: "build: the version, to match the build for another architecture"
      --public: "share: with everybody, in place of a group"
      --json: "list, show: print JSON"
    examples: [add physics environment.yml --wait, show physics]
  data:
    about: "Data sets on each node's own disk: add, list, show, share, unshare, remove, rollback, build"
    bundled: operator
    waits: true
    usage: "[action] [name] [folder]"
    actions:
      add NAME FOLDER: add a version from a folder or a packed file; every user can read the operator's
      list: list the data sets and their versions
      show NAME: its path, and its state on each node
      share NAME [GROUP]: let a group read one of yours; root names a user's as USER/NAME
      unshare NAME: make it private again
      rollback NAME: return to the previous version
      remove NAME: remove it from the nodes; the operator names a user's as USER/NAME
      build NAME FOLDER: pack a folder into a file on this machine
    options:
      --group <name>: "add: the group of nodes that get it (that of the last version, or all)"
      --out <file>: "build: the file to write (NAME.data)"
      --public: "share: with everybody, in place of a group"
      --json: "list, show: print JSON"
    examples: [add digits ./digits --wait, show digits]

built_in:
  order: 5
  provides:
    upgrade_notes: {command: env}
    belongings: {command: env}
    first_environment: {command: env, name: science}
