# PyTorch from Open-CE's own channel, which has x86-64 packages and none for arm64.
# UNTESTED: the tests never contact this channel. Check that it still has this release.
#   cluster-os env add open-ce open-ce.yml --wait
name: open-ce
channels:
  - https://ftp.osuosl.org/pub/open-ce/1.11.0
  # Open-CE is built against Anaconda's packages. `env add` takes conda-forge in their place,
  # unless you name another channel: --channel defaults=URL
  - defaults
dependencies:
  - python=3.11
  - pytorch-cpu
