- name: makes a group
  params: { name: slurm }
  expect:
    {
      status: changed,
      script: [groupadd -- slurm],
      result: { name: slurm, state: present, system: false },
      after: { groups: { slurm: { name: slurm, gid: "<unknown" } } },
    }
- name: makes a group with a number among those of the system
  params: { name: slurm, gid: 64030, system: true, non_unique: true }
  expect:
    {
      status: changed,
      script: [groupadd -g 64030 -o -r -- slurm],
      after: { groups: { slurm: { gid: 64030 } } },
    }
- name: leaves a group that is there
  params: { name: slurm }
  state: { groups: { slurm: { gid: 64030 } } }
  expect: { status: ok, result: { gid: 64030 } }
- name: changes the number
  params: { name: slurm, gid: 5 }
  state: { groups: { slurm: { gid: 64030 } } }
  expect: { status: changed, script: [groupmod -g 5 -- slurm] }
- name: takes a number written as a text
  params: { name: slurm, gid: "64030" }
  state: { groups: { slurm: { gid: 64030 } } }
  expect: { status: ok }
- name: removes a group
  params: { name: slurm, state: absent }
  state: { groups: { slurm: {} }, asks: [{ match: getent passwd }] }
  expect:
    {
      status: changed,
      script: [groupdel -- slurm],
      result: { name: slurm, state: absent },
      after: { groups: { slurm: null } },
    }
- name: finds no group to remove
  params: { name: slurm, state: absent }
  expect: { status: ok }
- name: cannot tell the number of a group that the same run makes
  params: { name: slurm, gid: 7 }
  given: [{ group: { name: slurm } }]
  expect: { status: unknown }
- name: refuses a number that is none
  params: { name: slurm, gid: many }
  expect: { status: refused, message: gid of group cannot be "many" }
- name: predicts that the primary group of an account is not removed
  params: { name: slurm, state: absent }
  state: { groups: { slurm: {} }, users: { ada: {} }, asks: [{ match: getent passwd, stdout: "ada\n" }] }
  expect: { status: failed, message: slurm is the primary group of ada }
- name: removes the primary group of an account that the same run removes
  params: { name: slurm, state: absent }
  state: { groups: { slurm: {} }, users: { ada: {} }, asks: [{ match: getent passwd, stdout: "ada\n" }] }
  given: [{ user: { name: ada, state: absent } }]
  expect: { status: changed }
- name: predicts that a gid in use is refused
  params: { name: slurm, gid: 700 }
  given: [{ group: { name: munge, gid: 700 } }]
  expect: { status: failed, message: the group munge has the gid 700 already }
- name: refuses non_unique without a gid
  params: { name: slurm, non_unique: true }
  expect: { status: failed, message: non_unique needs a gid }
- name: refuses gid_min with local
  params: { name: slurm, gid_min: 700, local: true }
  expect: { status: failed, message: /can not be used with 'local'/ }
