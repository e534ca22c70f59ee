# Jackdaw: the commands of this repository. `make` lists them.
SHELL := /bin/bash
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:
# `npm ci` installs the version of Node that the lock file pins, which the single program and the test image contain
export PATH := $(CURDIR)/node_modules/.bin:$(PATH)

STATE := $(or $(CLUSTER_STATE),/var/tmp/testcluster)
sources = $(shell find src -type f ! -name '*.test.ts' ! -name '*_test.py' ! -name '*.pyc' 2>/dev/null) $(wildcard manifests/*.yaml charts/*/files/value-*.json)
# tests discard their worlds, and every core has a worker: few, uninterrupted collections cost half as much as V8's defaults
test_heap = --single-threaded-gc --min-semi-space-size=64 --max-semi-space-size=64 --heap-growing-percent=400 --no-allocation-site-pretenuring --no-incremental-marking --no-flush-bytecode
# a plan allocates 50 MB
crash_heap = $(test_heap) --min-semi-space-size=128 --max-semi-space-size=128
# jest loads the code again for each file, so V8 would optimize most functions only to discard them; and V8's cache of compiled code would keep all modules of every file alive
jest_compiler = --no-compilation-cache --no-turbofan --invocation-count-for-maglev=3000 --invocation-count-for-feedback-allocation=40
# a suite keeps its code for minutes, so V8 may optimize the hottest functions
suite_compiler = $(jest_compiler) --turbofan --invocation-count-for-turbofan=15000
unit_tests = TEST_PART=$(1) V8_OPTIONS="$(test_heap) $(suite_compiler)" npm run --silent unit -- \
  --testMatch='**/*.{test,suite}.ts' --filter=$(CURDIR)/test/support/suite-filter.cjs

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

left_out = make test leaves out the crash tests, most tests of the operator and of the commands, and the checks for unused code and spelling; make test-all runs them too

.PHONY: test
test: install ## runs lint, types and the quick tests: the library, the pages, and each kind up to Ready; ends with "N passed, N failed"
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
	@$(call unit_tests,all)

changed_files = $(shell git diff --name-only --diff-filter=d $(or $(SINCE),HEAD); git ls-files --others --exclude-standard)
# these read their files instead of importing them, so jest cannot tell when they are affected
page_tests = test/repository/repository.test.ts test/pages/inline-commands.test.ts test/pages/page-manifests.test.ts
python_tests = $(shell grep -rl --include='*.test.ts' has-python.ts src)

.PHONY: test-changed
test-changed: install ## runs lint, types, spelling, the tests of the pages, and the unit tests that import an uncommitted change; SINCE=main includes a branch's commits
	@git rev-parse --quiet --verify '$(or $(SINCE),HEAD)^{commit}' >/dev/null || { echo "make test-changed: SINCE is '$(SINCE)'; give a commit or a branch" >&2; exit 1; }
	npm run --silent lint
	npm run --silent spelling
	@V8_OPTIONS="$(test_heap) $(jest_compiler)" npm run --silent unit -- --findRelatedTests $(page_tests) $(filter src/% test/% tools/generate/%,$(changed_files)) \
	  $(if $(filter %.py,$(changed_files)),$(python_tests))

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
crash_options = $(ARGS) $(if $(EVERY),--every=$(EVERY)) $(share_options) $(if $(MINUTES),--minutes=$(MINUTES))

build/crash.mjs build/properties.mjs build/write-golden.mjs: build/%.mjs: dist/main.mjs $(crash_sources)
	@node test/support/bundle.mjs test/crash/$*.ts $@

.PHONY: golden
golden: build/write-golden.mjs ## writes the expected objects (test/builders/golden) and the expected results of workloads (test/crash/golden); ARGS="client pool" writes the workloads with one of these in their names, ARGS=--missing resolves merge conflicts
	@$(if $(ARGS),,npm run --silent golden-objects)
	@node --enable-source-maps build/write-golden.mjs $(ARGS)

.PHONY: crash-changed
crash-changed: build/crash.mjs ## runs every plan without a fault, then for at most 10 minutes all plans of the workloads that a change can affect; MINUTES=30
	@node $(crash_heap) --enable-source-maps build/crash.mjs --changed --turn=$(or $(TURN),$(turn_of_commit)) $(if $(MINUTES),--minutes=$(MINUTES))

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
test-rest: install ## runs what `make test` leaves out of `make test-all`
	$(slower_checks)
	@$(call unit_tests,rest)

.PHONY: test-python
test-python: install ## runs the tests of the Pods' Python with the first python3 in PATH
	@python3 --version
	@V8_OPTIONS="$(test_heap) $(jest_compiler)" npm run --silent unit -- --runTestsByPath $(python_tests)

