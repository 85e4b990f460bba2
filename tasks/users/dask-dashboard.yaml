# Written by the role users of Cluster-OS.
distributed:
  scheduler: {preload: [/etc/dask/cluster_os_dashboard.py]}
  worker: {preload: [/etc/dask/cluster_os_dashboard.py]}
