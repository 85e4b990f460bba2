"""The library of Cluster-OS services: docs/extend/services.md."""
