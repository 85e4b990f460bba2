# The benchmark's target, included by the Makefile. Peers are Debian's ansible and ansible-mitogen,
# and pyinfra of PyPI. The rows are in test/bench/rows.ts; PEERS='mitogen pyinfra' leaves out others.
ROUNDS ?= 5
BENCH_SUITE := $(filter membership slurm,$(SUITE))

.PHONY: bench

# bench: time playbooks beside peers, or SUITE=membership or slurm beside theirs; ROUNDS=5 ROWS='a b' WRITE=1
bench: setup build
	@$(RUNTIME) test/bench/$(if $(BENCH_SUITE),$(BENCH_SUITE)/bench.ts,bench.ts) $(ROUNDS) \
	  "$(ROWS)" $(if $(BENCH_SUITE),,"$(PEERS)") $(if $(WRITE),--write)
