//go:build kubeadm

package e2e

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

var (
	soakSeed     = flag.Uint64("soak-seed", 1, "the seed of TestSoak's events and their order")
	soakEach     = flag.Int("soak-events", 6, "how many incidents TestSoak draws, and how many routine operations; at most 8")
	soakRuns     = flag.Int("soak-runs", 60, "the least number of scheduled runs in TestSoak")
	soakSchedule = flag.String("soak-schedule", "@every 30s", "the schedule of TestSoak's CronJob")
	soakKeep     = flag.String("soak-keep", "", "keep the capture and the stored report of each of TestSoak's runs in this `directory`")
)

// soakValues let a run start on a cordoned node, as the manual advises, and record it.
const soakValues = `schedule: %q
tolerations: [{operator: Exists}]
env:
- {name: KTRIAGE_WEBHOOK_URL, value: "http://%s/"}
- {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
args: [--record=/runs/$(POD).tar.gz]
extraVolumes: [{name: runs, hostPath: {path: /shared/runs}}]
extraVolumeMounts: [{name: runs, mountPath: /runs}]
`

// soakPatience is how long an incident may take to be announced, and then to be resolved.
const soakPatience = 6 * time.Minute

// A soak is a cluster that the chart reports on.
type soak struct {
	lab     *kubeadm.Lab
	webhook *receiver
	runs    int
}

// TestSoak leaves the chart's CronJob running through incidents and routine work, beside two chronic problems.
// The webhook must get each incident once when it starts and once when it ends, and nothing else.
func TestSoak(t *testing.T) {
	long(t)
	if *soakEach < 1 || *soakEach > min(len(soakIncidents), len(soakRoutines)) {
		t.Fatalf("-soak-events is %d, want 1 to 8", *soakEach)
	}
	s := startSoak(t)
	t.Run("two chronic problems are announced, and one is accepted", s.testChronic)

	random := rand.New(rand.NewPCG(*soakSeed, 0))
	events := drawSoakEvents(random, *soakEach)
	incidents := slices.DeleteFunc(slices.Clone(events), func(e soakEvent) bool { return !e.isIncident() || e.stopsRuns })
	withoutReceiver := incidents[random.IntN(len(incidents))]
	for _, e := range events {
		t.Run(e.name, func(t *testing.T) {
			if e.isIncident() {
				s.testIncident(t, e, e == withoutReceiver)
			} else {
				s.testRoutine(t, e)
			}
		})
	}
	t.Run("nothing follows", func(t *testing.T) {
		s.awaitRuns(t, max(2, *soakRuns-s.runs))
		s.wantSilence(t)
		status, err := s.lab.Workstation.Output(t.Context(), "kubectl -n ktriage get configmap report -o jsonpath='{.data.status}'")
		if err != nil || status != "warning" { // the manual's alert pages for critical and unknown
			t.Errorf("got the status %q (%v), want warning:\n%s", status, err, s.storedReport(t))
		}
	})
	size, err := s.lab.Workstation.Output(t.Context(), "kubectl -n ktriage get configmap report -o json | wc -c")
	must(t, err)
	t.Logf("%d scheduled runs; the ConfigMap has %s bytes as JSON", s.runs, size)
}

func startSoak(t *testing.T) *soak {
	ctx, lab := t.Context(), up(t, kubeadm.Options{Nodes: 1, AddOns: true})
	s := &soak{lab: lab, webhook: &receiver{t: t, host: lab.Workstation}}
	s.webhook.start()
	t.Cleanup(s.webhook.stop)
	if *soakKeep != "" {
		t.Cleanup(func() { must(t, os.CopyFS(*soakKeep, os.DirFS(lab.Shared("runs")))) })
	}
	node := lab.Nodes[0]
	must(t, lab.Workstation.Run(ctx, fmt.Sprintf("mkdir -p -m 777 /shared/runs; ip route replace %s via %s", node.PodCIDR, node.IP)))
	s.do(t, chronicProblems)
	must(t, lab.CreateWorkload(ctx))
	must(t, lab.InstallChart(ctx, fmt.Sprintf(soakValues, *soakSchedule, s.webhook.address())))
	return s
}

func (s *soak) do(t *testing.T, script string) {
	t.Helper()
	must(t, s.lab.Nodes[0].Run(t.Context(), soakHelpers+script))
}

// takeRun prints the log of a Job that has ended, and deletes the Job.
// A Job is named after its minute, so the next one of that minute needs the name.
const takeRun = `k="kubectl --request-timeout=10s -n ktriage"
job=$($k get jobs -o json | jq -er 'first(.items[] | select(any(.status.conditions[]?; .type == "Complete" or .type == "Failed"))).metadata.name')
pod=$($k get pods -l job-name=$job --sort-by=.metadata.creationTimestamp -o jsonpath='{.items[-1:].metadata.name}')
$k get configmap report -o jsonpath='{.binaryData.report\.json\.gz}' | base64 -d >/shared/runs/$pod.json.gz
echo $pod; $k logs $pod || true
$k delete job $job >/dev/null`