.PHONY: crash
crash: build/crash.mjs build/properties.mjs ## runs every crash plan, then properties (fewer with SHARE); ARGS="create-3-mons write:kill:17" runs one plan, SHARE=4 one in four (TURN=1, 2 and 3 the others; TURN=commit rotates by the commit's day), EVERY=1 every fault at each answer and each change
	@node $(crash_heap) --enable-source-maps build/crash.mjs $(crash_options)
	@$(if $(ARGS),,node --enable-source-maps build/properties.mjs --runs $(if $(SHARE),25,150) --seed 20261123)

.PHONY: crash-coverage
crash-coverage: build/crash.mjs ## records for `make crash-changed` which functions each workload executes under faults; SHARE=25 is quicker, and misses rare paths
	@$(if $(ARGS),,rm -rf build/crash-coverage)
	@node $(crash_heap) --enable-source-maps build/crash.mjs --coverage $(crash_options)

.PHONY: properties
properties: build/properties.mjs ## runs random sequences of edits, kills and losses; ARGS="--runs 1000", ARGS="--seed S --path P", ARGS="months --runs 100 --jobs 2"
	@node --enable-source-maps build/properties.mjs $(ARGS)

.PHONY: degraded
degraded: install ## makes each ordinary change in clusters with a lasting fault, and counts what each fault costs in an hour; CELLS="^deadDisk" runs the cells whose titles match, CELLS=costs only counts
	@V8_OPTIONS="$(test_heap) $(suite_compiler)" npm run --silent unit -- --testMatch='**/test/degraded/*.long.ts' $(if $(CELLS),-t '$(CELLS)')

.PHONY: mistakes
mistakes: install ## deletes and renames each object of each default installation, and checks that no data is lost; needs helm and kubectl; CELLS="^charts.*Namespace" runs the cells whose titles match
	@V8_OPTIONS="$(test_heap) $(suite_compiler)" npm run --silent unit -- --testMatch='**/test/mistakes/all-cells.long.ts' $(if $(CELLS),-t '$(CELLS)')

.PHONY: mutants
mutants: install ## inserts known bugs, one at a time, and prints which test catches each; ARGS="password gate" runs some of them, SHARE=3 one in three (TURN as for crash; TURN=commit begins with those whose file or test has changed)
	@V8_OPTIONS="$(test_heap) $(jest_compiler)" node test/crash/mutants.mjs $(ARGS) $(share_options) $(if $(filter commit,$(TURN)),--changed-first)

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

.PHONY: e2e-kernel
e2e-kernel: image ## runs the tests of test/e2e/kernel, on a node with its own kernel: device-mapper, udev, reboots, kernel mounts; T=volumes runs one file
	@test/cluster/kernel-node build
	@trap 'test/cluster/cluster down --purge' EXIT; npm run --silent e2e-all -- \
	  --testPathIgnorePatterns=/node_modules/ --testTimeout=900000 --testPathPatterns=test/e2e/kernel/$(T)

.PHONY: e2e-csi
e2e-csi: image single ## runs the tests of test/e2e/csi, the quick start and mounted volumes, with the real CSI drivers from the folder CSI_IMAGES=…; T=quick-start runs one file
	@node --disable-warning=ExperimentalWarning test/e2e/csi/check-images.ts
	@test/cluster/kernel-node build
	@trap 'test/cluster/cluster down --purge' EXIT; npm run --silent e2e-all -- \
	  --testPathIgnorePatterns=/node_modules/ --testTimeout=1200000 --testPathPatterns=test/e2e/csi/$(T)

chapters = operator witnesses reboot disk full backup rook ceph power restore life
chosen_chapters = $(or $(T),$(chapters))

.PHONY: e2e-database
e2e-database: image ## takes PostgreSQL through updates, failures and a move from Rook, with the folders CSI_IMAGES=…, ROOK=… and VOLSYNC=…; T="disk power" runs some chapters
	$(if $(filter-out $(chapters),$(T)),$(error T is '$(T)'; give some of: $(chapters)))
	@node --disable-warning=ExperimentalWarning test/e2e/csi/check-images.ts
	@test/cluster/kernel-node build
	@trap 'test/cluster/cluster down --purge' EXIT; CHAPTERS='$(chosen_chapters)' npm run --silent e2e-all -- \
	  --testPathIgnorePatterns=/node_modules/ --testTimeout=1800000 --testPathPatterns=test/e2e/database/database \
	  --testNamePattern=" ($$(echo $(chosen_chapters) | tr ' ' '|')):"

