# The node image and the release, included by the Makefile.
BASE ?= debian13

.PHONY: image release test-vm

# image: build the node image and its installer, in dist/image; BASE=debian13 or ubuntu2404, KUBERNETES=upstream, k3s or both, PIN=an earlier manifest
image: setup
	@$(RUNTIME) images/build.ts '$(BASE)' '$(PIN)' '$(KUBERNETES)'

# release: build packages, image, ready stick, bill of materials and checksums, in dist/release; BASE=, PIN=, KUBERNETES=, KEY=a GnuPG key that signs
release: setup
	@$(RUNTIME) images/release.ts '$(BASE)' '$(PIN)' '$(KEY)' '$(KUBERNETES)'

# test-vm: install and boot the debian13 image in QEMU; select with FILE= or NAME=; KEEP=1 reuses the built image
test-vm: setup
	@test -e dist/image/debian13/SHA256SUMS -a -n '$(KEEP)' || $(RUNTIME) images/build.ts debian13 '' upstream
	@$(RUNTIME) test/run.ts --lab --limit 14400 $(if $(NAME),--name "$$NAME") $(or $(FILE),test/lab/vm)
