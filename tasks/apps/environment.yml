# The programs of the role apps. zeroconf answers for the cluster's name.
channels: [conda-forge]
dependencies:
  - traefik=3.7
  - kubernetes-helm=4
  - python=3.15
  - zeroconf
