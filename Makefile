# Run `make help` to list the main targets, `make help-all` to list all, and `make deps` to install what they need.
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
RUN_TESTS := node --import tsx test/support/runner/main.ts
# After a build, tests start its commands instead of bundling the sources again.
TEST_BUILD = COXSWAIN_TEST_BUILD=1 $(RUN_TESTS) --install $(call switch_flag,STRICT,strict)
COSTS := node --no-opt --no-sparkplug --min-semi-space-size=512 --max-semi-space-size=512 --expose-gc \
  --import tsx test/bench/costs/run.ts

# The cluster targets call "coxswain cluster". docs/reference/configuration.md lists their variables.
# MACHINES is 1.36.0's name of DRIVER.
NODE_DRIVER := $(or $(DRIVER),$(MACHINES))
value_flag = $(if $($(1)),--$(2)=$($(1)))
switch_flag = $(if $(filter-out 0 false,$($(1))),--$(2))
# Only from the command line: other tools export a variable of this name.
VERSION_FLAG := $(if $(filter command line,$(origin KUBERNETES_VERSION)),$(call value_flag,KUBERNETES_VERSION,kubernetes-version))
CLUSTER := $(strip \
  $(call value_flag,NODE_DRIVER,driver) $(call value_flag,CONTROL_PLANES,control-planes) \
  $(call value_flag,WORKERS,workers) $(call value_flag,NETWORK,network) $(call value_flag,PORT,api-port) \
  $(call value_flag,RUNTIME,runtime) $(call value_flag,SKIP_PHASES,skip-phases) $(call value_flag,BUILD,build) \
  $(call value_flag,POD_NETWORK_CIDR,pod-network-cidr) $(call switch_flag,OFFLINE,offline) \
  $(call switch_flag,UPLINK,uplink) $(call switch_flag,ALL_IN_ONE,all-in-one) $(call switch_flag,QUICK,quick) \
  $(VERSION_FLAG))
OWN_CLUSTER := --state-dir=.coxswain $(call value_flag,NODE_DRIVER,driver)

# Every target outside dist is phony. Targets that have the same recipe get it under "Shared recipes".
.PHONY: $(shell sed -n 's/^\([a-z][a-z0-9_-]*\):.*/\1/p' $(MAKEFILE_LIST))

# "make help" shows these targets, in this order.
CLUSTER_TARGETS := demo up status shell load dashboard stop down
CONTRIBUTOR_TARGETS := deps build static unit test test-ci test-all package
describe_targets = for target in $(1); do \
  awk -F':.*\#\# ' -v name=$$target '$$1 == name && NF > 1 {printf "  %-11s%s\n", $$1, $$2}' $(MAKEFILE_LIST); done

help:
	@printf 'Usage: make TARGET [VARIABLE=value ...]\n\nClusters (in .coxswain):\n'
	@$(call describe_targets,$(CLUSTER_TARGETS))
	@printf '\nContributors:\n'
	@$(call describe_targets,$(CONTRIBUTOR_TARGETS))
	@printf '\nRun "make help-all" to list every target.\n'

help-all:
	@echo 'Usage: make TARGET [VARIABLE=value ...]'
	@awk -F':.*## ' '/^##@ / {printf "\n%s:\n", substr($$0, 5)} /^[a-z0-9-]+:.*## / {printf "  %-19s%s\n", $$1, $$2}' \
	  $(MAKEFILE_LIST)

##@ Clusters (in .coxswain)

demo: check-host dist/coxswain.cjs ## Start a cluster, deploy nginx, and request it through a Service

up: check-host dist/coxswain.cjs ## Create or start the cluster (KUBERNETES_VERSION, DRIVER, WORKERS, CONTROL_PLANES, PORT, QUICK=1, OFFLINE=1, FROM)
	@$(COXSWAIN) cluster up $(CLUSTER) $(if $(FROM),--from='$(FROM)')

status: dist/coxswain.cjs ## Show nodes, pods and published ports

stop: dist/coxswain.cjs ## Stop the cluster and keep its data (FORCE=1 does not wait for pods to exit)
	@$(COXSWAIN) cluster stop --state-dir=.coxswain $(CLUSTER) $(if $(filter command line,$(origin FORCE)),$(call switch_flag,FORCE,force))

down: dist/coxswain.cjs ## Delete the cluster (PURGE=1 also removes the built images)
	@$(COXSWAIN) cluster down --state-dir=.coxswain $(CLUSTER) $(if $(PURGE),--purge; deploy/build/share.sh forget images || true)

