# cluster-os env add ray environment.yml --wait
name: ray
channels:
  - conda-forge
dependencies:
  - python=3.11
  # In 2.52, `ray symmetric-run` never finds its head node.
  - ray-default>=2.54
