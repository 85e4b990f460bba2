"""The library of Cluster-OS services: docs/cluster/controllers.md."""
