package integration

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/report"
)

// TestPropertiesOfInnocentChanges adds something harmless to a capture. Its healthy record, if it has one, stays as it is.
func TestPropertiesOfInnocentChanges(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	var all []incident
	for _, name := range everyCapture(t) {
		all = append(all, incident{name: strings.ReplaceAll(name, "/", "-"), captures: []string{captureFile(name)}})
	}
	innocent := []property{
		{"flag", rewriting(innocentFlags), sameFirstAndRepair},
		{"recent-flags", withRecentFlags, sameFirstAndTunedRepair},
		{"label", rewriting(innocentLabel), sameFirstAndRepair},
		{"object", rewriting(innocentObject), sameFirstAndRepair},
	}
	testProperties(t, innocent, all, 8, requireInputs(t))
}

// rewriting applies a replacement to each reply of a capture that has a problem.
func rewriting(draw func(r *rand.Rand, now time.Time) func(string) string) func(*rand.Rand, incident, baseline) (incident, precondition) {
	return func(r *rand.Rand, in incident, was baseline) (incident, precondition) {
		if len(was().Problems) == 0 {
			return in, "it has a problem"
		}
		replace := draw(r, was().StartedAt)
		members := membersOf(in.captures[0])
		for _, m := range members {
			if strings.HasSuffix(m.name, ".body") {
				m.text = replace(m.text)
			}
			in.rewritten = append(in.rewritten, m)
		}
		if slices.Equal(members, in.rewritten) {
			return in, "it has a reply to add that to"
		}
		return in, ""
	}
}

// innocentFlags gives each component one flag, in its manifest, its process and its mirror pod.
func innocentFlags(r *rand.Rand, _ time.Time) func(string) string {
	return addingFlags(r, [][]string{
		{"etcd", "--log-level=info", "--max-snapshots=10", "--metrics=extensive"},
		{"kube-apiserver", "--v=2", "--event-ttl=2h", "--audit-log-maxage=30", "--tls-min-version=VersionTLS12", "--request-timeout=2m"},
		{"kube-controller-manager", "--v=2", "--terminated-pod-gc-threshold=500", "--concurrent-job-syncs=10"},
		{"kube-scheduler", "--v=2", "--profiling=false", "--pod-max-in-unschedulable-pods-duration=3m"},
	})
}

// recentFlags tunes each component in a way that no list of routine settings covers, and makes the manifests look edited.
func recentFlags(r *rand.Rand, _ time.Time) func(string) string {
	add := addingFlags(r, [][]string{
		{"etcd", "--heartbeat-interval=200 --election-timeout=2000", "--enable-grpc-gateway=false"},
		{
			"kube-apiserver", "--service-node-port-range=20000-32767", "--cors-allowed-origins=//ui.example.com$",
			"--enable-logs-handler=false", "--external-hostname=api.example.com", "--shutdown-delay-duration=5s",
		},
		{"kube-controller-manager", "--leader-elect-lease-duration=30s --leader-elect-renew-deadline=20s", "--cluster-name=prod"},
		{"kube-scheduler", "--leader-elect-lease-duration=30s", "--permit-port-sharing=true"},
	})
	return func(text string) string { return add(withAgedManifest(text)) }
}

func withRecentFlags(r *rand.Rand, in incident, was baseline) (incident, precondition) {
	for _, m := range membersOf(in.captures[0]) {
		if manifestTime.MatchString(m.text) {
			return rewriting(recentFlags)(r, in, was)
		}
	}
	return in, "it has a node's manifests"
}

var manifestTime = regexp.MustCompile(`"path":"/etc/kubernetes/manifests/kube-[a-z-]+\.yaml","role".*?"modified":"([^"]+)"`)

// withAgedManifest moves the oldest manifest of a node a year back. The others were then edited after the node was set up.
func withAgedManifest(text string) string {
	matches := manifestTime.FindAllStringSubmatchIndex(text, -1)
	if len(matches) == 0 {
		return text
	}
	oldest := slices.MinFunc(matches, func(a, b []int) int { return strings.Compare(text[a[2]:a[3]], text[b[2]:b[3]]) })
	modified, err := time.Parse(time.RFC3339Nano, text[oldest[2]:oldest[3]])
	if err != nil {
		return text
	}
	return text[:oldest[2]] + modified.AddDate(-1, 0, 0).Format(time.RFC3339Nano) + text[oldest[3]:]
}

// addingFlags draws one choice from each row, which begins with a program. A choice has flags that are separated by spaces.
func addingFlags(r *rand.Rand, rows [][]string) func(string) string {
	var pairs []string
	for _, row := range rows {
		program := row[0]
		flag := strings.ReplaceAll(row[1+r.IntN(len(row)-1)], " ", `","`)
		pairs = append(pairs, program+`","--`, program+`","`+flag+`","--`)
	}
	start := regexp.MustCompile(`\["[\w./-]+","--`)
	add := strings.NewReplacer(pairs...).Replace
	return func(text string) string { return start.ReplaceAllStringFunc(text, add) }
}

// innocentLabel labels each object that has labels.
func innocentLabel(r *rand.Rand, _ time.Time) func(string) string {
	return strings.NewReplacer(`Z","labels":{"`, fmt.Sprintf(`Z","labels":{"example.com/team":"t%d","`, r.IntN(100))).Replace
}

// innocentObject adds a PriorityClass that no pod uses, and that was created in the last five minutes.
func innocentObject(r *rand.Rand, now time.Time) func(string) string {
	const list = `"kind":"PriorityClassList","apiVersion":"scheduling.k8s.io/v1","items":[`
	created := now.Add(-time.Duration(r.IntN(300)) * time.Second).UTC().Format(time.RFC3339)
	object := fmt.Sprintf(`{"metadata":{"name":"nightly","generation":1,"creationTimestamp":%q},"value":10}`, created)
	return strings.NewReplacer(list+"\n{", list+object+",\n{").Replace
}

func sameFirstAndRepair(was, got diagnosis) error {
	if err := sameFirst(was, got); err != nil {
		return err
	}
	if a, b := was.first().repair(), got.first().repair(); a != b {
		return fmt.Errorf("the repair of %s changed\nwas: %s\nnow: %s", was.first(), a, b)
	}
	return nil
}

// sameFirstAndTunedRepair is sameFirstAndRepair for recentFlags. The repair of a Lease gives it the duration that its component
// is configured with, so it has to follow an added --leader-elect-lease-duration=30s.
func sameFirstAndTunedRepair(was, got diagnosis) error {
	if err := sameFirst(was, got); err != nil {
		return err
	}
	if got.first().repair() == strings.Replace(was.first().repair(), "spec.leaseDurationSeconds=15", "spec.leaseDurationSeconds=30", 1) {
		return nil
	}
	return sameFirstAndRepair(was, got)
}

// repair returns the command of the problem's first repair.
func (p reported) repair() string {
	for _, raw := range p.Remedies {
		var step report.Remedy
		if err := json.Unmarshal(raw, &step); err == nil && step.Role == checks.Repair {
			return step.Command
		}
	}
	return ""
}
