# Written by the role environments of Cluster-OS. Lmod reads it in lmod.sh, which comes later.
case :${LMOD_SITE_MODULEPATH-}: in
  *:/opt/cluster-os/modules:*) ;;
  *) export LMOD_SITE_MODULEPATH="/opt/cluster-os/modules${LMOD_SITE_MODULEPATH:+:$LMOD_SITE_MODULEPATH}" ;;
esac