// awaitRuns waits until some scheduled runs have ended.
func (s *soak) awaitRuns(t *testing.T, count int) {
	t.Helper()
	for range count {
		deadline := time.Now().Add(soakPatience)
		log, err := s.lab.Workstation.Output(t.Context(), takeRun)
		for ; err != nil && time.Now().Before(deadline); log, err = s.lab.Workstation.Output(t.Context(), takeRun) {
			time.Sleep(2 * time.Second)
		}
		must(t, err)
		s.runs++
		t.Logf("%s run %d: %s", time.Now().UTC().Format(time.TimeOnly), s.runs, log)
	}
}

// runUntil waits for one run after the other, until a condition holds or soakPatience is over.
func (s *soak) runUntil(t *testing.T, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(soakPatience); !holds() && time.Now().Before(deadline); {
		s.awaitRuns(t, 1)
	}
}

func (s *soak) got(kinds ...noticeKind) func() bool {
	return func() bool { return s.webhook.has(func(n notice) bool { return slices.Contains(kinds, n.Kind) }) }
}

func (s *soak) wantSilence(t *testing.T) {
	t.Helper()
	for _, n := range s.webhook.take() {
		t.Errorf("got the notice %s", n)
	}
}

func (s *soak) testChronic(t *testing.T) {
	for _, name := range []string{"trainer", "preview"} {
		isNamed := func(n notice) bool { return n.Kind == noticeNew && strings.Contains(n.String(), name) }
		s.runUntil(t, func() bool { return s.webhook.has(isNamed) })
		if !s.webhook.has(isNamed) {
			t.Errorf("%s was not announced", name)
		}
	}
	if got := s.webhook.take(); len(got) != 2 {
		t.Errorf("got %d notices, want 2: %q", len(got), got)
	}
	must(t, s.lab.Workstation.Run(t.Context(), "ktriage accept dev-training/trainer --reason 'waits for a larger node' --expires 30d --to-configmap ktriage/report"))
	s.awaitRuns(t, 2)
	s.wantSilence(t)
	if report := s.storedReport(t); !strings.Contains(strings.Join(strings.Fields(report), " "), "waits for a larger node") {
		t.Errorf("the report lacks the acceptance:\n%s", report)
	}
}

func (s *soak) storedReport(t *testing.T) string {
	t.Helper()
	text, err := s.lab.Workstation.Output(t.Context(), `kubectl -n ktriage get configmap report -o jsonpath='{.data.report\.txt}'`)
	must(t, err)
	return text
}

func (s *soak) testRoutine(t *testing.T, e soakEvent) {
	s.do(t, e.begin)
	s.awaitRuns(t, 2)
	s.do(t, e.end)
	s.awaitRuns(t, 1)
	s.wantSilence(t)
}

func (s *soak) testIncident(t *testing.T, e soakEvent, stopsReceiver bool) {
	if stopsReceiver {
		s.webhook.stop()
	}
	s.do(t, e.begin)
	if stopsReceiver {
		s.runUntil(t, func() bool { return s.owesWebhook(t) })
		t.Log("the receiver starts again")
		s.webhook.start()
	}
	s.runUntil(t, s.got(noticeNew, noticeEpisode))
	s.awaitRuns(t, 1)
	if !e.stopsRuns && s.got(noticeGone, noticeEpisode)() {
		t.Error("an end was announced before the repair")
	}
	s.do(t, e.end)
	s.runUntil(t, s.got(noticeGone, noticeEpisode))
	s.awaitRuns(t, 1)

	notices := s.webhook.take()
	var kinds []string
	for _, n := range notices {
		kinds = append(kinds, string(n.Kind))
	}
	isOfAnother := func(n notice) bool { return n.Incident != notices[0].Incident }
	switch {
	case !slices.Contains([]string{"new gone", "new worse gone", "episode"}, strings.Join(kinds, " ")), slices.ContainsFunc(notices, isOfAnother):
		t.Errorf("want one announcement and one resolution of one incident, got:\n%s", strings.Trim(strings.ReplaceAll(fmt.Sprintf("%q", notices), `" "`, "\n"), `["]`))
	case !regexp.MustCompile(e.names).MatchString(notices[0].String()):
		t.Errorf("the announcement does not match %s: %s", e.names, notices[0])
	}
}

// owesWebhook reports whether the stored report has a notice that it could not deliver.
func (s *soak) owesWebhook(t *testing.T) bool {
	return s.lab.Workstation.Run(t.Context(), `kubectl -n ktriage get configmap report -o jsonpath='{.binaryData.report\.json\.gz}' |
		base64 -d | gunzip | jq -e 'any(.tracking.incidents[]?; .owed.webhook)'`) == nil
}
