# What `make image` packs for this service: docs/development/image.md.
- {title: conda and Apptainer, environment: tools, recipe: environment.json.j2}
