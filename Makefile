# Jackdaw: the commands of this repository. `make` lists them.
SHELL := /bin/bash
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:
# `npm ci` installs the version of Node that the lock file pins, which the single program and the test image contain
export PATH := $(CURDIR)/node_modules/.bin:$(PATH)

STATE := $(or $(CLUSTER_STATE),/var/tmp/testcluster)
sources = $(shell find src -type f ! -name '*.test.ts' ! -name '*_test.py' ! -name '*.pyc' 2>/dev/null) $(wildcard manifests/*.yaml charts/*/files/value-*.json)
# a crash plan allocates 50 MB and then discards its world, so few, uninterrupted collections cost least
crash_heap = --single-threaded-gc --min-semi-space-size=128 --max-semi-space-size=128 --heap-growing-percent=400 --no-allocation-site-pretenuring --no-incremental-marking --no-flush-bytecode
# the time limit only ends a test that hangs, so it is long enough for a busy machine
jest = npm run --silent unit -- --testTimeout=120000
unit_tests = TEST_PART=$(1) $(jest) --testMatch='**/*.{test,suite}.ts' --filter=$(CURDIR)/test/suites/filter.cjs $(ARGS)

##@ A first contribution

.PHONY: help
help: ## lists the commands (the default)
	@awk -F ':.*## ' '/^##@ / { printf "\n%s\n", substr($$0, 5) } /^[-a-z0-9]+:.*## / { printf "  make %-14s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: install
install: node_modules/.package-lock.json ## installs the npm packages and the pinned Node 26, if they are missing or old

node_modules/.package-lock.json: package-lock.json package.json
	@command -v npm >/dev/null || { echo "make install: npm is missing: install Node.js 26 or later" >&2; exit 1; }
	npm ci --no-progress
	@touch $@

.PHONY: demo
demo: dist/main.mjs ## runs the operator on a simulated cluster, with nothing but Node; ARGS="--nodes 100 --osds-per-node 10", ARGS=--once
	@exec node dist/main.mjs demo $(ARGS)

left_out = make test leaves out the slow files that test/suites lists, and the checks for unused code and spelling; make test-all runs them too

.PHONY: test
test: install ## runs lint, types and all unit tests that are not marked as slow; ends with "N passed, N failed"; ARGS=--coverage
	npm run --silent lint
	@LEFT_OUT="$(left_out)" $(call unit_tests,quick)

define slower_checks
npm run --silent unused & npm run --silent spelling; spelling=$$?; wait $$! && exit $$spelling
@missing=$$(for each in promtool ruff mypy shellcheck actionlint; do command -v $$each >/dev/null || printf ' %s' $$each; done); \
  [ -z "$$missing" ] || echo "make $@: skips the checks that need these programs, which are not installed:$$missing"
endef

.PHONY: test-all
test-all: install ## runs lint, types, unused code, spelling, and all unit and contract tests; ends with "N passed, N failed"
	npm run --silent lint
	$(slower_checks)
	@$(call unit_tests,)

.PHONY: build
build: dist/main.mjs ## bundles the operator: dist/main.mjs

dist/main.mjs: node_modules/.package-lock.json tools/build.mjs tools/sbom.mjs $(sources)
	npm run --silent build
	@touch $@

.PHONY: manifests
manifests: install ## generates the CRDs and CSI drivers in manifests/, files in charts/, and docs/reference/
	npm run --silent manifests

crash_sources = $(wildcard test/crash/*.ts test/crash/workloads/*.ts test/crash/properties/*.ts test/crash/releases/*.ts test/crash/*.mjs test/kinds/*/*.ts)
# from the commit's code, so that a rebase or an edit of a page runs the same plans
turn_of_commit = $(shell git rev-parse HEAD:src HEAD:test 2>/dev/null | cksum | cut -d' ' -f1)
# the day on which the commit was written, so that an edit cannot replace a share that has failed
day_of_commit = $(shell echo $$(($$(git log -1 --format=%at 2>/dev/null || date +%s) / 86400)))
share_options = $(if $(SHARE),--share=$(SHARE)) $(if $(TURN),--turn=$(TURN:commit=$(day_of_commit)))
crash_options = $(ARGS) $(if $(EVERY),--every=$(EVERY)) $(share_options) $(if $(MINUTES),--minutes=$(MINUTES)) \
  $(if $(filter --changed,$(ARGS)),--turn=$(turn_of_commit))

