# Written by the role tools of Cluster-OS. Its name puts it after lmod.sh, which sets BASH_ENV.
. /opt/cluster-os/tools.sh

# For `pip install --user`. The default ~/.profile adds this folder only once it exists.
if test "$(id -u)" != 0 && test ! -d "$HOME/.local/bin"; then
  PATH=$HOME/.local/bin:$PATH
fi
