# cluster-os env add ray environment.yml --wait
name: ray
channels:
  - conda-forge
dependencies:
  - python=3.12
  - ray-default
