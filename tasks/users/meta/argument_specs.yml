# The role's settings: docs/extend/roles.md#declaring-settings. Run `make docs` after a change.
argument_specs:
  main:
    options:
      users_start_sshd:
        description: Starts the machine's own sshd once a user has an SSH key or an invitation.
        type: bool
        default: true
      users_ssh_password_groups:
        description: Members of these groups may log in by SSH with their password, also where sshd otherwise takes only keys.
        type: list
        elements: str
        default: []
      users_ssh_between_nodes:
        description: Users log in from node to node without a key or password.
        type: bool
        default: true
      users_login_memory:
        description: The memory of all of a user's logins on one node, and separately their swap.
        type: str
        context:
          pattern: 'unlimited|[1-9][0-9]?%|[1-9][0-9]{2,6}M|[1-9][0-9]{0,4}G'
          suffixes: [M, G]
          takes: 'a share such as 50%, a size such as 8G (at least 100M), or unlimited'
          default_text: '`50%` with `user_limits`, else `unlimited`'
      users_login_processes:
        description: The processes and threads of all of a user's logins on one node.
        type: int
        context: {min: 10, max: 999999, also: [unlimited], default_text: '4096 with `user_limits`, else `unlimited`'}
