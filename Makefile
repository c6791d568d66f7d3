# make help-all prints each rule with the ## comment above it. docs/testing.md lists what the tests need besides Go.

SHELL      := bash
GO         ?= go
BIN        := bin/ktriage
STATICCHECK := honnef.co/go/tools/cmd/staticcheck@v0.8.2
ACTIONLINT := github.com/rhysd/actionlint/cmd/actionlint@v1.7.12

# Every target compiles with the settings of a release, so that they share the compiled packages.
# Without grpc's tracing pages the program is a sixth smaller. The linker would drop the debug information. make lint and make check run go vet.
export CGO_ENABLED := 0
export GOFLAGS     := $(shell $(GO) env GOFLAGS) -trimpath -tags=grpcnotrace -gcflags=all=-dwarf=false -vet=off

.PHONY: help help-all help-lab build install size test e2e bench fuzz lint docs demo clean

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
LIGHT := -tags=grpcnotrace,noetcd,nobrowser,nooracle,noslow

## Vet and test the packages that were edited since the commit SINCE, and replay one golden report for each kind of problem.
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
# The packages that take longest start first. They mostly wait, so one more package runs than there are CPUs.
# Fewer collections of garbage save CPU time, but the other tiers have tests that measure the heap.
TESTFLAGS ?=
ALL_TIERS ?=
test:
	$(if $(ALL_TIERS),,GOGC=400) $(GO) test -timeout 40m -p $$(($$(getconf _NPROCESSORS_ONLN) + 1)) $(TESTFLAGS) $(if $(ALL_TIERS),./internal/integration,-short $(LIGHT)) ./remediate/fileedit ./cmd/ktriage ./...

## Run everything that is too slow for CI. A failed suite does not stop the next.
.PHONY: test-long
test-long:
	$(MAKE) -j1 --keep-going test-properties test-race test-race-long e2e-long e2e-kubeadm-long

## Run the property tests on every input, with SEED. make test-slow runs a sample.
SEED ?= 1
.PHONY: test-properties
test-properties:
	$(GO) test $(TESTFLAGS) -timeout 1h ./internal/integration -run TestProperties -sample 0 -seed $(SEED)

## Run one tier of tests (see internal/dev/tier).
.PHONY: test-replay test-slow test-etcd test-large test-browser test-oracle test-ssh test-upstream test-corpus test-integration test-race test-race-long
SLOW := slow|sample|add
using = $$(grep -rliE --include='*_test.go' '(tier|fuzzseed)\.($(1))' cmd checks collectors remediate internal | sed 's|^|./|; s|/[^/]*$$||' | sort -u)
test-slow: USES := $(SLOW)
test-replay test-slow test-etcd test-large test-browser test-oracle test-ssh test-upstream test-corpus: test-%:
	KTRIAGE_TEST_TIER=$* $(GO) test $(TESTFLAGS) -short -timeout 30m $(call using,$(or $(USES),$*))

## Run the tiers that make test leaves out.
test-integration:
	KTRIAGE_TEST_TIER=slow,etcd,large,browser,oracle,ssh,upstream,corpus $(GO) test $(TESTFLAGS) -timeout 30m $(call using,$(SLOW)|etcd|large|browser|oracle|ssh|upstream|corpus)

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

## Run the Go benchmarks.
bench:
	$(GO) test -run '^$$' -bench . -benchmem ./...

## Fuzz each target, or those in PKG, for FUZZTIME in total (10m each takes four hours on two cores).
## lab/fuzzed.tsv records the progress, so a stopped run continues. make test-slow runs the seeds.
FUZZTIME ?= 10m
fuzz:
	cd lab && $(GO) run ./cmd/fuzz -for $(FUZZTIME) -keep 25 $(PKG)

