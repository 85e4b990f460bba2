- name: Remove the units by which earlier releases deployed the hub
  shell:
    cmd: |
      set -- cluster-os-jupyterhub.timer cluster-os-jupyterhub.service cluster-os-jupyterhub.path
      systemctl disable --now "$@" && rm "$@" && systemctl daemon-reload
    chdir: /etc/systemd/system
    removes: /etc/systemd/system/cluster-os-jupyterhub.path
