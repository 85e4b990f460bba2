# The lab's targets, included by the Makefile. `make up NODES=5` grows what is there to five nodes.
LAB_BASE ?= debian13
# Who runs the playbook: `agent` is a node, on the members it knows; `hand` the engine from here.
BY ?= agent
# The built-in services that are on: all, none, or a list such as users,slurm.
SERVICES ?= all
# 1 prints all progress, also without a terminal.
export LAB_VERBOSE := $(LAB_VERBOSE)
# The distribution of a new lab, of the lab tests and of the image: upstream or k3s.
export KUBERNETES := $(or $(KUBERNETES),upstream)

LAB_COMMAND := node_modules/.bin/node lab/lab.ts
# NODE=2 on the command line chooses a node; the Makefile's own NODE is the runtime.
LAB_NODE := $(if $(filter command line environment,$(origin NODE)),$(NODE))

.PHONY: up down shell logs

# up: start a lab cluster and run its selftest; NODES=3 (or the current number), SERVICES=none, LAB_BASE=debian13, BY=hand
up: setup
	$(if $(filter command line,$(origin NODE)),$(error NODE chooses one node of those that run; how many there are: make up NODES=$(NODE)))
	@$(LAB_COMMAND) up "$(NODES)" $(LAB_BASE) $(BY) $(SERVICES)

# down: remove the lab's nodes; LAB=name those that a test has kept
down: setup
	@$(LAB_COMMAND) down

# shell: open a root shell on a node; NODE=1
shell: setup
	@$(LAB_COMMAND) shell $(or $(LAB_NODE),1)

# logs: print the last lines of the nodes' journals; NODE=2 for one
logs: setup
	@$(LAB_COMMAND) logs $(LAB_NODE)
