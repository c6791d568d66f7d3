# CONTRIBUTING.md lists what each test target needs besides Go.

SHELL      := bash
GO         ?= go
BIN        := bin/ktriage
STATICCHECK := honnef.co/go/tools/cmd/staticcheck@v0.8.2

.PHONY: build size test e2e chaos chaos-steps matrix differential bench fuzz lint docs demo clean

# As releases are built: without grpc's tracing pages the program is a sixth smaller.
build:
	CGO_ENABLED=0 $(GO) build -tags grpcnotrace -trimpath -ldflags '-s -w' -o $(BIN) ./cmd/ktriage

# Fails where the program is larger than people on a slow link should have to fetch.
MAXSIZE := 60000000
size: build
	@size=$$(wc -c < $(BIN)); echo "$(BIN): $$size bytes of at most $(MAXSIZE)"; test $$size -le $(MAXSIZE)

# The tests that need only Go or, with ALL_TIERS=1, those of every tier. TESTFLAGS is passed to every go test.
TESTFLAGS ?=
ALL_TIERS ?=
test:
	$(GO) test $(TESTFLAGS) $(if $(ALL_TIERS),-timeout 30m,-short) ./...

# Everything that CI leaves out for time. One suite at a time, and a failure does not stop the next.
.PHONY: test-long
test-long:
	$(MAKE) -j1 --keep-going lint-long test-properties test-race-long e2e-long e2e-kubeadm-long

# The property tests on every input. make test runs a sample with the seed 1.
SEED ?= 1
.PHONY: test-properties
test-properties:
	$(GO) test $(TESTFLAGS) -timeout 1h ./internal/integration -run TestProperties -sample 0 -seed $(SEED)

# One tier each (see internal/dev/tier), or the five that make test leaves out.
.PHONY: test-replay test-etcd test-large test-browser test-upstream test-corpus test-integration test-race test-race-long compat
using = $$(grep -rliE --include='*_test.go' 'tier\.($(1))' cmd checks collectors remediate internal | sed 's|^|./|; s|/[^/]*$$||' | sort -u)
test-replay test-etcd test-large test-browser test-upstream test-corpus: test-%:
	KTRIAGE_TEST_TIER=$* $(GO) test $(TESTFLAGS) -short -timeout 30m $(call using,$*)
test-integration:
	KTRIAGE_TEST_TIER=etcd,large,browser,upstream,corpus $(GO) test $(TESTFLAGS) -timeout 30m $(call using,etcd|large|browser|upstream|corpus)

# The packages that start goroutines, under the race detector, which needs a C compiler. The long
# form is the whole program on real etcd. Neither replays the captures: internal/run covers that path.
test-race: CONCURRENT := ./collectors ./collectors/capture ./collectors/evidence ./collectors/live/... ./collectors/rounds \
	./remediate/... ./internal/cli ./internal/maintain ./internal/publish/... ./internal/run ./internal/scheduling/pending
test-race-long: CONCURRENT := ./internal/integration
test-race test-race-long:
	CGO_ENABLED=1 KTRIAGE_TEST_TIER=etcd $(GO) test $(TESTFLAGS) -race -short -timeout 30m $(CONCURRENT)

# Compares the exported Go API with each release. Needs the git history.
compat:
	.ci/apidiff

# Runs the demo from a clone, the release archive and the deb. Needs goreleaser.
.PHONY: test-install
test-install:
	.ci/install-test

# Tests the built ktriage on clusters made by the real kubeadm: the short form, the long one, and two parts of that.
.PHONY: e2e-kubeadm e2e-kubeadm-long e2e-kubeadm-faults e2e-kubeadm-recovery
e2e-kubeadm: SELECT := -short -timeout 30m
e2e-kubeadm-long: SELECT := -timeout 3h
e2e-kubeadm-faults: SELECT := -run TestFaults -timeout 90m
e2e-kubeadm-recovery: SELECT := -run TestThreeNodes/recovery -timeout 30m
e2e-kubeadm e2e-kubeadm-long e2e-kubeadm-faults e2e-kubeadm-recovery: build
	cd lab && $(GO) run ./cmd/lab kubeadm install
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) test $(TESTFLAGS) -tags grpcnotrace,kubeadm ./kubeadm/e2e -count=1 -v $(SELECT)

# Tests the built ktriage on the process lab. The short form runs on prebuilt servers; the long one
# compiles the newest Kubernetes. One package at a time: what is measured must not be another test.
.PHONY: e2e-long
e2e: SERVERS := -kubernetes 1.34
e2e: SELECT := -short -timeout 30m
e2e-long: SERVERS := -k3s
e2e-long: SELECT := -timeout 2h
e2e e2e-long: build
	cd lab && $(GO) run ./cmd/lab build -etcd
	cd lab && $(GO) run ./cmd/lab build $(SERVERS)
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) test $(TESTFLAGS) ./... -p 1 -count=1 -v $(SELECT)
	cd lab/pending && $(GO) test $(TESTFLAGS) . -count=1 -v $(SELECT) -probes 60 -cases 1000