save: dist/coxswain.cjs ## Save the running cluster to FILE, for "make up FROM=FILE"
	@$(COXSWAIN) cluster save $(if $(FILE),'$(FILE)') $(CLUSTER)

reset: dist/coxswain.cjs ## Restore the cluster to its initial state

fork: dist/coxswain.cjs ## Start a copy of the running cluster in the directory TO
	@$(COXSWAIN) cluster fork $(if $(TO),'$(TO)') $(CLUSTER)

upgrade: dist/coxswain.cjs ## Upgrade the running cluster to this release, or to KUBERNETES_VERSION

load: dist/coxswain.cjs ## Copy the image, archive or OCI layout LOAD to all nodes
	@[ -n '$(LOAD)' ] || { echo 'usage: make load LOAD=image-or-file' >&2; exit 2; }
	@$(COXSWAIN) load $(OWN_CLUSTER) '$(LOAD)'

shell: dist/coxswain.cjs ## Open a shell on NODE (default: m-k8s)
	@$(COXSWAIN) shell $(OWN_CLUSTER) $(NODE) || [ -t 0 ]

disconnect: dist/coxswain.cjs ## Disconnect NODE from the network
connect: dist/coxswain.cjs ## Reconnect NODE

##@ Web interfaces

dashboard: dist/coxswain.cjs ## Serve the dashboard for a cluster (KUBECONFIG, CONTEXT) or a RECORDING
	@$(COXSWAIN) dashboard $(if $(RECORDING),'$(if $(findstring /,$(RECORDING)),,./)$(RECORDING)', \
	  --kubeconfig='$(or $(KUBECONFIG),.coxswain/kubeconfig)' $(if $(CONTEXT),--context='$(CONTEXT)'))

playground: dist/coxswain.cjs playground-site ## Serve the playground, a simulated cluster that runs in the browser
	@$(COXSWAIN) playground

##@ Contributors: build

deps: ## Install npm packages and, as root, Debian packages
	@deploy/install-dependencies.sh

build: node_modules dist/coxswain.cjs dist/index.cjs ## Build the CLI, the components and the library into dist

images: dist/coxswain.cjs ## Build the node images, with BusyBox compiled from source if a compiler is installed
	@COXSWAIN_BUSYBOX=source $(COXSWAIN) cluster images

playground-site: node_modules ## Build the playground as a static site into dist/site
	@npx tsx deploy/build/build-site.ts

package: build playground-site ## Build the Debian package, the npm archives and the node image into dist/package (RELEASE=1, FAST=1)
	@deploy/package/build-all.sh $(call switch_flag,RELEASE,release) $(call switch_flag,FAST,fast)

release: node_modules ## Record the cost baseline, commit and tag VERSION, and build its packages
	@[ -n '$(VERSION)' ] || { echo 'usage: make release VERSION=2.3.0' >&2; exit 2; }
	@deploy/package/release.sh '$(VERSION)' $(COSTS) --release

rehearse-release: node_modules ## Release VERSION in a temporary clone, publish it to local registries, and install it (FAST=1; needs root)
	@test/platforms/release/rehearse.sh $(VERSION)

generate: node_modules ## Generate types, codecs and descriptors from proto/, and the playground's deferred modules
	@npx tsx proto/generator/main.ts
	@npx tsx test/integration/playground/record-startup.ts

screenshots: node_modules dist/coxswain.cjs ## Regenerate the screenshots in the documentation
	@npx tsx test/integration/dashboard/screenshots.ts

clean: ## Remove build output; the cluster is kept
	@rm -rf dist .cache

##@ Contributors: check

verify: node_modules ## Run the static checks and the unit tests
static: node_modules ## Run only the static checks

types: node_modules ## Check types
	@npm run --silent typecheck

lint: node_modules ## Check formatting and run the linter

fix-lint: node_modules ## Format the sources and apply the linter's fixes
	@npx oxlint --fix pkg cmd test deploy proto
	@npm run --silent format

structure: node_modules ## Check import layers, cycles, file names and file sizes

verify-generate: node_modules ## Check that generated files are up to date
	@npx tsx proto/generator/main.ts --check

size: node_modules ## Print the lines of code of each component
	@npx tsx test/repository/structure/print-sizes.ts

##@ Contributors: test

unit: node_modules ## Run the unit tests
	@npm test

