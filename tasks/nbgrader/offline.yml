# What `make image` packs for this service: docs/development/image.md.
- {title: nbgrader, environment: nbgrader, recipe: environment.json.j2}