.PHONY: e2e-nodes
e2e-nodes: image single ## runs the tests of test/e2e/nodes: Linux 6.12, enforced NetworkPolicies, the real exporter and alerts, with the folders CSI_IMAGES=…, KUBE_ROUTER=…, CEPH_EXPORTER=… and PROMETHEUS_OPERATOR=…
	@node --disable-warning=ExperimentalWarning test/e2e/csi/check-images.ts
	@test/cluster/kernel-node build
	@trap 'test/cluster/cluster down --purge' EXIT; npm run --silent e2e-all -- \
	  --testPathIgnorePatterns=/node_modules/ --testTimeout=1200000 --testPathPatterns=test/e2e/nodes/$(T)

.PHONY: e2e-flux
e2e-flux: image ## runs the charts under the real controllers of Flux from the folder FLUX=…, and moves from the Rook in ROOK=… and back, with ceph-csi-operator from CSI_IMAGES=…
	@trap 'test/cluster/cluster down --purge' EXIT; npm run --silent e2e-all -- \
	  --testPathIgnorePatterns=/node_modules/ --testTimeout=1200000 --testPathPatterns='test/e2e/long/under-flux.*$(T)'

.PHONY: e2e-rook
e2e-rook: image single ## runs the single program and recoveries under the real operator of Rook, whose manifests and image are in the folder ROOK=…; T=commands runs one file
	@trap 'test/cluster/cluster down --purge' EXIT; npm run --silent e2e-all -- \
	  --testPathIgnorePatterns=/node_modules/ --testPathPatterns='test/e2e/long/$(T).*-under-rook'

.PHONY: e2e-argo
e2e-argo: image ## runs the charts under the real Argo CD, whose programs are in the folder ARGO_CD=…, with the real CSI drivers from CSI_IMAGES=…
	@node --disable-warning=ExperimentalWarning test/e2e/csi/check-images.ts
	@test/cluster/kernel-node build
	@trap 'test/cluster/cluster down --purge' EXIT; npm run --silent e2e-all -- \
	  --testPathIgnorePatterns=/node_modules/ --testTimeout=1200000 --testPathPatterns=test/e2e/long/under-argo-cd

.PHONY: e2e-multus
e2e-multus: image ## runs a cluster on networks of the real Multus, whose program is in the folder MULTUS=…, with the real CSI drivers from CSI_IMAGES=…
	@node --disable-warning=ExperimentalWarning test/e2e/csi/check-images.ts
	@test/cluster/kernel-node build
	@trap 'test/cluster/cluster down --purge' EXIT; npm run --silent e2e-all -- \
	  --testPathIgnorePatterns=/node_modules/ --testTimeout=1200000 --testPathPatterns=test/e2e/long/with-multus

.PHONY: e2e-cosi
e2e-cosi: image ## claims, uses and deletes a bucket with the real programs of COSI, whose manifests and images are in the folder COSI=…
	@trap 'test/cluster/cluster down --purge' EXIT; npm run --silent e2e-all -- \
	  --testPathIgnorePatterns=/node_modules/ --testPathPatterns=test/e2e/long/with-cosi

.PHONY: chaos
chaos: ## runs real faults on the real test cluster, during a roll-out and under a client that writes; MINUTES=30, SEED=7 repeats a sequence
	@CHAOS_MINUTES=$(or $(MINUTES),30) CHAOS_SEED=$(or $(SEED),$$RANDOM) $(MAKE) --no-print-directory e2e-all T=long/chaos.test

##@ Measurements

.PHONY: bench
bench: image ## measures bring-up, an idle operator, and the pauses of clients in updates and failures, on 3 nodes; OTHERS=folder compares another operator, ONLY="rest drain", RUNS=5, OPTIONS=own or fast-failover
	@trap 'test/cluster/cluster down --purge' EXIT; node --disable-warning=ExperimentalWarning test/bench/operators.ts

.PHONY: bench-memory
bench-memory: dist/main.mjs ## measures the operator's memory with 5,000 Pods, Secrets and ConfigMaps of other applications and without them, on a simulated API server
	@node test/support/bundle.mjs test/bench/memory.ts build/memory.mjs && node --enable-source-maps build/memory.mjs

.PHONY: bench-capacity
bench-capacity: install ## measures the CPU time of `jackdaw capacity` with up to 5,000 OSDs
	@node test/support/bundle.mjs test/bench/capacity.ts build/capacity.mjs && node --enable-source-maps build/capacity.mjs

.PHONY: bench-commands
bench-commands: install ## measures the CPU time of `jackdaw status` and `disks` with up to 5,000 OSDs, and of `volumes --io` with up to 3,000 claims
	@for each in slow-disks volumes-io; do \
	  node test/support/bundle.mjs test/bench/$$each.ts build/$$each.mjs && node --enable-source-maps build/$$each.mjs || exit; done

