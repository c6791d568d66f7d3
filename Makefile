# make help prints each rule with the ## comment above it. CONTRIBUTING.md lists what the tests need besides Go.

SHELL      := bash
GO         ?= go
BIN        := bin/ktriage
STATICCHECK := honnef.co/go/tools/cmd/staticcheck@v0.8.2
ACTIONLINT := github.com/rhysd/actionlint/cmd/actionlint@v1.7.12

# Every target compiles with the settings of a release, so that they share the compiled packages.
# Without grpc's tracing pages the program is a sixth smaller. make lint and make check run go vet.
export CGO_ENABLED := 0
export GOFLAGS     := $(shell $(GO) env GOFLAGS) -trimpath -tags=grpcnotrace -vet=off

.PHONY: help build install size test e2e chaos chaos-steps matrix differential bench fuzz lint docs demo clean

## Build bin/ktriage as releases are built.
build:
	$(GO) build -ldflags '-s -w' -o $(BIN) ./cmd/ktriage

## Install ktriage into GOBIN, which is $(go env GOPATH)/bin by default.
install:
	$(GO) install -ldflags '-s -w' ./cmd/ktriage

## Fail if the gzipped binary is larger than MAXSIZE bytes. --ssh copies it to nodes that lack it.
MAXSIZE := 30000000
size: build
	@size=$$(gzip -c $(BIN) | wc -c); echo "$(BIN): $$size gzipped bytes of at most $(MAXSIZE)"; test $$size -le $(MAXSIZE)

# These tags leave out the test files whose imports are slow to compile. A -tags flag replaces the tags of GOFLAGS.
LIGHT := -tags=grpcnotrace,noetcd,nobrowser,nooracle

## Vet and test the packages that were edited since the commit SINCE, and replay the golden reports.
SINCE ?= HEAD
.PHONY: check
check:
	@edited=$$(.ci/edited '$(SINCE)') || exit; \
	own=$$(grep -v '^\./lab/' <<<"$$edited"); lab=$$(sed -n 's|^\./lab/|./|p' <<<"$$edited" | grep -vE '^\./(pending|cmd/onebinary)(/|$$)'); \
	unformatted=$$(gofmt -l $$edited </dev/null); test -z "$$unformatted" || { echo "gofmt: $$unformatted"; exit 1; }; \
	set -e; \
	if [[ -n $$own ]]; then (set -x; $(GO) vet $(LIGHT) $$own); fi; \
	if [[ -n $$lab ]]; then (set -x; cd lab; $(GO) vet -tags=grpcnotrace,kubeadm $$lab); fi; \
	lab=$$(grep -vE '$(LAB_CLUSTER_TESTS)' <<<"$$lab" || true); \
	if [[ -n $$own ]]; then (set -x; $(GO) test $(TESTFLAGS) -short $(LIGHT) $$own); fi; \
	if [[ -n $$lab ]]; then (set -x; cd lab; $(GO) test $(TESTFLAGS) -short $$lab); fi
	$(GO) test $(TESTFLAGS) -short $(LIGHT) ./internal/integration -run TestGolden

## Run the tests that need only Go or, with ALL_TIERS=1, those of every tier.
## TESTFLAGS is passed to go test, here and in the other test targets.
# The longest package starts first. With all tiers it mostly waits for etcd, so a third one runs beside it.
TESTFLAGS ?=
ALL_TIERS ?=
test:
	$(GO) test -timeout 30m $(TESTFLAGS) $(if $(ALL_TIERS),-p 3,-short $(LIGHT)) ./internal/integration ./...

## Run everything that is too slow for CI. A failed suite does not stop the next.
.PHONY: test-long
test-long:
	$(MAKE) -j1 --keep-going lint-long test-properties test-race test-race-long e2e-long e2e-kubeadm-long

## Run the property tests on every input, with SEED. make test runs a sample.
SEED ?= 1
.PHONY: test-properties
test-properties:
	$(GO) test $(TESTFLAGS) -timeout 1h ./internal/integration -run TestProperties -sample 0 -seed $(SEED)

