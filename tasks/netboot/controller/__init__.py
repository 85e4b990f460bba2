"""The controller of the role netboot."""
