# The answers of ansible-core, which tests compare ours with, asked anew. Included by the Makefile.
# Ansible comes from PyPI into a virtual environment; the modules are asked on a fresh lab node.
.PHONY: oracle oracle-modules

ORACLE := $(CURDIR)/.cache/oracle
WITH_ORACLE := PATH="$(ORACLE)/bin:$$PATH"

$(CURDIR)/.cache/%/installed: test/%-requirements.txt
	@/usr/bin/python3 -m venv $(@D) && $(@D)/bin/pip install --quiet --no-compile -r $<
	@# Compiling the collections too would take longer than all the rest.
	@$(@D)/bin/python -m compileall -q -x "ansible_(collections|test)" $(@D)/lib && touch $@

# oracle: record ansible-core's results again for the tests to compare with; WORDS='a b' only some playbooks
oracle: setup $(ORACLE)/installed
	@cd test/engine/playbook/oracle && $(WITH_ORACLE) python3 generate.py $(WORDS)
	@$(if $(WORDS),:,$(WITH_ORACLE) python3 test/engine/template/oracle/generate.py)
	@$(if $(WORDS),:,$(WITH_ORACLE) python3 test/engine/inventory/generate.py)
	@$(if $(WORDS),:,$(WITH_ORACLE) python3 test/engine/lookups/oracle/generate.py)
	@$(if $(WORDS),:,$(MAKE) --no-print-directory oracle-modules)

# oracle-modules: record the results of modules, on a fresh node
oracle-modules: setup
	@$(RUNTIME) test/engine/modules/oracle/ask.ts
