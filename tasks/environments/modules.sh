# Written by the role environments of Cluster-OS. It gives `module` to a script that was not started
# from a login shell. Lmod is set up at the first use, so other scripts start no slower.
command -v module >/dev/null 2>&1 || module() {
  unset -f module
  . /etc/profile.d/cluster-os-environments.sh
  . /etc/profile.d/lmod.sh
  module "$@"
}