build/crash.mjs build/properties.mjs build/write-golden.mjs: build/%.mjs: dist/main.mjs $(crash_sources)
	@node test/support/bundle.mjs test/crash/$*.ts $@

.PHONY: golden
golden: build/write-golden.mjs ## writes the expected objects (test/builders/golden) and the expected results of workloads (test/crash/golden); ARGS="client pool" writes the workloads with one of these in their names, ARGS=--missing resolves merge conflicts
	@$(if $(ARGS),,npm run --silent golden-objects)
	@node --enable-source-maps build/write-golden.mjs $(ARGS)

##@ Run it

.PHONY: run
run: dist/main.mjs ## runs the operator outside the cluster, with the current context or KUBECONFIG=…
	@exec node --enable-source-maps dist/main.mjs operator

.PHONY: watch
watch: install ## like `run`, but builds and restarts the operator after each edit in src/
	@exec node tools/watch.mjs

.PHONY: plan
plan: dist/main.mjs ## prints what the operator would do in a cluster, and changes nothing, with the current context or KUBECONFIG=…; ARGS="--output json"
	@node dist/main.mjs plan $(ARGS) || [ $$? = 2 ]

.PHONY: up
up: image ## starts a 3-node Kubernetes with the operator and a Ready CephCluster, and leaves it running
	@node --disable-warning=ExperimentalWarning test/e2e/up.ts

.PHONY: down
down: ## removes what `up` started, and keeps what `cluster` and `image` built
	@test/cluster/cluster down --purge

.PHONY: examples
examples: install ## shows the controllers of src/library/examples on an embedded cluster; ARGS=rollout shows one
	@node test/support/bundle.mjs test/examples/run.ts build/examples.mjs && node --enable-source-maps build/examples.mjs $(ARGS)

##@ Further checks without a cluster

.PHONY: test-rest
test-rest: install ## runs what CI adds to `make test`: unused code, spelling, and the slow unit tests
	$(slower_checks)
	@$(call unit_tests,slow)

.PHONY: crash
crash: build/crash.mjs build/properties.mjs ## runs every crash plan, then properties (fewer with SHARE); ARGS="create-3-mons write:kill:17" runs one plan, SHARE=4 one in four (TURN=1, 2 and 3 the others; TURN=commit rotates by the commit's day), EVERY=1 every fault at each answer and each change; ARGS=--coverage records what each workload executes, and ARGS=--changed then runs those that a change can affect
	@$(if $(filter-out --coverage,$(or $(ARGS),none)),,rm -rf build/crash-coverage)
	@node $(crash_heap) --enable-source-maps build/crash.mjs $(crash_options)
	@$(if $(ARGS),,node --enable-source-maps build/properties.mjs --runs $(if $(SHARE),25,150) --seed 20261123)

.PHONY: properties
properties: build/properties.mjs ## runs random sequences of edits, kills and losses; ARGS="--runs 1000", ARGS="--seed S --path P", ARGS="months --runs 100 --jobs 2"
	@node --enable-source-maps build/properties.mjs $(ARGS)

.PHONY: degraded
degraded: install ## makes each ordinary change in clusters with a lasting fault, and counts what each fault costs in an hour; CELLS="^deadDisk" runs the cells whose titles match, CELLS=costs only counts
	@$(jest) --testMatch='**/test/degraded/*.long.ts' $(if $(CELLS),-t '$(CELLS)')

.PHONY: mistakes
mistakes: install ## deletes and renames each object of each default installation, and checks that no data is lost; needs helm and kubectl; CELLS="^charts.*Namespace" runs the cells whose titles match
	@$(jest) --testMatch='**/test/mistakes/all-cells.long.ts' $(if $(CELLS),-t '$(CELLS)')

.PHONY: mutants
mutants: install ## inserts known bugs, one at a time, and prints which test catches each; ARGS="password gate" runs some of them, SHARE=3 one in three (TURN as for crash; TURN=commit begins with those whose file or test has changed)
	@node test/crash/mutants.mjs $(ARGS) $(share_options) $(if $(filter commit,$(TURN)),--changed-first)

.PHONY: audit
audit: install ## asks npm's registry for known vulnerabilities of the packages that ship, including the bundled ones
	@node tools/build.mjs --library
	@node tools/audit.mjs

##@ Tests on real Kubernetes and Ceph

.PHONY: cluster
cluster: ## builds the test cluster: Kubernetes, etcd, CoreDNS and the Ceph images; KUBERNETES=1.30 chooses the version, also for the other commands
	@test/cluster/build

.PHONY: image
image: dist/main.mjs cluster ## builds the operator's image for the test cluster
	@test/cluster/operator-image

