# R, with its kernel for notebooks: cluster-os env add r r.yml --wait
name: r
channels:
  - conda-forge
dependencies:
  - r-base
  - r-irkernel
