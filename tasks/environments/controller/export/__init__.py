"""Has uv, pixi, conda or pip export a project or an installed environment, for `cluster-os env`.

The result is an environment.yml or an explicit lock, which commands/project.ts reads.
"""
