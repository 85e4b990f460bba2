# What `make image` packs for this service: docs/development/image.md.
- {title: the environment science, shared: science, marker: environment-science}
