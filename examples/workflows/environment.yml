# The four tools of docs/use/jobs.md.
name: workflows
channels:
  - conda-forge
dependencies:
  - python=3.12
  - dask-jobqueue
  # For Dask's dashboard.
  - bokeh
  - submitit
  - parsl
  # conda-forge has no Snakemake.
  - pip:
      - snakemake
      - snakemake-executor-plugin-slurm