# Runs the built ktriage on every fault and healthy shape, repairs each fault, and writes
# docs/validation/fault-matrix-lived-in.md. The cluster has chronic trouble and earlier faults.
#   PRISTINE=1       a cluster without them: fault-matrix.md
#   RECORD=DIR       implies PRISTINE, and saves captures, such as internal/integration/testdata/recordings
#   RUN=REGEXP       only these faults, and no table
#   NODE=1           on a node whose API server is down: the suffix -node, and RECORD/node
#   KUBERNETES=1.34  that version of Kubernetes: RECORD/1.34, and with PRISTINE the suffix -1.34
PRISTINE   ?= $(RECORD)
RUN        ?=
NODE       ?=
RECORD     ?=
KUBERNETES ?=
matrix: build
	cd lab && $(GO) run ./cmd/lab build -kubernetes '$(KUBERNETES)'
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) run ./cmd/lab matrix -kubernetes '$(KUBERNETES)' $(if $(NODE),-node) $(if $(PRISTINE),-pristine) -run '$(RUN)' $(if $(RUN),,-o ../docs/validation/fault-matrix$(if $(PRISTINE),,-lived-in)$(if $(NODE),-node)$(if $(PRISTINE),$(KUBERNETES:%=-%)).md) $(if $(RECORD),-record $(abspath $(RECORD)))

# Holds what ktriage says of Pending pods against the real kube-scheduler: CASES pods
# that its program judges, behind a real API server, ten times as many that it
# judges as a library, and the changes that ktriage proposes, made. With STATE, a
# file, a run goes on where the last one ended; DURING=15m ends it then, and
# RUN=TestScheduler leaves the library out.
CASES  ?= 2000
STATE  ?=
DURING ?=
differential:
	cd lab && $(GO) run ./cmd/lab build
	cd lab/pending && $(GO) test . -count=1 -timeout 3h -v -probes $(CASES) -cases $$(( 10 * $(CASES) )) $(if $(RUN),-run '$(RUN)') $(if $(STATE),-state $(abspath $(STATE))) $(if $(DURING),-for $(DURING)) -report $(CURDIR)/docs/validation/pending-differential.md

# Breaks real etcd clusters of three and five while ktriage works on them, RUNS
# times, and writes what came of it. A hundred runs take an hour.
RUNS ?= 100
chaos: build
	cd lab && $(GO) run ./cmd/lab build -etcd
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) test ./chaos -run TestChaos -count=1 -parallel 4 -timeout 5h -v -runs $(RUNS) -report $(CURDIR)/docs/validation/chaos.md

# Interrupts every step of the membership recipes and of --etcd-via exec.
chaos-steps: build
	cd lab && $(GO) run ./cmd/lab build -etcd
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) test ./chaos -run TestInterruptedSteps -count=1 -parallel 6 -timeout 1h -v -every-step -report $(CURDIR)/docs/validation/chaos.md

# Compares what clients notice of a defragmentation with the same by PEER, a build
# of github.com/ahrtr/etcd-defrag, on databases of SIZES GiB in a folder BASE, which
# needs room for each of them seven times.
SIZES ?= 1,2
BASE  ?= /var/tmp
.PHONY: sidebyside
sidebyside: build
	cd lab && $(GO) run ./cmd/lab build -etcd
	cd lab && KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) test ./chaos -run TestSideBySide -count=1 -timeout 2h -v -peer $(PEER) -sizes $(SIZES) -base $(BASE)

# Time and memory of what reads large bodies and lists.
bench:
	$(GO) test -run '^$$' -bench . -benchmem ./...

# What a run costs on clusters of SCALE nodes, which are made by rule and served as
# an API server does. SCALE=real measures it on the lab that runs, which gets 1,000
# nodes and 20,000 pods more, or what REAL says, beside PEERS: "NAME=COMMAND" each.
SCALE ?= 1000,2000,5000
REAL  ?=
PEERS ?=
.PHONY: bench-scale
bench-scale: build
	cd lab && $(GO) run ./cmd/scale $(if $(filter real,$(SCALE)),real $(REAL),served -nodes $(SCALE)) -ktriage $(CURDIR)/$(BIN) $(PEERS)

# Gives each fuzz target FUZZTIME in all; the seeds run with make test. What each has
# had stands in lab/fuzzed.tsv, so that it can be stopped and goes on where it ended:
# ten minutes for all of them take four hours on two cores. PKG picks some.
FUZZTIME ?= 10m
fuzz:
	cd lab && $(GO) run ./cmd/fuzz -for $(FUZZTIME) -keep 25 $(PKG)

lint:
	@out=$$(gofmt -l cmd checks collectors remediate internal lab); test -z "$$out" || { echo "gofmt: $$out"; exit 1; }
	$(GO) vet ./...
	cd lab && $(GO) vet -tags grpcnotrace,kubeadm ./...
	cd lab/pending && $(GO) vet ./...
	$(GO) run $(STATICCHECK) ./...
	cd lab && $(GO) run $(STATICCHECK) -tags grpcnotrace,kubeadm ./kubeadm/... ./matrix ./faults ./cmd/lab ./e2e ./chaos ./recovery

# The one package that imports all of Kubernetes.
.PHONY: lint-long
lint-long:
	cd lab && $(GO) vet -tags grpcnotrace,k3s ./cmd/onebinary

# Writes what is generated from the code: the list of checks and its pages.
docs:
	$(GO) test ./collectors/logs -run TestSignaturesAreUpToDate -update
	$(GO) run ./cmd/ktriage docs docs
	$(GO) test ./internal/report -run TestThePublishedSchema -update
	$(GO) test ./internal/integration -run 'TestReadmeShows|TestPagesShow' -update

# Records the demonstration anew, from a lab with slow disks.
demo: build
	cd lab && $(GO) run ./cmd/lab up && $(GO) run ./cmd/lab fault slow-fsync
	eval "$$(cd lab && $(GO) run ./cmd/lab env)" && $(BIN) capture -o internal/run/demo.tar.gz
	cd lab && $(GO) run ./cmd/lab heal

clean:
	rm -rf bin dist
