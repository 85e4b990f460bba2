- name: takes the number of a group that it is in
  params: { name: ada, create_home: false, groups: [44] }
  state: &ada
    users: { ada: { gid: 1001, groups: [ada, video] } }
    groups: { ada: { gid: 1001 }, video: { gid: 44 }, "44": { name: video, gid: 44 } }
  expect: { status: ok }
- name: becomes a member of its primary group when groups names it
  params: { name: ada, create_home: false, groups: [ada], append: true }
  state: *ada
  expect: { status: changed, script: [usermod -G ada -a -- ada] }
- name: has no extra group when its primary group is missing
  params: { name: ada, create_home: false, groups: [] }
  state: { users: { ada: { gid: 1001, groups: ["1001"] } } }
  expect: { status: ok }
- name: warns of append without groups
  params: { name: ada, create_home: false, append: true }
  state: *ada
  expect: { status: ok, result: { warnings: [/no 'groups'/] } }
- name: predicts that a uid in use is refused
  params: { name: bob, uid: 1500 }
  given: [{ user: { name: ada, uid: 1500 } }]
  expect: { status: failed, message: the account ada has the uid 1500 already }
- name: refuses umask with local
  params: { name: ada, umask: "077", local: true }
  expect: { status: failed, message: "'umask' can not be used with 'local'" }
- name: predicts that its own group goes with an account
  params: { name: ada, state: absent }
  state: *ada
  expect: { status: changed, after: { groups: { ada: null } } }
- name: predicts that its own group stays when it has another member
  params: { name: ada, state: absent }
  state: { users: { ada: {} }, groups: { ada: { members: [bob] } } }
  expect: { status: changed, after: { groups: { ada: { gid: 1000 } } } }
