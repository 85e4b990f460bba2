# The answers of ansible-core, which tests compare ours with, asked anew. Included by the Makefile.
# Ansible comes from PyPI into a virtual environment; the modules are asked on a fresh lab node.
.PHONY: oracle oracle-modules

WITH_ORACLE := $(CURDIR)/$(RUNTIME) $(CURDIR)/test/oracle.ts

# oracle: record ansible-core's results again for the tests to compare with; WORDS='a b' only some playbooks
oracle: setup
	@cd test/engine/playbook/oracle && $(WITH_ORACLE) python3 generate.py $(WORDS)
	@$(if $(WORDS),:,$(WITH_ORACLE) python3 test/engine/template/oracle/generate.py)
	@$(if $(WORDS),:,$(WITH_ORACLE) python3 test/engine/inventory/generate.py)
	@$(if $(WORDS),:,$(WITH_ORACLE) python3 test/engine/lookups/oracle/generate.py)
	@$(if $(WORDS),:,$(WITH_ORACLE) $(CURDIR)/$(RUNTIME) test/engine/modules/oracle/trees/generate.ts)
	@$(if $(WORDS),:,$(MAKE) --no-print-directory oracle-modules)

# oracle-modules: record the results of modules, on a fresh node
oracle-modules: setup
	@$(RUNTIME) test/engine/modules/oracle/ask.ts
