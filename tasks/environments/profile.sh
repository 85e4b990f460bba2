# Written by the role environments of Cluster-OS. Lmod reads it in lmod.sh, which comes later,
# and searches the last folder first. The role tools fills system-modules.
case :${LMOD_SITE_MODULEPATH-}: in
  *:/opt/cluster-os/modules:*) ;;
  *) export LMOD_SITE_MODULEPATH="/opt/cluster-os/system-modules:/opt/cluster-os/modules${LMOD_SITE_MODULEPATH:+:$LMOD_SITE_MODULEPATH}" ;;
esac
export LMOD_SITE_MSG_FILE="${LMOD_SITE_MSG_FILE-/opt/cluster-os/lmod-messages.lua}"