## Run gofmt, go vet and staticcheck, and check that make test compiles none of the costly imports.
lint lint-modules: export GOGC := 200
lint: COSTLY := go.etcd.io/etcd/server/|github.com/chromedp/|k8s.io/client-go/kubernetes$$|k8s.io/dynamic-resource-allocation/cel|sigs.k8s.io/kustomize/
lint:
	@out=$$(gofmt -l cmd checks collectors remediate internal lab); test -z "$$out" || { echo "gofmt: $$out"; exit 1; }
	$(GO) vet ./...
	$(GO) vet $(LIGHT) $(call using,etcd|browser|oracle|slow)
	@deps=$$($(GO) list $(LIGHT) -deps -test ./...) && ! grep -m1 -E '^($(COSTLY))' <<<"$$deps" || \
		{ echo "a test file that imports this needs //go:build !noetcd, !nobrowser or !nooracle"; exit 1; }
	cd lab && $(GO) vet -tags grpcnotrace,kubeadm ./...
	$(GO) run $(STATICCHECK) ./...
	cd lab && $(GO) run $(STATICCHECK) -tags grpcnotrace,kubeadm ./build ./trial ./kubeadm/... ./matrix ./repair ./reports ./generate ./postmortem ./slow ./faults ./cmd/lab ./e2e ./chaos ./recovery

## Check the GitHub workflows with actionlint.
.PHONY: lint-workflows
lint-workflows:
	$(GO) run $(ACTIONLINT) .github/workflows/*

## Vet what make lint leaves out: the other operating systems, the other build tags and the other modules.
## A module that only pins a program must resolve all of that program's imports.
.PHONY: lint-modules
# The analyzer scannererr is newer than the toolchain's go vet.
lint-modules: SRCVET := $(CURDIR)/bin/srcvet -scannererr=false
lint-modules:
	$(GO) build -o bin/srcvet ./internal/dev/srcvet
	GOOS=windows $(SRCVET) -test=false ./...
	GOOS=darwin $(SRCVET) -test=false ./...
	cd lab && GOFLAGS='$(GOFLAGS) -tags=grpcnotrace,k3s' $(SRCVET) ./cmd/onebinary
	cd lab/kwok && $(SRCVET) ./...
	cd lab/coredns && $(SRCVET) ./...
	cd lab/pending && $(SRCVET) ./...
	set -e; for mod in $$(grep -l '^tool' lab/*/go.mod); do $(GO) -C $${mod%/go.mod} list -deps tool >/dev/null; done

## Compare the scheduling model with the real scheduler as a library, on a small sample. make differential is the long form.
.PHONY: test-scheduler
test-scheduler:
	cd lab/pending && $(GO) test $(TESTFLAGS) . -run 'Library|TestEveryDefaultFilterIsModelled' -cases 200

## Regenerate every table of upstream's behaviour, up to the Kubernetes release of client-go. See CONTRIBUTING.md.
.PHONY: tables
tables: RANGE := internal/kube/lifecycle/lifecycle.go
tables:
	minor=$$($(GO) list -m -f '{{.Version}}' k8s.io/client-go | cut -d. -f2) && sed -i -E "s/(Oldest, Newest +=.*, )[0-9]+/\1$$minor/" $(RANGE)
	$(MAKE) rbac-defaults kubeadm-table words lifecycle-table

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

## Regenerate the table of kubeadm's output from each version on conda-forge and from the lab's newest, and test the model against them all.
.PHONY: kubeadm-table
kubeadm-table:
	cd lab && $(GO) run ./cmd/lab kubeadm install 1.$$($(GO) list -m -f '{{.Version}}' k8s.io/kubernetes | cut -d. -f2)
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

include lab/measurements.mk

## List the targets that most changes need.
help:
	@echo 'make build   build bin/ktriage'
	@echo 'make check   after an edit: vet and test the edited packages'
	@echo 'make test    before a commit: test every package; it needs only Go'
	@echo
	@echo 'make help-all lists the slower tests, the linters and the generators.'
	@echo "make help-lab lists the labs' measurements."

describe = awk '/^\#\# / { doc = doc "    " substr($$0, 4) "\n" } \
	/^[a-z][a-z0-9 -]*:/ && !/=/ { sub(/:.*/, ""); printf "%s\n%s", $$0, doc; doc = "" }' $(1)

## List the targets of this file.
help-all:
	@$(call describe,Makefile)

## List the labs' measurements.
help-lab:
	@$(call describe,lab/measurements.mk)
