# What `make image` packs for this service: docs/development/image.md.
- {title: upstream Kubernetes, environment: kubernetes, recipe: upstream/programs.json.j2, distribution: upstream}
- {title: k3s, program: k3s/pack, distribution: k3s}
