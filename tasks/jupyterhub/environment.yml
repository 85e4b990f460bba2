# The hub and the notebook servers. jupyter-linux-64.lock is its lock, without the channel's host:
# add this file with `cluster-os env add`, and take `cluster-os env show --lock`.
channels: [conda-forge]
dependencies:
  - python=3.14
  - configurable-http-proxy=5.2.0
  - jupyterlab
  - ipykernel
  - jupyter-resource-usage
  - jupyter-server-proxy
  - jupyterlab-git
  - nbgitpuller
  - papermill
  # JupyterHub's requirements beyond JupyterLab's: the lock's pip lines are installed without theirs.
  - aiodns
  - aiohttp
  - alembic
  - certipy
  - oauthlib
  - pamela
  - pycurl
  - pydantic>=2
  - pyjwt
  - sqlalchemy
  - pip
  - pip:
      - jupyterhub==6.3.0
      - jupyterhub-kubespawner==7.2.1
      - batchspawner==1.3.0
      - wrapspawner==1.0.1
      - oauthenticator==17.6.0
