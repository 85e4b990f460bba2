# k3s has not been run by this project's tests. Its configuration file is written by
# tasks/kubernetes/controller/k3s.py, as it changes with the servers.
- name: Install the program that adds the routes of k3s
  copy: {src: routes, dest: /usr/local/sbin/cluster-os-k3s-routes, mode: '0755'}

- name: Install the unit of k3s
  template: {src: k3s.service.j2, dest: /etc/systemd/system/k3s.service, mode: '0644'}
  notify: Reload systemd
