# The soak and the long trials, included by the Makefile. WRITE=1 writes the trials' figures into
# docs/development/benchmarks/campaigns.md.

.PHONY: campaign ledger sim elections

# campaign: run the long tests; FOR=60m is a soak, oldest first with a new seed; or SUITE=faults, upgrade, term, history, engine, sim, members or fuzz, FILE=path, NAME='words of a title', SEED=7, COUNT=all, WRITE=1
campaign: setup
	@FOR='$(FOR)' SUITE=$(SUITE) FILE='$(FILE)' COUNT=$(or $(COUNT),all) SEED='$(SEED)' $(RUNTIME) test/campaign.ts $(if $(WRITE),--write)

# ledger: list the last run of each long test, oldest first
ledger: setup
	@$(RUNTIME) test/ledger/list.ts

# sim: simulate clusters under random faults; SEED=7 the first seed, N=64 seeds, TICKS=2000 of 100 ms
sim: setup
	@SEED=$(or $(SEED),7) COUNT=$(or $(N),64) TICKS=$(or $(TICKS),2000) $(RUNTIME) test/run.ts --limit 10800 --name 'keep every promise' test/cluster/sim/sim.test.ts

# elections: simulate elections under random faults; SEED=7, N=64, TICKS=1500 of 100 ms
elections: setup
	@SEED=$(or $(SEED),7) COUNT=$(or $(N),64) TICKS=$(or $(TICKS),1500) $(RUNTIME) test/run.ts --limit 10800 --name 'keep every promise' test/cluster/election/sim.test.ts
