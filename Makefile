# Every task of the project. `make help` lists them. The machine needs make, Node 26 and npm, and the
# tests Python 3.15; everything else, the pinned Node too, comes with `make setup`.
SHELL := /bin/bash
RUNTIME := node_modules/.bin/node

# The shell quotes it, whatever it holds.
export NAME
export LAB := $(LAB)

.DEFAULT_GOAL := help
.PHONY: help setup check format test test-cluster verify test-release docs pictures build node clean

# help: list the targets
help:
	@sed -n 's/^# \([a-z-]*\): \(.*\)/  \1\t\2/p' $(MAKEFILE_LIST) | expand -t 18

# setup: install the packages of the lock file, if needed
setup:
	@node agent/setup.mjs

# check: check formatting, lint, types and the repository's own rules
check: setup
	@$(RUNTIME) test/check.ts

# format: format all files
format: setup
	@node_modules/.bin/biome check --write .

# test: run the tests that need no nodes; select with FILE=path or NAME='words of a title||of another'
test: setup
	@$(RUNTIME) test/run.ts $(if $(NAME),--name "$$NAME") $(FILE)

# test-cluster: run the tests on nodes in Docker; select with FILE= or NAME=; LAB=name keeps the lab for the next try, and LAB=up uses that of make up
test-cluster: setup
	@$(RUNTIME) test/run.ts --lab $(if $(NAME),--name "$$NAME") $(FILE)

# verify: run check, test and the cluster with all services, and print their times
verify: setup
	@$(RUNTIME) test/verify.ts

# test-release: run the release gate on this commit, or resume it; STAGE='upgrade use faults recovery labs stick' runs only those
test-release: setup
	@$(RUNTIME) test/release.ts $(STAGE)

# docs: regenerate the reference pages in docs/reference
docs: setup
	@$(RUNTIME) agent/docs.ts

# pictures: renew the README's pictures, from a new lab with a class and jobs
pictures: setup
	@$(RUNTIME) test/lab/pictures.ts

# build: bundle the command line and the agent into dist/
build: setup
	@$(RUNTIME) agent/build.ts

# node: build the node package, dist/cluster-os_VERSION_ARCH.deb; ARCH=arm64
node: setup
	@$(RUNTIME) agent/package.ts $(or $(ARCH),amd64)

# clean: remove dist/
clean:
	@rm -rf dist

-include images/images.mk
-include lab/lab.mk
-include test/bench/bench.mk
-include test/campaign.mk
-include test/oracle.mk
