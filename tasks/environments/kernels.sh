# Written by the role environments of Cluster-OS. Jupyter finds the kernels of the user's own
# environments there.
case :${JUPYTER_PATH-}: in
  *:/opt/cluster-os/envs/.jupyter/"${USER-}":*) ;;
  *) export JUPYTER_PATH="${JUPYTER_PATH:+$JUPYTER_PATH:}/opt/cluster-os/envs/.jupyter/${USER-}" ;;
esac
