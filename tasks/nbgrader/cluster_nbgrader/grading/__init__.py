"""From the work that was handed in to its scores."""