.PHONY: bench-volumes
bench-volumes: ## measures what erasure coding, encrypted connections and object maps cost, on three real OSDs without Kubernetes; needs root and test/cluster/build
	@test/cluster/ceph-alone sid python3 -c "$$(cat test/bench/volume_settings.py)"

.PHONY: bench-curry
bench-curry: install ## measures start and memory of programs that cook the example's curry, with the current context or KUBECONFIG=…; ARGS="'node main.ts' ./other"
	@node test/support/bundle.mjs test/bench/curry.ts build/bench-curry.mjs && node --enable-source-maps build/bench-curry.mjs $(ARGS)

.PHONY: patterns
patterns: install ## measures the lines and requests of the examples and of a CephCluster, on the simulated cluster
	@node test/support/bundle.mjs test/examples/patterns.ts build/patterns.mjs && node --enable-source-maps build/patterns.mjs

.PHONY: scale
scale: dist/main.mjs ## measures the operator with up to 5,000 OSDs, and 3,000 pools, clients and bucket claims, on the simulated cluster, and counts the rounds of an update, and the commands for 20 and 200 objects of each kind; ARGS="pools osds=100,400 rounds arrivals CephClient=5,50", RUNS=5, MINUTES=0
	@node test/support/bundle.mjs test/bench/scale.ts build/scale.mjs && node --enable-source-maps build/scale.mjs $(ARGS)

.PHONY: soak
soak: install ## checks that the operator does not grow in 24 simulated hours of namespaces, flaps, drains and updates; HOURS=3
	@for each in soak soak-operator; do node test/support/bundle.mjs test/bench/$$each.ts build/$$each.mjs || exit; done
	@node --enable-source-maps build/soak.mjs $(HOURS)

##@ The manual, releases and recordings

tools/site/node_modules/.package-lock.json: tools/site/package-lock.json tools/site/package.json
	cd tools/site && npm ci --no-progress --ignore-scripts
	@touch $@

.PHONY: site
site: tools/site/node_modules/.package-lock.json ## builds the manual as a site with a search: build/site; SITE_BASE=/jackdaw if it is served below that path
	@cd tools/site && node_modules/.bin/vitepress build

.PHONY: test-site
test-site: site ## follows the site's navigation and uses its search in headless Chromium; CHROMIUM=/usr/bin/chromium
	@node --test tools/site/site.test.mjs

.PHONY: recording
recording: dist/main.mjs ## records `make demo` into docs/images/demo.svg, and `jackdaw status` after a loss of power into docs/images/status.svg
	@node test/support/record-demo.mjs docs/images/demo.svg docs/images/status.svg

.PHONY: single
single: build/single/jackdaw ## builds the command as one program for this machine, which needs no Node: build/single/jackdaw

build/single/jackdaw: node_modules/.package-lock.json tools/build.mjs tools/sbom.mjs $(sources)
	node tools/build.mjs --single

.PHONY: record-release
record-release: ## records the clusters, offers, programs and a backup of a release, for the tests of later ones; COMMIT=v0.6.0 (HEAD by default), FILE=test/crash/releases/0.6.0.txt
	@node test/support/bundle.mjs test/crash/releases/record.ts build/record-release.mjs
	@node --enable-source-maps build/record-release.mjs $(FILE)

.PHONY: record-openapi
record-openapi: cluster install ## records the schemas of the built-in kinds from a running API server (KUBECONFIG, or a test cluster that it starts)
	@node test/support/bundle.mjs test/support/record-openapi.ts build/openapi/bin/record.mjs && node --enable-source-maps build/openapi/bin/record.mjs

.PHONY: trace
trace: cluster install ## records a real bring-up into test/trace, with which a test compares the simulated Ceph
	@node test/support/bundle.mjs test/trace/record.ts build/trace/bin/record.mjs && node --enable-source-maps build/trace/bin/record.mjs

.PHONY: record-ceph
record-ceph: cluster ## records commands, options and metrics of both Ceph releases, with which tests compare the simulated Ceph and the alert rules
	@record() { test/cluster/ceph-alone $$1 python3 -c "$$(cat $$2)" >build/ceph-facts 2>build/ceph-facts.log || { tail -5 build/ceph-facts.log >&2; exit 1; }; cp build/ceph-facts $$3; }; \
	for ceph in sid:20.2.4 trixie:18.2.7; do \
	  record $${ceph%:*} test/ceph-facts/record.py src/simceph/facts/$${ceph#*:}.txt; \
	  record $${ceph%:*} test/ceph-facts/record-metrics.py test/ceph-facts/metrics-$${ceph#*:}.txt; done
	@wc -l src/simceph/facts/*.txt test/ceph-facts/*.txt
