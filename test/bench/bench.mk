# The benchmark's target, included by the Makefile. Peers are Debian's ansible and ansible-mitogen,
# and pyinfra of PyPI. The rows are in test/bench/rows.ts; PEERS='mitogen pyinfra' leaves out others.
ROUNDS ?= 5
BENCH_SUITE := $(filter membership slurm shared nfs backup environments kubernetes notebooks pool course hub school memory room change,$(SUITE))
TRIAL_SUITE := $(filter loss sizes splits coordinators term,$(SUITE))

.PHONY: bench

# bench: time playbooks and transfers against other tools, or SUITE=transfer, membership, slurm, shared, nfs, backup, environments, kubernetes, notebooks, pool, course, hub, school, memory, room, change, loss, sizes, splits, coordinators or term; ROUNDS=5 ROWS='a b' WRITE=1
bench: setup build
ifneq ($(TRIAL_SUITE),)
	@$(RUNTIME) test/bench/trials/bench.ts $(TRIAL_SUITE) "$(ROWS)" $(if $(WRITE),--write)
else ifneq ($(SUITE),transfer)
	@$(RUNTIME) test/bench/$(if $(BENCH_SUITE),$(BENCH_SUITE)/bench.ts,bench.ts) $(ROUNDS) \
	  "$(ROWS)" $(if $(BENCH_SUITE),,"$(PEERS)") $(if $(WRITE),--write)
endif
ifeq ($(filter-out transfer,$(SUITE))$(ROWS),)
	@$(RUNTIME) test/bench/transfer.ts $(ROUNDS) $(if $(WRITE),--write)
endif
