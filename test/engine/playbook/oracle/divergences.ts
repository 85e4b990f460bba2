// Playbooks whose meaning here is not ansible-core's, with the reason; it stands at length in
// docs/reference/playbooks/ansible-differences.md.

export const divergences: ReadonlyMap<string, string> = new Map([
  ['include_missing', 'an include of a file that is missing is a failure like any other'],
])
