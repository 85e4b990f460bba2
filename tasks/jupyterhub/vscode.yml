# VS Code for the notebooks. It needs an older Node.js than the hub's proxy, so it has its own environment.
channels: [conda-forge]
dependencies:
  - code-server=4.114.0