# Otherwise npm would write to the home directory.
test: export npm_config_cache ?= $(abspath .cache/npm)
test: ## Run the main tests without root or system packages, or only STAGE or FILE (STRICT=1 fails for what is left out)
	@$(if $(STAGE)$(FILE),,echo 'Building and testing Coxswain. This takes about ten minutes on two cores.')
	@$(MAKE) --no-print-directory --silent build
	@$(TEST_BUILD) $(or $(strip $(STAGE) $(FILE)),test)

test-ci: build ## Run the tests of CI (as root, installs system packages)
test-all: build ## Run all stages with fixed inputs, except those that have passed on this tree (needs root)
test-rest: build ## Run only the stages of test-all that "make test" lacks (needs root)
test-random: build ## Run the stages with new random inputs (SEED; needs Go and micromamba)

test-replay: node_modules dist/coxswain.cjs ## Replay recorded requests to an upstream API server (REPLAY_DIRS, ONLY)
	@npx tsx test/upstream/replay/run.ts

test-decisions: node_modules ## Compare decisions with recorded upstream results (RECORDED, ONLY, SHOW)
	@npx tsx test/upstream/decisions/main.ts

test-oracles: node_modules ## Compare CEL, server-side apply, YAML and X.509 with Go's libraries (needs Go; ONLY, SEED, COUNT)
	@npx tsx test/upstream/oracles/main.ts $(ONLY) $(call value_flag,SEED,seed) $(call value_flag,COUNT,count)

test-cluster: node_modules dist/coxswain.cjs ## Run the end-to-end tests on a three-node cluster (needs root)
test-dashboard: node_modules dist/coxswain.cjs ## Test the dashboard in Chromium (CHROMIUM)

contract: node_modules dist/coxswain.cjs ## Test the requests and stored data of upstream components
	@npx jest test/integration/contract/

clients: node_modules dist/coxswain.cjs ## Test kubectl, Helm and the JavaScript, Python and Java clients

examples: build ## Run the library's examples with Jest and Vitest (CONTROL_PLANES)
	@CONTROL_PLANES=$(or $(CONTROL_PLANES),24) npx jest --selectProjects examples

containers: build ## Test the node image, the Docker driver and Testcontainers in four languages (ENGINE=newest)
	@test/e2e/containers/run.sh

test-cri: node_modules dist/coxswain.cjs ## Run the CRI tests against containerd and cri-docker (needs root)
	@test/e2e/cri/run.sh

hosts: ## Run the quick start on Debian and Ubuntu root filesystems (HOSTS; needs root)
	@test/platforms/hosts/run.sh $(or $(HOSTS),trixie trixie-24 bookworm-22 ubuntu-24 testing)
	@$(if $(HOSTS),,$(MAKE) --no-print-directory kernel)

simulated-hosts: node_modules cached-images ## Run a cluster on simulations of Ubuntu, Fedora, WSL 2 and macOS (SIMULATE; needs root)
	@test/platforms/hosts/simulated.sh $(SIMULATE)

kernel: node_modules cached-images ## Create clusters on Debian's kernel in QEMU (DRIVERS, PROJECTS, E2E_TEST, IMAGES, MANIFESTS; needs root)
	@test/platforms/kernel/run.sh $(DRIVERS)

cgroup2: cached-images ## Start a cluster on a cgroup v2 kernel in User-Mode Linux (needs root)
	@test/platforms/cgroup2/run.sh

ipvs: node_modules dist/coxswain.cjs ## Test kube-proxy's IPVS mode in a virtual machine
	@test/platforms/ipvs/run.sh