## Run one tier of tests (see internal/dev/tier).
.PHONY: test-replay test-etcd test-large test-browser test-oracle test-ssh test-upstream test-corpus test-integration test-race test-race-long
using = $$(grep -rliE --include='*_test.go' 'tier\.($(1))' cmd checks collectors remediate internal | sed 's|^|./|; s|/[^/]*$$||' | sort -u)
test-replay test-etcd test-large test-browser test-oracle test-ssh test-upstream test-corpus: test-%:
	KTRIAGE_TEST_TIER=$* $(GO) test $(TESTFLAGS) -short -timeout 30m $(call using,$*)

## Run the seven tiers that make test leaves out.
test-integration:
	KTRIAGE_TEST_TIER=etcd,large,browser,oracle,ssh,upstream,corpus $(GO) test $(TESTFLAGS) -timeout 30m $(call using,etcd|large|browser|oracle|ssh|upstream|corpus)

## Run the race detector on the concurrent packages, or (long) on the whole program with real etcd.
# Neither replays the captures: internal/run covers that path.
test-race: CONCURRENT := ./collectors ./collectors/capture ./collectors/evidence ./collectors/live/... ./collectors/rounds \
	./remediate/... ./internal/cli ./internal/live/sshnode ./internal/fix ./internal/report/publish/... ./internal/run ./internal/analysis/pending
test-race-long: CONCURRENT := ./internal/integration
test-race test-race-long:
	CGO_ENABLED=1 KTRIAGE_TEST_TIER=etcd,ssh $(GO) test $(TESTFLAGS) -race -short -timeout 30m $(CONCURRENT)

## Test the labs' own code, and their grades of the recordings, without a cluster.
LAB_CLUSTER_TESTS := /(e2e|chaos|recovery)$$
.PHONY: test-lab
test-lab:
	cd lab && $(GO) test $(TESTFLAGS) -short $$($(GO) list ./... | grep -vE '$(LAB_CLUSTER_TESTS)')

## Build a release as a fork would, without publishing. Run the demo from a clone, the archive, the deb and krew.
.PHONY: test-install
test-install:
	.ci/install-test

## Test on real kubeadm clusters: the short form, the long form, or one part of the long form.
##   RUN=REGEXP  only these tests, here and in the process lab
.PHONY: e2e-kubeadm e2e-kubeadm-long e2e-kubeadm-faults e2e-kubeadm-recovery
e2e-kubeadm: SELECT := -short -timeout 30m
e2e-kubeadm-long: SELECT := -timeout 6h
e2e-kubeadm-faults: SELECT := -run TestFaults -timeout 90m
e2e-kubeadm-recovery: SELECT := -run TestThreeNodes/recovery -timeout 30m
e2e-kubeadm e2e-kubeadm-long e2e-kubeadm-faults e2e-kubeadm-recovery: build
	cd lab && $(GO) run ./cmd/lab kubeadm install $(if $(filter %-long,$@),-addons)
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) test $(TESTFLAGS) -tags grpcnotrace,kubeadm ./kubeadm/e2e -count=1 -v $(SELECT) $(if $(RUN),-run '$(RUN)')

## Test on the process lab: on prebuilt servers, or (long) on the newest Kubernetes, compiled.
# One package runs at a time, so that tests do not disturb each other's measurements.
.PHONY: e2e-long
e2e: SERVERS := -kubernetes 1.34
e2e: SELECT := -short -timeout 30m
e2e-long: SERVERS := -k3s
e2e-long: SELECT := -timeout 2h
e2e e2e-long: build
	cd lab && $(GO) run ./cmd/lab build -etcd
	cd lab && $(GO) run ./cmd/lab build $(SERVERS)
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) test $(TESTFLAGS) ./... -p 1 -count=1 -v $(SELECT) $(if $(RUN),-run '$(RUN)')
	cd lab/pending && $(GO) test $(TESTFLAGS) . -count=1 -v $(SELECT) $(if $(RUN),-run '$(RUN)') -probes 60 -cases 1000

