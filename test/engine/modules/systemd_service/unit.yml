- name: is another name of systemd
  params: { name: chrony, state: started }
  state: { units: { chrony: { active: inactive } } }
  expect: { status: changed, script: [systemctl start -- chrony] }
