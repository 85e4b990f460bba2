# The programs of the role tools that the distributions lack.
channels: [conda-forge]
dependencies:
  - python=3.14
  - conda=26.7
  - micromamba=2.9
  - apptainer=1.4.5
