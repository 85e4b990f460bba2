# What `make image` packs for this service: docs/development/image.md.
- {title: JupyterHub, environment: jupyter, recipe: environment.json.j2}
- {title: VS Code, environment: vscode, recipe: vscode.json.j2}
