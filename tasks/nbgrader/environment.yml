# The environment role.nbgrader. cluster_nbgrader extends the classes of exactly this nbgrader.
channels: [conda-forge]
dependencies:
  - python=3.14
  - bubblewrap
  - alembic
  - beautifulsoup4
  - bleach
  - ipykernel=7
  - nbclient=0.11
  - nbconvert-core=7
  - notebook=7
  - sqlalchemy=2
  - pip
  - pip:
      - latex2mathml==3.81.1
      - nbgrader==0.9.6
