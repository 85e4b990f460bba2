# The programs of the role apps.
channels: [conda-forge]
dependencies:
  - traefik=3.7
  - kubernetes-helm=4
