# Every target that a person needs. `make help` lists them; each works after `make deps`.
SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
.DEFAULT_GOAL := help
# Each of the sources would be looked for as what yacc, lex or RCS makes: a second of every command.
MAKEFLAGS += --no-builtin-rules
.PHONY: help deps build package up upgrade demo save reset fork stop down cut connect status shell images image test unit contract hosts runtimes clients examples containers lab vagrant-test ipvs cgroup2 sim costs tidy size types lint fix-lint generate verify-generate verify oracle judge coverage bench bench-startup bench-etcd bench-apiserver bench-dns bench-scheduler bench-controllers bench-proxy bench-stalls bench-memory bench-testing bench-node bench-nodes clean page page-test page-shots page-bench site play

# "su" and cron leave out where programs for administrators are, and cron sometimes the home directory.
export PATH := $(PATH):/usr/local/sbin:/usr/sbin:/sbin
export HOME := $(or $(HOME),$(shell getent passwd "$$(id -u)" | cut -d: -f6))

SOURCES := $(shell find cmd pkg \( -name '*.ts' -o -name '*.tsx' -o -name '*.css' -o -name '*.html' \) ! -name '*.test.ts' 2>/dev/null) package.json $(wildcard deploy/build/*.mjs)
COXSWAIN := node dist/coxswain/start.cjs
# The cluster targets call "coxswain cluster", which keeps its cluster in .coxswain. docs/clusters.md lists their variables.
MACHINES := $(or $(DRIVER),$(MACHINES))
value_flag = $(if $($(1)),--$(2)=$($(1)))
switch_flag = $(if $(filter-out 0 false,$($(1))),--$(2))
CLUSTER := $(strip \
  $(call value_flag,MACHINES,driver) $(call value_flag,CONTROL_PLANES,control-planes) \
  $(call value_flag,WORKERS,workers) $(call value_flag,NETWORK,network) $(call value_flag,PORT,api-port) \
  $(call value_flag,RUNTIME,runtime) $(call value_flag,SKIP_PHASES,skip-phases) $(call value_flag,BUILD,build) \
  $(call value_flag,POD_NETWORK_CIDR,pod-network-cidr) $(call switch_flag,OFFLINE,offline) \
  $(call switch_flag,UPLINK,uplink) $(call switch_flag,ALL_IN_ONE,all-in-one) $(call switch_flag,QUICK,quick))
OWN_CLUSTER := --state-dir=.coxswain $(call value_flag,MACHINES,driver)

help: ## list the targets
	@awk -F':.*## ' '/^[a-z0-9-]+:.*## / {printf "  make %-16s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

deps: ## install what everything else needs: npm packages, and apt packages (as root)
	@deploy/install-dependencies.sh

# npm writes .package-lock.json last. A build installs only the runtime dependencies, which leaves out Jest.
.PHONY: node_modules
node_modules:
	@if [ package-lock.json -nt node_modules/.package-lock.json ] || [ ! -e node_modules/jest ]; then \
	  deploy/build/step.sh 'Installing npm packages' npm ci --include=dev --ignore-scripts --loglevel=error; fi

dist/coxswain.cjs: package-lock.json $(SOURCES)
	@deploy/build/programs.sh

dist/index.cjs: dist/coxswain.cjs | node_modules
	@deploy/build/step.sh 'library' node deploy/build/build.mjs library

build: node_modules dist/coxswain.cjs dist/index.cjs ## bundle every process into dist/coxswain.cjs, and the library

package: build site ## a .deb with all that a machine needs, and an archive for "npm install -g", into dist/package
	@$(COXSWAIN) cluster images
	@deploy/package/build-package.sh .coxswain/cache dist/coxswain.cjs dist/package
	@deploy/package/build-node-package.sh .coxswain/cache dist/coxswain.cjs dist/package
	@archive=$$(node deploy/package/pack-archive.mjs dist/package); echo "$$archive"; \
	  ln -f "$$archive" dist/package/coxswain-1.36.0.tgz # the name that scripts for earlier releases use

.PHONY: release
release: ## commit and tag VERSION=2.1.0, and build its files into dist/package
	@[ -n '$(VERSION)' ] || { echo 'usage: make release VERSION=2.1.0' >&2; exit 2; }
	@npm version '$(VERSION)' --message 'release: %s'
	@rm -rf dist/package
	@$(MAKE) --no-print-directory package
	@cd dist/package && sha256sum *.deb *.tgz > SHA256SUMS

# What can be known at once is said before anything is installed or built.
.PHONY: check-host needs
check-host:
	@$(if $(filter docker vagrant,$(MACHINES)),,deploy/build/check-host.sh .coxswain $(PORT))

needs: check-host dist/coxswain.cjs

demo: check-host dist/coxswain.cjs ## start a cluster, deploy nginx, and fetch its page through a Service
	@$(COXSWAIN) cluster demo $(CLUSTER)

up: check-host dist/coxswain.cjs ## create or start the cluster in .coxswain: QUICK=1, WORKERS=3, PORT=7443, DRIVER=docker, OFFLINE=1, ...
	@$(COXSWAIN) cluster up $(CLUSTER) $(if $(FROM),--from='$(FROM)')

upgrade: dist/coxswain.cjs ## upgrade the running cluster to this release
	@$(COXSWAIN) cluster upgrade $(CLUSTER)

save: dist/coxswain.cjs ## write the running cluster to FILE=app.tar, which "make up FROM=app.tar" restores
	@$(COXSWAIN) cluster save $(if $(FILE),'$(FILE)') $(CLUSTER)

reset: dist/coxswain.cjs ## return the cluster to the state it was created with
	@$(COXSWAIN) cluster reset $(CLUSTER)

fork: dist/coxswain.cjs ## start a copy of the running cluster in the directory TO=DIR
	@$(COXSWAIN) cluster fork $(if $(TO),'$(TO)') $(CLUSTER)

stop: dist/coxswain.cjs ## stop the cluster and keep its data
	@$(COXSWAIN) cluster stop $(CLUSTER)

down: dist/coxswain.cjs ## delete the cluster; PURGE=1 removes the built images too
	@$(COXSWAIN) cluster down $(CLUSTER) $(if $(PURGE),--purge; deploy/build/share.sh forget images || true)

status: dist/coxswain.cjs ## show nodes, pods and published ports
	@$(COXSWAIN) cluster status $(CLUSTER)

page: dist/coxswain.cjs ## serve the dashboard for any cluster (KUBECONFIG=file CONTEXT=name) or for RECORDING=file
	@$(COXSWAIN) page $(if $(RECORDING),'$(RECORDING)',--kubeconfig='$(or $(KUBECONFIG),.coxswain/kubeconfig)' $(if $(CONTEXT),--context='$(CONTEXT)'))

shell: dist/coxswain.cjs ## open a shell on NODE=w1-k8s
	@$(COXSWAIN) shell $(OWN_CLUSTER) $(NODE) || [ -t 0 ]

cut: dist/coxswain.cjs ## disconnect NODE=m-k8s from the network
	@$(COXSWAIN) cluster cut $(NODE) $(CLUSTER)

connect: dist/coxswain.cjs ## reconnect NODE=m-k8s
	@$(COXSWAIN) cluster connect $(NODE) $(CLUSTER)

images: dist/coxswain.cjs ## build the images without starting anything, and, once, busybox for them by an optimising compiler, if there is one: two minutes
	@COXSWAIN_BUSYBOX=source $(COXSWAIN) cluster images

image: dist/coxswain.cjs ## copy LOAD=name, an archive or an OCI layout to all nodes
	@[ -n '$(LOAD)' ] || { echo 'say which: make image LOAD=name-or-file' >&2; exit 2; }
	@$(COXSWAIN) load $(OWN_CLUSTER) '$(LOAD)'

.PHONY: test-all test-rest line-coverage
RUN_TESTS := npx tsx test/runner/main.ts

test: build ## run what CI runs; STAGE="unit oracle" runs some stages, FILE=path some test files
	@$(RUN_TESTS) --install $(or $(strip $(STAGE) $(FILE)),test)

test-all: build ## run "make test" and all slow stages, as root
	@$(RUN_TESTS) --install all

test-rest: build ## run only the stages that "make test" leaves out, as root
	@$(RUN_TESTS) --install rest

line-coverage: node_modules ## print the unit tests' line coverage by package
	@npm run --silent coverage

unit: node_modules ## run the in-process tests
	@npm test

lab: node_modules dist/coxswain.cjs ## real kubectl, containers and iptables on three nodes, and the kill tests
	@npx jest --selectProjects lab

costs: node_modules ## counts what the hot paths cost and compares it with the last release: COST=scheduler for one program, FUNCTIONS=20 for where, WRITE=1 to accept
	@node --no-opt --no-sparkplug --min-semi-space-size=512 --max-semi-space-size=512 --expose-gc --import tsx test/bench/cost/run.ts $(if $(WRITE),--write)

vagrant-test: dist/coxswain.cjs ## the Vagrantfile's machines under software emulation, and the course's first steps on them: half an hour, as root
	@apt-get -q install -y --no-install-recommends vagrant vagrant-libvirt libvirt-daemon-system dnsmasq-base qemu-system-x86 qemu-utils debootstrap openssh-client > /dev/null
	@for test in vagrant/lib/*_test.rb; do ruby "$$test"; done
	@nice -n 15 test/platforms/vagrant/run.sh

ipvs: node_modules dist/coxswain.cjs ## kube-proxy's mode ipvs in an emulated machine with Debian's kernel: some minutes
	@test/platforms/ipvs/run.sh

cgroup2: dist/coxswain.cjs ## "make up" on a stock Debian 13, which has cgroup v2 alone, in a machine of user-mode-linux, as root: some minutes
	@$(COXSWAIN) cluster images
	@test/platforms/cgroup2/run.sh

hosts: ## README's first commands on Debian and Ubuntu as their installers leave them, with other versions of Node.js, as root: HOSTS="trixie ..."
	@test/platforms/hosts/run.sh $(or $(HOSTS),trixie trixie-24 bookworm-22 ubuntu-24 testing)

contract: node_modules dist/coxswain.cjs ## what real controllers, schedulers and kubelets ask, in JSON and protobuf; stores that a real API server wrote
	@npx jest test/integration/contract/

runtimes: node_modules dist/coxswain.cjs ## one contract against containerd and against a Docker Engine with cri-docker, as root
	@test/e2e/cri/run.sh

clients: node_modules dist/coxswain.cjs ## clients that others wrote against real processes on loopback: kubectl, helm, JavaScript, Python, Java, curl, a browser
	@npx jest --selectProjects clients

site: node_modules ## a static site into dist/site, for any web server: the page, with a cluster in the visitor's browser
	@npx tsx deploy/build/build-site.ts

play: dist/coxswain.cjs site ## serve the playground at a port of 127.0.0.1
	@$(COXSWAIN) play

page-test: node_modules dist/coxswain.cjs ## the page in a real Chromium, beside what kubectl says of the same revision: CHROMIUM=path for another one than Debian's
	@npx jest --selectProjects page

page-shots: node_modules dist/coxswain.cjs ## take the pictures of README.md anew
	@npx tsx test/integration/dashboard/screenshots.ts

page-bench: node_modules dist/coxswain.cjs ## how soon the page shows 2,000 pods, and what a step of its cursor costs: BENCH_ROUNDS, BENCH_OTHER=dist of another build
	@npx tsx test/integration/dashboard/bench.ts

examples: build ## the tests of README.md in a project of their own, with Jest and Vitest; CONTROL_PLANES=200 in parallel workers
	@CONTROL_PLANES=$(or $(CONTROL_PLANES),24) npx jest --selectProjects examples

containers: build ## a cluster in a container, beside a real etcd and a Prometheus; starts a Docker Engine where none runs
	@test/e2e/containers/run.sh

sim: node_modules ## simulate etcd clusters on virtual time: make sim SEED=first SEEDS=how-many
	@npx esbuild test/simulation/main.ts --bundle --platform=node --format=esm --target=node20 --sourcemap=inline --log-level=warning --banner:js='import { createRequire } from "node:module"; const require = createRequire(import.meta.url);' --outfile=.cache/sim/main.mjs
	@node --enable-source-maps .cache/sim/main.mjs $(or $(SEED),1) $(or $(SEEDS),1)

.PHONY: fuzz
fuzz: node_modules ## fuzz the parsers: MINUTES=10 SEED=n ONLY=targets REPLAY=file
	@npx tsx test/fuzz/main.ts --minutes=$(or $(MINUTES),10) --seed=$(or $(SEED),$(shell date +%s)) $(if $(ONLY),--only=$(ONLY)) $(if $(REPLAY),--replay=$(REPLAY))

tidy: node_modules ## layers, cycles, names, sizes
	@npx jest --selectProjects tidy

size: node_modules ## lines of each program, for the table in pkg/README.md
	@npx tsx test/lint/print-sizes.ts

types: node_modules ## strict type check
	@npm run --silent typecheck

lint: node_modules ## check formatting and run the linter
	@npx biome format .
	@npm run --silent lint

fix-lint: node_modules ## format the sources and apply the linter's fixes
	@npx oxlint --fix pkg cmd test deploy proto
	@npx biome format --write .

generate: node_modules ## types, tables, codecs and descriptors from proto/
	@npx tsx proto/generator/main.ts

verify-generate: node_modules ## fail when generated files are stale
	@npx tsx proto/generator/main.ts --check

verify: node_modules ## run the static checks and the in-process tests
	@$(RUN_TESTS) verify unit

oracle: node_modules dist/coxswain.cjs ## replay recorded answers of a real API server: make oracle ORACLE_DIRS="dir ..." ONLY=glob
	@npx tsx test/parity/replay/run.ts

judge: node_modules ## compare the product's decisions with recorded ones of upstream's functions: make judge RECORDED="dir ..." ONLY=job,cron.next SHOW=3
	@npx tsx test/parity/decisions/main.ts

coverage: node_modules dist/coxswain.cjs ## ask every path and verb of the API, and write pkg/apiserver/COVERAGE.md
	@npx tsx test/parity/coverage/run.ts

bench: bench-startup bench-etcd bench-apiserver bench-dns bench-scheduler bench-controllers bench-proxy bench-nodes ## all benchmarks

bench-startup: node_modules dist/coxswain.cjs ## how long until the cluster and an app run, and what each process costs: PORT=7443 for another port than 6443, ALL_IN_ONE=1, QUICK=1
	@npx tsx test/bench/startup.ts

bench-etcd: node_modules dist/coxswain.cjs ## our etcd beside Debian's, as ratios: BENCH_SECONDS, BENCH_ROUNDS, BENCH_MEMBERS, ETCD_BIN
	@npx tsx test/bench/etcd/main.ts

bench-stalls: node_modules dist/coxswain.cjs ## measure the API server's longest event-loop stall for the worst inputs (ONLY=regexp), and with BENCH_PODS (10000) pods
	@npx tsx test/integration/limits/stalls.ts
	@npx tsx test/bench/apiserver/stalls.ts

bench-memory: node_modules dist/coxswain.cjs ## what kube-apiserver still holds after a load that leaves nothing behind: BENCH_SHARE=0.2, BENCH_SNAPSHOTS=dir
	@npx tsx test/bench/apiserver/memory.ts

bench-testing: build ## how long a test waits for its cluster, in its own process, in parallel workers and in a container: BENCH_RUNS, BENCH_PARALLEL, BENCH_CLUSTERS
	@TESTCONTAINERS_RYUK_DISABLED=true npx tsx test/bench/testing/main.ts

bench-apiserver: node_modules dist/coxswain.cjs ## kube-apiserver compared with a baseline server, or with KUBE_APISERVER_BIN: BENCH_PODS, BENCH_CALLS, BENCH_ROUNDS
	@npx tsx test/bench/apiserver/main.ts

bench-dns: node_modules dist/coxswain.cjs ## cluster DNS under dnsperf beside nsd, and how soon a new Service has its name: BENCH_SECONDS, NSD_BIN
	@npx tsx test/bench/dns/main.ts

bench-scheduler: node_modules dist/coxswain.cjs ## pods placed in a second on nodes that are made up, alone or beside KUBE_SCHEDULER_BIN: BENCH_NODES, BENCH_PODS, BENCH_KINDS
	@npx tsx test/bench/scheduler.ts

bench-controllers: node_modules dist/coxswain.cjs ## how soon kube-controller-manager has done much work at once, alone or beside KUBE_CONTROLLER_MANAGER_BIN: BENCH_ROUNDS
	@npx tsx test/bench/controllers.ts

bench-proxy: node_modules dist/coxswain.cjs ## how soon kube-proxy has 5,000 Services, and a change of one, in the kernel, alone or beside KUBE_PROXY_BIN, as root: BENCH_SERVICES, BENCH_CHANGES, BENCH_STARTS, BENCH_WAYS
	@unshare --net npx tsx test/bench/proxy/main.ts

bench-node: node_modules dist/coxswain.cjs ## what the kubelet adds to the runtime's time for a pod's start, and its memory and CPU time: BENCH_STARTS, BENCH_PODS, PORT=7443
	@npx tsx test/bench/node/main.ts

bench-nodes: node_modules dist/coxswain.cjs ## a control plane with nodes that are made up, 30 pods on each, and pods that are replaced all the time: BENCH_NODES, BENCH_CHURN, BENCH_SECONDS
	@npx tsx test/bench/nodes/main.ts

clean: ## remove what was built (not the cluster: make down)
	@rm -rf dist .cache
