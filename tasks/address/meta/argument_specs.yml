# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      address_ssh:
        description: Offers SSH under the cluster's name, on each node whose own sshd runs. It opens port 222.
        type: bool
        default: true