# the files that need no cluster use the time in which the others wait for Ceph, and report after them
in_lanes = log=$$(mktemp); E2E_LANE=alone nice npm run --silent $(1) >$$log 2>&1 & E2E_LANE=cluster npm run --silent $(1); \
  first=$$?; wait $$!; second=$$?; cat $$log; rm $$log; exit $$((first || second))
end_to_end = trap 'test/cluster/cluster down --purge' EXIT; $(if $(T)$(E2E_SHARD),npm run --silent $(1) -- $(T),$(in_lanes))

.PHONY: e2e
e2e: image ## runs the end-to-end tests on real Kubernetes and real Ceph on this machine; T=one-node runs one file of test/e2e, E2E_SHARD=1/4 the first of four shares
	@$(call end_to_end,e2e)

.PHONY: e2e-all
e2e-all: image ## runs all end-to-end tests, including test/e2e/long, and says of each file whether it has passed; E2E_SHARD=1/6 runs the first of six shares
	@$(call end_to_end,e2e-all)

# these tests are not a part of `make e2e-all`: $(call apart,MILLISECONDS,PATTERN OF THEIR PATHS)
apart = trap 'test/cluster/cluster down --purge' EXIT; npm run --silent e2e-all -- \
  --testPathIgnorePatterns=/node_modules/ --testTimeout=$(1) --testPathPatterns='test/e2e/$(2)'
prepare_drivers = node --disable-warning=ExperimentalWarning test/e2e/csi/check-images.ts && test/cluster/kernel-node build
# stops with a message unless the variable has one of the words: $(call check_choice,VARIABLE,WORDS)
check_choice = $(if $(and $(filter 1,$(words $($(1)))),$(filter $(2),$($(1)))),,$(error $(1) is '$($(1))'; give one of: $(2)))

.PHONY: e2e-kernel
e2e-kernel: image ## runs the tests of test/e2e/kernel, on a node with its own kernel: device-mapper, udev, reboots, kernel mounts; T=volumes runs one file
	@test/cluster/kernel-node build
	@$(call apart,900000,kernel/$(T))

groups = csi nodes rook flux argo multus cosi
files_of_csi = csi/$(T)
files_of_nodes = nodes/$(T)
files_of_rook = long/$(T).*-under-rook
files_of_flux = long/under-flux.*$(T)
files_of_argo = long/under-argo-cd.*$(T)
files_of_multus = long/with-multus
files_of_cosi = long/with-cosi

.PHONY: e2e-group
e2e-group: $(if $(filter $(groups),$(GROUP)),image) $(if $(filter csi nodes rook,$(GROUP)),single) ## runs tests with other projects' programs, which docs/develop/testing.md lists: GROUP=csi, nodes, rook, flux, argo, multus or cosi; T=quick-start runs one file
	$(call check_choice,GROUP,$(groups))
	@$(if $(filter csi nodes argo multus,$(GROUP)),$(prepare_drivers))
	@$(call apart,$(if $(filter rook cosi,$(GROUP)),300000,1200000),$(files_of_$(GROUP)))

chapters = operator witnesses reboot disk full backup rook ceph power restore life
chosen_chapters = $(or $(T),$(chapters))

.PHONY: e2e-database
e2e-database: image ## takes PostgreSQL through updates, failures and a move from Rook, with the folders CSI_IMAGES=…, ROOK=… and VOLSYNC=…; T="disk power" runs some chapters
	$(if $(filter-out $(chapters),$(T)),$(error T is '$(T)'; give some of: $(chapters)))
	@$(prepare_drivers)
	@export CHAPTERS='$(chosen_chapters)'; $(call apart,1800000,database/database) \
	  --testNamePattern=" ($$(echo $(chosen_chapters) | tr ' ' '|')):"

.PHONY: chaos
chaos: ## runs real faults on the real test cluster, during a roll-out and under a client that writes; MINUTES=30, SEED=7 repeats a sequence
	@CHAOS_MINUTES=$(or $(MINUTES),30) CHAOS_SEED=$(or $(SEED),$$RANDOM) $(MAKE) --no-print-directory e2e-all T=long/chaos.test

##@ Measurements

.PHONY: bench
bench: image ## measures bring-up, an idle operator, and the pauses of clients in updates and failures, on 3 nodes; OTHERS=folder compares another operator, ONLY="rest drain", RUNS=5, OPTIONS=own, DEVICE_CLASS=ssd
	@trap 'test/cluster/cluster down --purge' EXIT; node --disable-warning=ExperimentalWarning test/bench/operators.ts

