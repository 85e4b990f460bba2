-- Written by the role environments of Cluster-OS. Lmod's own advice is about a cache, which is not used here.
return {
  site = {
    e_Failed_Load = [[The following module(s) are unknown: %{module_list}

See "module avail", and try the name without a version. Python, GCC, Open MPI and conda need no module.
]],
  },
}
