# PyTorch for CPUs: cluster-os env add pytorch pytorch.yml --wait
name: pytorch
channels:
  - conda-forge
dependencies:
  - python=3.12
  # The build with OpenBLAS, which is smaller than the one with MKL.
  - pytorch=*=cpu_generic*
  - numpy
  - ipykernel
  # For examples/language-model.
  - transformers
