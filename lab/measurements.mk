# The labs' measurements. The Makefile in the repository's root includes this file, so run them there. make help-lab lists them.

.PHONY: matrix differential chaos chaos-steps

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

## Measure the cost of a run on simulated clusters of SCALE nodes.
## SCALE=real adds 1,000 nodes and 20,000 pods, or what REAL says, to the running lab and measures there.
## PEERS lists other programs to measure, as "NAME=COMMAND".
SCALE ?= 1000,2000,5000
REAL  ?=
PEERS ?=
.PHONY: bench-scale
bench-scale: build
	cd lab && $(GO) run ./cmd/scale $(if $(filter real,$(SCALE)),real $(REAL),served -nodes $(SCALE)) -ktriage $(CURDIR)/$(BIN) $(PEERS)

## Regenerate the pages and figures in lab/results and docs/accuracy.md that come from replays. The golden files must be current.
## Without KTRIAGE_TEST_DATA, the figures that include public cases are left as they are.
.PHONY: scores
scores: REPLAY = KTRIAGE_BIN=$(CURDIR)/$(BIN) $(GO) run ./cmd/lab matrix -from ../internal/integration/testdata/recordings
scores: build
	$(GO) test $(LIGHT) ./internal/integration -run 'TestGolden|TestRecordings' -publish
	cd lab && $(GO) test ./matrix -v -run 'TestGradesOfRecordings|TestConfirmedCausesAreRight' -publish
	cd lab && $(REPLAY) -o results/fault-matrix.md
	cd lab && $(REPLAY) -node -o results/fault-matrix.md
