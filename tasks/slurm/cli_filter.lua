-- Written by the role slurm of Cluster-OS. srun, sbatch and salloc run it as the user.

local function exists(path)
  local file = io.open(path)
  return file ~= nil and file:close()
end

-- Whether the first MPI on the PATH is MPICH, or one of its family. Debian may have both in /usr/bin.
local function is_mpich()
  for folder in (os.getenv("PATH") or ""):gmatch("[^:]+") do
    if exists(folder .. "/mpiexec") then
      return exists(folder .. "/mpiexec.hydra") and not exists(folder .. "/ompi_info")
    end
  end
  return false
end

-- Open MPI speaks only PMIx, and MPICH only PMI. --mpi and SLURM_MPI_TYPE are read after this.
function slurm_cli_setup_defaults(options)
  if options.type == "srun" and is_mpich() then
    options.mpi = "pmi2"
  end
  return slurm.SUCCESS
end

function slurm_cli_pre_submit()
  return slurm.SUCCESS
end

function slurm_cli_post_submit()
  return slurm.SUCCESS
end
