# What `make image` packs for this service: docs/development/image.md.
- {title: Traefik and Helm, environment: apps, recipe: environment.json.j2}
