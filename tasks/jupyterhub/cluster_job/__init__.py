"""The files of a user's jobs: their output, and the runs of "Run as a job". It runs as that user."""
