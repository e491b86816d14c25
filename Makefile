# Run `make help` to list the targets, and `make deps` to install what they need.
SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
# Checking every source file against the built-in rules would slow down each command by a second.
MAKEFLAGS += --no-builtin-rules

# su and cron omit the sbin directories from PATH, and cron may not set HOME.
export PATH := $(PATH):/usr/local/sbin:/usr/sbin:/sbin
export HOME := $(or $(HOME),$(shell getent passwd "$$(id -u)" | cut -d: -f6))

SOURCES := $(shell find cmd pkg \( -name '*.ts' -o -name '*.tsx' -o -name '*.css' -o -name '*.html' \) \
  ! -name '*.test.ts' 2>/dev/null) package.json $(wildcard deploy/build/*.mjs deploy/scripts/*.sh)
COXSWAIN := node dist/coxswain/start.cjs
# After a build, tests start its commands instead of bundling the sources again.
RUN_TESTS = COXSWAIN_TEST_BUILD=1 node test/support/runner/main.ts --install $(call switch_flag,STRICT,strict)

# docs/reference/configuration.md lists the variables of the cluster targets.
value_flag = $(if $($(1)),--$(2)=$($(1)))
switch_flag = $(if $(filter-out 0 false,$($(1))),--$(2))
# Only from the command line: other tools export a variable of this name.
VERSION_FLAG := $(if $(filter command line,$(origin KUBERNETES_VERSION)),$(call value_flag,KUBERNETES_VERSION,kubernetes-version))
CLUSTER := --state-dir=.coxswain $(call value_flag,DRIVER,driver)
SETTINGS := $(strip --preset=tutorial $(VERSION_FLAG) $(call value_flag,PORT,api-port) \
  $(call value_flag,CONTROL_PLANES,control-planes) $(call value_flag,WORKERS,workers) $(call switch_flag,QUICK,quick) \
  $(call value_flag,RUNTIME,runtime) $(call value_flag,POD_NETWORK_CIDR,pod-network-cidr) \
  $(call value_flag,NETWORK,network) $(call switch_flag,OFFLINE,offline) \
  $(if $(SKIP_PHASES),--disable=$(subst addon/,,$(SKIP_PHASES))) $(if $(FROM),--from='$(FROM)'))

# Every target outside dist is phony.
.PHONY: $(shell sed -n 's/^\([a-z][a-z0-9_-]*\):.*/\1/p' $(MAKEFILE_LIST))

help:
	@echo 'Usage: make TARGET [VARIABLE=value ...]'
	@awk -F':.*## ' '/^##@ / {printf "\n%s:\n", substr($$0, 5)} /^[a-z0-9-]+:.*## / {printf "  %-19s%s\n", $$1, $$2}' \
	  $(MAKEFILE_LIST)

##@ Clusters (in .coxswain)

demo: check-host dist/coxswain.cjs ## Start a cluster, deploy nginx, and request it through a Service
	@$(COXSWAIN) demo $(CLUSTER) $(SETTINGS)

up: check-host dist/coxswain.cjs ## Create or start the cluster (KUBERNETES_VERSION, DRIVER, WORKERS, CONTROL_PLANES, PORT, QUICK=1, OFFLINE=1, FROM)
	@$(COXSWAIN) create --reuse $(CLUSTER) $(SETTINGS)

status: dist/coxswain.cjs ## Show nodes, pods and published ports
	@$(COXSWAIN) status $(CLUSTER)

stop: dist/coxswain.cjs ## Stop the cluster and keep its data (FORCE=1 does not wait for pods to exit)
	@$(COXSWAIN) stop $(CLUSTER) $(if $(filter command line,$(origin FORCE)),$(call switch_flag,FORCE,force))

down: dist/coxswain.cjs ## Delete the cluster (PURGE=1 also removes the built images)
	@$(COXSWAIN) delete $(CLUSTER) $(if $(PURGE),--purge; deploy/build/share.sh forget images || true)

save: dist/coxswain.cjs ## Save the running cluster to FILE, for "make up FROM=FILE"
	@$(COXSWAIN) save $(CLUSTER) $(if $(FILE),'$(FILE)')

reset: dist/coxswain.cjs ## Restore the cluster to its initial state
	@$(COXSWAIN) reset $(CLUSTER)

fork: dist/coxswain.cjs ## Start a copy of the running cluster in the directory TO
	@$(COXSWAIN) fork $(CLUSTER) $(call value_flag,PORT,api-port) $(if $(TO),'$(if $(filter /%,$(firstword $(TO))),,./)$(TO)')

upgrade: dist/coxswain.cjs ## Upgrade the running cluster to this release, or to KUBERNETES_VERSION
	@$(COXSWAIN) upgrade $(CLUSTER) $(VERSION_FLAG)

load: dist/coxswain.cjs ## Copy the image, archive or OCI layout LOAD to all nodes
	@[ -n '$(LOAD)' ] || { echo 'usage: make load LOAD=image-or-file' >&2; exit 2; }
	@$(COXSWAIN) load $(CLUSTER) '$(LOAD)'

shell: dist/coxswain.cjs ## Open a shell on NODE (default: m-k8s)
	@$(COXSWAIN) shell $(CLUSTER) $(NODE) || [ -t 0 ]

disconnect: dist/coxswain.cjs ## Disconnect NODE from the network
	@$(COXSWAIN) disconnect $(CLUSTER) $(NODE)

connect: dist/coxswain.cjs ## Reconnect NODE
	@$(COXSWAIN) connect $(CLUSTER) $(NODE)

##@ Web interfaces

dashboard: dist/coxswain.cjs ## Serve the dashboard for a cluster (KUBECONFIG, CONTEXT) or a RECORDING
	@$(COXSWAIN) dashboard $(if $(RECORDING),'$(if $(findstring /,$(RECORDING)),,./)$(RECORDING)', \
	  --kubeconfig='$(or $(KUBECONFIG),.coxswain/kubeconfig)' $(if $(CONTEXT),--context='$(CONTEXT)'))

playground: dist/coxswain.cjs playground-site ## Serve the playground, a simulated cluster that runs in the browser
	@$(COXSWAIN) playground

##@ Build

deps: ## Install npm packages and, as root, Debian packages
	@deploy/install-dependencies.sh

build: node_modules dist/coxswain.cjs dist/index.cjs ## Build the CLI, the components and the library into dist

images: dist/coxswain.cjs ## Build the node images, with BusyBox compiled from source if a compiler is installed
	@COXSWAIN_BUSYBOX=source $(COXSWAIN) internal build-images

playground-site: node_modules ## Build the playground as a static site into dist/site
	@node deploy/build/build-site.ts

package: build playground-site ## Build the Debian package, the archives and the node image into dist/package (RELEASE=1, FAST=1)
	@deploy/package/build-all.sh $(call switch_flag,RELEASE,release) $(call switch_flag,FAST,fast)

release: node_modules ## Record the cost baseline, commit and tag VERSION, and build its packages
	@[ -n '$(VERSION)' ] || { echo 'usage: make release VERSION=2.3.0' >&2; exit 2; }
	@deploy/package/release.sh '$(VERSION)' test/bench/run.sh costs --release

rehearse-release: node_modules ## Release VERSION in a temporary clone, publish it to local registries, and install it (FAST=1; needs root)
	@test/platforms/release/rehearse.sh $(VERSION)

generate: node_modules ## Generate types, codecs and descriptors from proto/, and the playground's deferred modules
	@node proto/generator/main.ts
	@node test/integration/playground/record-startup.ts

clean: ## Remove build output; the cluster is kept
	@rm -rf dist .cache

##@ Test

static: node_modules ## Check types, format, lint, layers, generated files and the documentation
	@npm run --silent static

# Otherwise npm would write to the home directory.
test: export npm_config_cache ?= $(abspath .cache/npm)
test: ## Run the main tests without root or system packages, or only STAGE or FILE (STRICT=1 fails for what is left out)
	@$(if $(STAGE)$(FILE),,echo 'Building and testing Coxswain. This takes about ten minutes on two cores.')
	@$(MAKE) --no-print-directory --silent build
	@$(RUN_TESTS) $(or $(strip $(STAGE) $(FILE)),test)

test-ci: build ## Run the tests of CI (as root, installs system packages)
	@$(RUN_TESTS) ci

test-all: build ## Run all stages with fixed inputs, except those that have passed on this tree (needs root)
	@$(RUN_TESTS) --resume all

conformance: node_modules dist/coxswain.cjs ## Run upstream's E2E_TEST on a new cluster (SUITE=kind, FOCUS, SKIP, LABELS, IMAGES, KUBERNETES_VERSION)
	@KUBERNETES_VERSION=$(if $(VERSION_FLAG),$(KUBERNETES_VERSION)) exec node test/upstream/conformance/main.ts

differential: node_modules ## Compare generated requests with upstream's API server (KUBERNETES_VERSION, SEED, REQUESTS, HISTORIES, MINUTES, ONLY, MANIFESTS, REPLAY)
	@$(if $(KUBE_APISERVER_BIN),,test/integration/clients/fetch-client-go.sh)
	@exec node test/upstream/differential/main.ts --seed=$(or $(SEED),$(shell date +%s)) $(VERSION_FLAG) \
	  $(call value_flag,REQUESTS,requests) $(call value_flag,ONLY,only) $(call value_flag,MANIFESTS,manifests) \
	  $(call value_flag,MINUTES,minutes) $(call value_flag,REPLAY,replay) $(call value_flag,HISTORIES,histories)

ecosystem: node_modules dist/coxswain.cjs ## Install and use third-party projects, each on a new cluster (PROJECTS, IMAGES, MANIFESTS, CREATE_FLAGS)
	@deploy/fetch-clients.sh
	@exec node test/upstream/ecosystem/main.ts

vagrant-test: dist/coxswain.cjs ## Test the Vagrantfile in emulated virtual machines (needs root)
	@apt-get -q install -y --no-install-recommends vagrant vagrant-libvirt libvirt-daemon-system \
	  dnsmasq-base qemu-system-x86 qemu-utils debootstrap openssh-client dosfstools mtools > /dev/null
	@for test in vagrant/lib/*_test.rb; do env -u WORKERS ruby "$$test" || exit; done
	@nice -n 15 test/platforms/vagrant/run.sh

bench: build ## Run the benchmark NAME, which test/bench/README.md lists with its variables
	@test/bench/run.sh '$(NAME)'

# Prerequisites

# npm writes .package-lock.json last. A build installs only the runtime dependencies, which do not include Jest.
node_modules:
	@if [ ! -e node_modules/jest ] || \
	  { [ package-lock.json -nt node_modules/.package-lock.json ] && ! node deploy/build/has-locked-packages.mjs; }; then \
	  deploy/build/step.sh 'Installing npm packages' npm ci --include=dev --ignore-scripts --loglevel=error; fi

dist/coxswain.cjs: package-lock.json $(SOURCES)
	@deploy/build/programs.sh

dist/index.cjs: dist/coxswain.cjs | node_modules
	@deploy/build/step.sh 'library' node deploy/build/build.mjs library

# Reports an unsupported host before anything is installed or built.
check-host:
	@$(if $(filter docker vagrant,$(DRIVER)),,deploy/build/check-host.sh .coxswain $(PORT))