## Inject, diagnose and repair every lab fault on a cluster with chronic trouble and earlier faults.
## Writes one section of lab/results/fault-matrix.md.
##   PRISTINE=1       use a clean cluster
##   RECORD=DIR       implies PRISTINE; save captures, as in internal/integration/testdata/recordings
##   RUN=REGEXP       run only these faults, and write no table
##   NODE=1           run on a node whose API server is down; captures go to RECORD/node
##   KUBERNETES=1.34  use that version; captures go to RECORD/1.34
PRISTINE   ?= $(RECORD)
RUN        ?=
NODE       ?=
RECORD     ?=
KUBERNETES ?=
matrix: build
	cd lab && $(GO) run ./cmd/lab build -kubernetes '$(KUBERNETES)'
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) run ./cmd/lab matrix -kubernetes '$(KUBERNETES)' $(if $(NODE),-node) $(if $(PRISTINE),-pristine) -run '$(RUN)' $(if $(RUN),,-o results/fault-matrix.md) $(if $(RECORD),-record $(abspath $(RECORD)))

## Run the repairs that doctor prints for the faults of both labs, and judge the cluster without ktriage.
## Writes lab/results/repairs.md. lab/results/trials keeps the results, so a stopped run of the same binary continues.
##   RUN=REGEXP    only these, such as ^kubeadm/ or process/webhook
##   DURING=8m     start no fault after that long
##   REPAIRFLAGS=  more options of lab repairs, such as -again or -slow
## With FAULTS or GENERATED, paste only the first repair, with and without a healthy record. Writes lab/results/first-repairs.md.
##   FAULTS=DIR    the scripted faults in this directory (see lab/docs/measurements.md)
##   GENERATED=40  that many breaking changes of SEED
##   BEFORE=FILE   an older ktriage, graded on the same faults
REPAIRFLAGS ?=
FAULTS      ?=
GENERATED   ?=
.PHONY: repairs
repairs: build
ifneq ($(FAULTS)$(GENERATED),)
	cd lab && $(GO) run ./cmd/lab repairs $(if $(FAULTS),-faults $(abspath $(FAULTS))) $(if $(GENERATED),-generated $(GENERATED) -seed $(SEED)) \
		$(if $(BEFORE),-ktriage before=$(abspath $(BEFORE))) -ktriage $(CURDIR)/$(BIN) -run '$(RUN)' $(if $(DURING),-for $(DURING)) -o results/first-repairs.md $(REPAIRFLAGS)
else
	cd lab && $(GO) run ./cmd/lab build -kubernetes 1.34
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) run ./cmd/lab repairs -run '$(RUN)' $(if $(DURING),-for $(DURING)) $(REPAIRFLAGS) -o results/repairs.md
endif

## Follow doctor through whole incidents under seeded conditions, and grade how each ends. Writes lab/results/incidents.md.
## It takes FAULTS, SEED, RUN, DURING and BEFORE as make repairs does.
##   INCIDENTFLAGS=  more options of lab incidents, such as -nodes 1
INCIDENTFLAGS ?=
.PHONY: incidents
incidents: build
	cd lab && $(GO) run ./cmd/lab incidents -faults '$(abspath $(FAULTS))' -seed $(SEED) $(if $(BEFORE),-ktriage before=$(abspath $(BEFORE))) \
		-ktriage $(CURDIR)/$(BIN) -run '$(RUN)' $(if $(DURING),-for $(DURING)) -o results/incidents.md $(INCIDENTFLAGS)

## Grade ktriage on seeded changes to real kubeadm clusters. Writes lab/results/generated-faults.md.
## A stopped run of the same binaries continues.
##   SEED=1           the order of the changes
##   BREAKING=40      stop after that many that break the cluster
##   BEFORE=FILE      an older ktriage, graded on the same trials
##   DURING=30m       start no trial after that long
##   GENERATEFLAGS=   more options of lab generate, such as -nodes 3 or -held-back
BREAKING      ?= 40
BEFORE        ?=
GENERATEFLAGS ?=
.PHONY: generated
generated: build
	cd lab && $(GO) run ./cmd/lab generate -seed $(SEED) -breaking $(BREAKING) $(if $(BEFORE),-ktriage before=$(abspath $(BEFORE))) -ktriage $(CURDIR)/$(BIN) $(if $(DURING),-for $(DURING)) $(GENERATEFLAGS) -o results/generated-faults.md

## Edit a seeded sample of all settings with ktriage fix. Fail if an edit ends verified and broken, or loses a pod or its file.
## Writes lab/results/edits.md. It also takes SEED, DURING and GENERATEFLAGS.
##   EDITS=30  the size of the sample
EDITS ?= 30
.PHONY: generated-edits
generated-edits: build
	cd lab && $(GO) run ./cmd/lab generate -fix -seed $(SEED) -edits $(EDITS) -ktriage $(CURDIR)/$(BIN) $(if $(DURING),-for $(DURING)) $(GENERATEFLAGS) -o results/edits.md