vagrant-test: dist/coxswain.cjs ## Test the Vagrantfile in emulated virtual machines (needs root)
	@apt-get -q install -y --no-install-recommends vagrant vagrant-libvirt libvirt-daemon-system \
	  dnsmasq-base qemu-system-x86 qemu-utils debootstrap openssh-client dosfstools mtools > /dev/null
	@for test in vagrant/lib/*_test.rb; do env -u WORKERS ruby "$$test" || exit; done
	@nice -n 15 test/platforms/vagrant/run.sh

simulation: node_modules ## Simulate etcd clusters in virtual time (SEED, SEEDS)
	@npx esbuild test/robustness/simulation/main.ts --bundle --platform=node --target=node20 --sourcemap=inline \
	  --log-level=warning --outfile=.cache/sim/main.cjs
	@node --enable-source-maps .cache/sim/main.cjs $(or $(SEED),1) $(or $(SEEDS),1)

etcd-histories: node_modules dist/coxswain.cjs ## Run seeded histories with faults against etcd processes (SEED, SEEDS, MINUTES)
	@npx tsx test/robustness/etcd-histories/main.ts --seed=$(or $(SEED),$(shell date +%s)) \
	  $(call value_flag,SEEDS,seeds) $(call value_flag,MINUTES,minutes)

fuzz: node_modules ## Fuzz the parsers (MINUTES, SEED, ONLY, REPLAY)
	@npx tsx test/robustness/fuzz/main.ts --minutes=$(or $(MINUTES),10) --seed=$(or $(SEED),$(shell date +%s)) \
	  $(if $(ONLY),--only=$(ONLY)) $(if $(REPLAY),--replay=$(REPLAY))

differential: node_modules ## Compare generated requests with upstream's API server (KUBERNETES_VERSION, SEED, REQUESTS, HISTORIES, MINUTES, ONLY, MANIFESTS, REPLAY)
	@$(if $(KUBE_APISERVER_BIN),,test/integration/clients/fetch-client-go.sh)
	@exec node --import tsx test/upstream/differential/main.ts --seed=$(or $(SEED),$(shell date +%s)) $(VERSION_FLAG) \
	  $(call value_flag,REQUESTS,requests) $(call value_flag,ONLY,only) $(call value_flag,MANIFESTS,manifests) \
	  $(call value_flag,MINUTES,minutes) $(call value_flag,REPLAY,replay) $(call value_flag,HISTORIES,histories)

soak: node_modules cached-images ## Run clusters under faults and daily use, and check for lost writes and leaks (MINUTES, SEED, ONLY)
	@npx tsx test/robustness/soak/main.ts --minutes=$(or $(MINUTES),20) --seed=$(or $(SEED),$(shell date +%s)) \
	  $(call value_flag,PORT,port) $(call value_flag,ONLY,only)

conformance: node_modules dist/coxswain.cjs ## Run upstream's E2E_TEST on a new cluster (SUITE=kind, FOCUS, SKIP, LABELS, IMAGES, KUBERNETES_VERSION)
	@# The tsx command kills a process that does not acknowledge a signal within milliseconds, which loses the results.
	@KUBERNETES_VERSION=$(if $(VERSION_FLAG),$(KUBERNETES_VERSION)) exec node --import tsx test/upstream/conformance/main.ts

ecosystem: node_modules dist/coxswain.cjs ## Install and use third-party projects, each on a new cluster (PROJECTS, IMAGES, MANIFESTS, CREATE_FLAGS)
	@deploy/fetch-clients.sh
	@exec node --import tsx test/upstream/ecosystem/main.ts

api-coverage: node_modules dist/coxswain.cjs ## Report which API paths and verbs are served
	@npx tsx test/upstream/api-coverage/run.ts

line-coverage: node_modules ## Print the line coverage of the unit tests by package

##@ Contributors: benchmark

bench: bench-startup bench-etcd bench-apiserver bench-dns bench-scheduler bench-controllers bench-proxy bench-nodes ## Run the main benchmarks

costs: node_modules ## Compare the cost of hot paths with the last release (COST, FUNCTIONS)
	@$(if $(WRITE),echo 'Only "make release" writes the baseline. Accept an increase in test/bench/costs/accepted.json.' >&2; exit 2)
	@$(COSTS)

bench-suite: node_modules dist/coxswain.cjs ## Compare the steps of a test suite with upstream's components (ONLY, CHECKOUT, BENCH_ROUNDS, WAITS=0; needs root)
	@deploy/fetch-clients.sh
	@npx tsx test/bench/suite/main.ts

bench-startup: node_modules dist/coxswain.cjs ## Measure cluster startup (BASELINE=upstream, WORKERS, OPERATOR=cert-manager, CHECKOUT, BENCH_ROUNDS, COMMAND=up|kind, FLAGS, QUICK=1, EMPTY_CACHE=1, ARCHIVES=1, PORT, IDLE=0, RESTORE=0; needs root)

bench-images: node_modules cached-images ## Measure loading and building images (CHECKOUT, ONLY, WORKERS, IMAGE_MB, REBUILDS, BENCH_ROUNDS; needs root)

bench-testing: build ## Measure the startup and rollback of test clusters (ONLY, BENCH_RUNS, BENCH_PARALLEL, BENCH_CLUSTERS, BENCH_ROLLBACK, BENCH_SERIES, CHECKOUT, BASELINE)
	@TESTCONTAINERS_RYUK_DISABLED=true npx tsx test/bench/testing/main.ts

bench-etcd: node_modules dist/coxswain.cjs ## Compare etcd with ETCD_BIN (BENCH_SECONDS, BENCH_ROUNDS, BENCH_MEMBERS)
bench-apiserver: node_modules dist/coxswain.cjs ## Measure kube-apiserver (KUBE_APISERVER_BIN, BENCH_PODS, BENCH_CALLS, BENCH_ROUNDS)
bench-leases: node_modules dist/coxswain.cjs ## Measure the API server's CPU time for a Lease renewal (BENCH_NODES, BENCH_RATE, BENCH_OTHER)

bench-stalls: node_modules dist/coxswain.cjs ## Measure the longest event-loop stalls for the worst inputs (ONLY, ETCD=1, BENCH_PODS)
	@npx tsx test/robustness/limits/stalls.ts
	@STALLS=1 npx jest -i test/slow/limits/{etcd,dns,kubelet}.test.ts
	@npx tsx test/bench/apiserver/stalls.ts

bench-memory: node_modules dist/coxswain.cjs ## Measure the API server's retained memory (BENCH_SHARE, BENCH_SNAPSHOTS)
bench-scheduler: node_modules dist/coxswain.cjs ## Measure scheduling throughput (KUBE_SCHEDULER_BIN, BENCH_NODES, BENCH_PODS, BENCH_KINDS)
bench-controllers: node_modules dist/coxswain.cjs ## Measure controller throughput (KUBE_CONTROLLER_MANAGER_BIN, BENCH_ROUNDS)

bench-proxy: node_modules dist/coxswain.cjs ## Measure kube-proxy (KUBE_PROXY_BIN, BENCH_SERVICES, BENCH_CHANGES; needs root)
	@unshare --net npx tsx test/bench/proxy/main.ts

bench-dns: node_modules dist/coxswain.cjs ## Compare cluster DNS with NSD_BIN (BENCH_SECONDS)
bench-node: node_modules dist/coxswain.cjs ## Measure the kubelet's pod startup, memory and CPU (BENCH_STARTS, BENCH_PODS, PORT)

bench-nodes: node_modules dist/coxswain.cjs ## Measure the control plane with fake nodes (BENCH_NODES, BENCH_PODS, BENCH_CHURN, BENCH_SECONDS, BENCH_APISERVERS, BENCH_PRELOAD=1)
	@node --max-old-space-size=8192 --import tsx test/bench/nodes/main.ts

bench-dashboard: node_modules dist/coxswain.cjs ## Measure the dashboard with 5,000 pods (BENCH_ROUNDS, BENCH_OTHER)
	@npx tsx test/integration/dashboard/bench.ts

# Shared recipes

demo status reset upgrade:
	@$(COXSWAIN) cluster $@ --state-dir=.coxswain $(CLUSTER)

disconnect connect:
	@$(COXSWAIN) cluster $@ $(NODE) $(CLUSTER)

verify static lint line-coverage:
	@npm run --silent $@

test-ci test-random:
	@$(TEST_BUILD) $(@:test-%=%)

test-all test-rest:
	@$(TEST_BUILD) --resume $(@:test-%=%)

structure clients test-cluster test-dashboard:
	@npx jest --selectProjects $(@:test-%=%)

bench-startup bench-images bench-etcd bench-apiserver bench-dns bench-node:
	@npx tsx test/bench/$(@:bench-%=%)/main.ts

bench-scheduler bench-controllers:
	@npx tsx test/bench/$(@:bench-%=%).ts

bench-leases bench-memory:
	@npx tsx test/bench/apiserver/$(@:bench-%=%).ts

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

cached-images: dist/coxswain.cjs
	@$(COXSWAIN) cluster images

# Reports an unsupported host before anything is installed or built.
check-host:
	@$(if $(filter docker vagrant,$(NODE_DRIVER)),,deploy/build/check-host.sh .coxswain $(PORT))

needs: check-host dist/coxswain.cjs

# The names of 1.36.0 and 2.0.0, kept for existing scripts.

cut: disconnect
page: dashboard
play: playground
site: playground-site
oracle: test-replay
judge: test-decisions
test-parity: test-decisions
sim: simulation
runtimes: test-cri
lab: test-cluster
page-test: test-dashboard
page-shots: screenshots
page-bench: bench-dashboard
image: load
tidy: structure
coverage: api-coverage
