"""The role `environments`: builds conda environments into images, and mounts them on nodes."""
