# mpi4py with MPICH: cluster-os env add mpich mpich.yml --wait
name: mpich
channels:
  - conda-forge
dependencies:
  - python=3.12
  - mpi4py
  - mpich
