-- Written by the role slurm of Cluster-OS. srun, sbatch and salloc run it as the user.

local function exists(path)
  local file = io.open(path)
  return file ~= nil and file:close()
end

-- Whether the MPI of the program's conda environment, or else the first on the PATH, is MPICH or one of its family.
-- Debian may have both in /usr/bin.
local function is_mpich(program)
  local own = program:match("^(.+/envs/.+/bin)/") or ""
  for folder in (own .. ":" .. (os.getenv("PATH") or "")):gmatch("[^:]+") do
    if exists(folder .. "/mpiexec") then
      return exists(folder .. "/mpiexec.hydra") and not exists(folder .. "/ompi_info")
    end
  end
  return false
end

-- Open MPI speaks only PMIx, and MPICH only PMI.
function slurm_cli_pre_submit(options)
  if options.type ~= "srun" or options.mpi then
    return slurm.SUCCESS
  end
  local argv = options.argv or {}
  local program = argv[1] or ""
  if options.pty and #argv <= 2 and (argv[2] or "-"):find("^%-") and ("/" .. program):find("/%a?%a?sh$") then
    -- An interactive shell is not a rank, and may start either MPI.
    options.mpi = "none"
  elseif is_mpich(program) then
    options.mpi = "pmi2"
  end
  return slurm.SUCCESS
end

function slurm_cli_setup_defaults()
  return slurm.SUCCESS
end

function slurm_cli_post_submit()
  return slurm.SUCCESS
end
