# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      kubernetes_distribution:
        description: Choose before the cluster is founded. `upstream` needs the role `environments`.
        type: str
        default: upstream
        choices: [upstream, k3s]
      kubernetes_replace_after:
        description: How long a server may be down before a worker replaces it.
        type: float
        default: 600
        context: {unit: seconds, min: 10}
      kubernetes_worker_access:
        description: What root's kubectl may do on a worker.
        type: str
        default: view
        choices: [view, admin]
      kubernetes_k3s_version:
        description: The release of k3s. Servers restart one at a time.
        type: str
        context: {pattern: '.*', takes: one line of text, default_text: that of the package}
      kubernetes_k3s_url:
        description: A mirror of the release folders.
        type: str
        context: {pattern: '.*', takes: one line of text, default_text: 'k3s''s own releases'}
      kubernetes_k3s_sha256:
        description: Hashes by file name, in place of the release's list.
        type: dict