## Compare ktriage pending with the real kube-scheduler, and apply the changes that it proposes.
## Writes lab/results/pending.md.
##   CASES=2000         pods behind a real API server; the scheduler as a library gets ten times as many
##   STATE=FILE         continue where the last run stopped
##   DURING=15m         stop after that long
##   RUN=TestScheduler  leave the library out
CASES  ?= 2000
STATE  ?=
DURING ?=
differential:
	cd lab && $(GO) run ./cmd/lab build
	cd lab/pending && $(GO) test . -count=1 -timeout 3h -v -probes $(CASES) -cases $$(( 10 * $(CASES) )) $(if $(RUN),-run '$(RUN)') $(if $(STATE),-state $(abspath $(STATE))) $(if $(DURING),-for $(DURING)) -report $(CURDIR)/lab/results/pending.md

## Break real etcd clusters during a remediation, RUNS times (100 runs take an hour).
## Writes lab/results/chaos.md.
RUNS ?= 100
chaos: build
	cd lab && $(GO) run ./cmd/lab build -etcd
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) test ./chaos -run TestChaos -count=1 -parallel 4 -timeout 5h -v -runs $(RUNS) -report $(CURDIR)/lab/results/chaos.md

## Interrupt every step of the membership recipes and of --etcd-via exec; also writes chaos.md.
chaos-steps: build
	cd lab && $(GO) run ./cmd/lab build -etcd
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) test ./chaos -run TestInterruptedSteps -count=1 -parallel 6 -timeout 1h -v -every-step -report $(CURDIR)/lab/results/chaos.md

## Compare the effect of defragmentation on clients with that of PEER, a build of
## github.com/ahrtr/etcd-defrag. The databases have SIZES GiB; the directory BASE needs seven times that.
SIZES ?= 1,2
BASE  ?= /var/tmp
.PHONY: sidebyside
sidebyside: build
	cd lab && $(GO) run ./cmd/lab build -etcd
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) test ./chaos -run TestSideBySide -count=1 -timeout 2h -v -peer $(PEER) -sizes $(SIZES) -base $(BASE)

## Run the Go benchmarks.
bench:
	$(GO) test -run '^$$' -bench . -benchmem ./...

## Measure the cost of a run on simulated clusters of SCALE nodes.
## SCALE=real adds 1,000 nodes and 20,000 pods, or what REAL says, to the running lab and measures there.
## PEERS lists other programs to measure, as "NAME=COMMAND".
SCALE ?= 1000,2000,5000
REAL  ?=
PEERS ?=
.PHONY: bench-scale
bench-scale: build
	cd lab && $(GO) run ./cmd/scale $(if $(filter real,$(SCALE)),real $(REAL),served -nodes $(SCALE)) -ktriage $(CURDIR)/$(BIN) $(PEERS)

## Fuzz each target, or those in PKG, for FUZZTIME in total (10m each takes four hours on two cores).
## lab/fuzzed.tsv records the progress, so a stopped run continues. make test runs the seeds.
FUZZTIME ?= 10m
fuzz:
	cd lab && $(GO) run ./cmd/fuzz -for $(FUZZTIME) -keep 25 $(PKG)

## Run gofmt, go vet and staticcheck, and check that make test compiles none of the costly imports.
lint: COSTLY := go.etcd.io/etcd/server/|github.com/chromedp/|k8s.io/client-go/kubernetes$$|k8s.io/dynamic-resource-allocation/cel|sigs.k8s.io/kustomize/
lint:
	@out=$$(gofmt -l cmd checks collectors remediate internal lab); test -z "$$out" || { echo "gofmt: $$out"; exit 1; }
	$(GO) vet ./...
	$(GO) vet $(LIGHT) $(call using,etcd|browser|oracle)
	@deps=$$($(GO) list $(LIGHT) -deps -test ./...) && ! grep -m1 -E '^($(COSTLY))' <<<"$$deps" || \
		{ echo "a test file that imports this needs //go:build !noetcd, !nobrowser or !nooracle"; exit 1; }
	cd lab && $(GO) vet -tags grpcnotrace,kubeadm ./...
	$(GO) run $(STATICCHECK) ./...
	cd lab && $(GO) run $(STATICCHECK) -tags grpcnotrace,kubeadm ./build ./trial ./kubeadm/... ./matrix ./repair ./reports ./generate ./postmortem ./slow ./faults ./cmd/lab ./e2e ./chaos ./recovery

