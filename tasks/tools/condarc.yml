# Written by the role tools of Cluster-OS. A user's ~/.condarc comes first.
channels: [conda-forge]
# The first that can be written is used. Only the cluster's users have the local one.
pkgs_dirs:
  - /var/cache/cluster-os-users/${USER}/conda
  - ~/.conda/pkgs
# The node's authorities include those of a site's proxy or mirror.
ssl_verify: /etc/ssl/certs/ca-certificates.crt
# Users cannot update the cluster's conda.
notify_outdated_conda: false
