# The programs of the distribution upstream.
channels: [conda-forge]
dependencies:
  - kubernetes-server=1.34.3
  - kubernetes-client=1.34.3
  - coredns=1.8.4