## Check the GitHub workflows with actionlint.
.PHONY: lint-workflows
lint-workflows:
	$(GO) run $(ACTIONLINT) .github/workflows/*

## Vet the packages that import Kubernetes' own servers.
.PHONY: lint-long
lint-long:
	cd lab && $(GO) vet -tags grpcnotrace,k3s ./cmd/onebinary
	cd lab/pending && $(GO) vet ./...

## Regenerate the table of upstream's default roles and bindings, through the Go module proxy.
.PHONY: rbac-defaults
rbac-defaults:
	table=$$($(GO) run ./internal/dev/rbacgen) && echo "$$table" >internal/analysis/defaults/upstream.txt

## Regenerate the words that redaction keeps, from the source of the lab's servers and from the error catalogue.
.PHONY: words
words:
	words=$$($(GO) run ./internal/dev/wordgen) && echo "$$words" >collectors/redact/words.txt

## Regenerate docs/reference, the report schema, the log signatures, the RBAC manifests
## and the output and pictures shown in the docs. A changed picture of the HTML report needs Chromium.
docs:
	$(GO) run ./cmd/ktriage docs docs
	$(GO) test ./internal/report -run TestThePublishedSchema -update
	$(GO) test -tags=grpcnotrace,noetcd ./internal/integration -run 'TestReadmeShows|TestPagesShow|TestPictures' -update

## Regenerate the golden files of the recordings.
.PHONY: golden
golden:
	$(GO) test $(LIGHT) ./internal/integration -run TestGolden -update

## Regenerate the pages and figures in lab/results and docs/accuracy.md that come from replays. The golden files must be current.
## Without KTRIAGE_TEST_DATA, the figures that include public cases are left as they are.
.PHONY: scores
scores: REPLAY = KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) run ./cmd/lab matrix -from ../internal/integration/testdata/recordings
scores: build
	$(GO) test $(LIGHT) ./internal/integration -run 'TestGolden|TestRecordings' -publish
	cd lab && $(GO) test ./matrix -v -run 'TestGradesOfRecordings|TestConfirmedCausesAreRight' -publish
	cd lab && $(REPLAY) -o results/fault-matrix.md
	cd lab && $(REPLAY) -node -o results/fault-matrix.md

## Regenerate the table of kubeadm's output from each version on conda-forge, and test the model against them all.
.PHONY: kubeadm-table
kubeadm-table:
	$(GO) test ./collectors/kubeadm -run TestTable -update
	$(GO) test ./collectors/kubeadm -update

## Regenerate the table of the flags, feature gates and APIs of each release from upstream's source.
## Then test it against each Kubernetes on conda-forge and each etcd of the lab.
.PHONY: lifecycle-table
lifecycle-table:
	table=$$($(GO) run ./internal/dev/lifecyclegen) && echo "$$table" >internal/kube/lifecycle/table.txt
	$(GO) test $(TESTFLAGS) -timeout 30m ./internal/kube/lifecycle -all

## Record a process lab with slow disks as the embedded demo. It needs root and an idle machine.
demo: build
	cd lab && $(GO) build -o ../bin/lab ./cmd/lab && ../bin/lab build -kubernetes 1.34
	cd lab && ../bin/lab up -kubernetes 1.34 && trap '../bin/lab down' EXIT && \
		KTRIAGE_BIN=$(CURDIR)/$(BIN) ../bin/lab demo ../internal/run/demo.tar.gz
	$(MAKE) docs

.PHONY: bin/testlog
bin/testlog:
	$(GO) build -o $@ ./internal/dev/testlog

## Remove bin and dist.
clean:
	rm -rf bin dist

## List the targets.
help:
	@awk '/^## / { doc = doc "    " substr($$0, 4) "\n" } \
		/^[a-z][a-z0-9 -]*:/ && !/=/ { sub(/:.*/, ""); printf "%s\n%s", $$0, doc; doc = "" }' $(MAKEFILE_LIST)