# bundles a program of the tests, and runs it: $(call run_bundled,FILE,ARGUMENTS)
bundle = node test/support/bundle.mjs $(1) build/$(basename $(notdir $(1))).mjs
run_bundled = $(bundle) && node --enable-source-maps build/$(basename $(notdir $(1))).mjs $(2)

measure_memory = $(call run_bundled,test/bench/memory.ts)
measure_soak = $(call bundle,test/bench/soak-operator.ts) && $(call run_bundled,test/bench/soak.ts,$(HOURS))
measure_commands = $(call run_bundled,test/bench/slow-disks.ts) && $(call run_bundled,test/bench/volumes-io.ts)
measure_capacity = $(call run_bundled,test/bench/capacity.ts)
measure_volumes = test/cluster/ceph-alone sid python3 -c "$$(cat test/bench/volume_settings.py)"
measure_handovers = node --disable-warning=ExperimentalWarning test/bench/mds-handovers.ts $(ARGS)
measure_curry = $(call run_bundled,test/bench/curry.ts,$(ARGS))

.PHONY: measure
measure: dist/main.mjs ## runs a small benchmark of docs/develop/measurements.md: WHAT=memory, soak, commands, capacity, volumes, handovers or curry
	$(call check_choice,WHAT,memory soak commands capacity volumes handovers curry)
	@$(measure_$(WHAT))

.PHONY: patterns
patterns: install ## measures the lines and requests of the examples and of a CephCluster, on the simulated cluster
	@$(call run_bundled,test/examples/patterns.ts)

.PHONY: scale
scale: dist/main.mjs ## measures the operator with up to 5,000 OSDs, and 3,000 pools, clients and bucket claims, on the simulated cluster, and counts the rounds of an update, and the commands for 20 and 200 objects of each kind; ARGS="pools osds=100,400 rounds arrivals CephClient=5,50", RUNS=5, MINUTES=0
	@$(call run_bundled,test/bench/scale.ts,$(ARGS))

##@ The manual, releases and recordings

tools/site/node_modules/.package-lock.json: tools/site/package-lock.json tools/site/package.json
	cd tools/site && npm ci --no-progress --ignore-scripts
	@touch $@

.PHONY: site
site: tools/site/node_modules/.package-lock.json ## builds the manual as a site with a search: build/site; SITE_BASE=/jackdaw if it is served below that path
	@cd tools/site && node_modules/.bin/vitepress build

.PHONY: single
single: build/single/jackdaw ## builds the command as one program for this machine, which needs no Node: build/single/jackdaw

build/single/jackdaw: node_modules/.package-lock.json tools/build.mjs tools/sbom.mjs $(sources)
	node tools/build.mjs --single

record_pictures = node test/support/record-demo.mjs docs/images/demo.svg docs/images/status.svg
record_release = node test/support/bundle.mjs test/crash/releases/record.ts build/record-release.mjs && node --enable-source-maps build/record-release.mjs $(FILE)
record_openapi = node test/support/bundle.mjs test/support/record-openapi.ts build/openapi/bin/record.mjs && node --enable-source-maps build/openapi/bin/record.mjs
record_trace = node test/support/bundle.mjs test/trace/record.ts build/trace/bin/record.mjs && node --enable-source-maps build/trace/bin/record.mjs
record_ceph = record() { test/cluster/ceph-alone $$1 python3 -c "$$(cat $$2)" >build/ceph-facts 2>build/ceph-facts.log || { tail -5 build/ceph-facts.log >&2; exit 1; }; cp build/ceph-facts $$3; }; \
  for ceph in sid:20.2.4 trixie:18.2.7; do \
    record $${ceph%:*} test/ceph-facts/record.py src/simceph/facts/$${ceph\#*:}.txt; \
    record $${ceph%:*} test/ceph-facts/record-metrics.py test/ceph-facts/metrics-$${ceph\#*:}.txt; done; \
  wc -l src/simceph/facts/*.txt test/ceph-facts/*.txt

.PHONY: record
record: install $(if $(filter pictures,$(WHAT)),dist/main.mjs) $(if $(filter openapi trace ceph,$(WHAT)),cluster) ## renews recorded files: WHAT=pictures (of the README), release (with COMMIT=v0.6.0), or openapi, trace and ceph, which record real programs for the simulations
	$(call check_choice,WHAT,pictures release openapi trace ceph)
	@$(record_$(WHAT))
