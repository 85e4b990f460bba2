# A new cluster's environment. linux-64.lock is its lock, without the channel's host: add this
# file with `cluster-os env add --cpu-level 1`, and take `cluster-os env show --lock`.
channels: [conda-forge]
dependencies:
  - python=3.14
  - numpy
  - scipy
  - pandas
  # Without Qt, which only desktop windows need.
  - matplotlib-base
  - scikit-learn
  - mpi4py
  - openmpi
  - ipykernel
  - pip
