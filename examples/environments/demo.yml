# A small environment for MPI jobs and notebooks: cluster-os env add demo demo.yml --wait
name: demo
channels:
  - conda-forge
dependencies:
  - python=3.12
  - numpy
  - mpi4py
  - openmpi
  - ipykernel
