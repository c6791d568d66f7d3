package ownrules

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/config"
	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

var now = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// A Disk is what the fact of these tests tells.
type Disk struct {
	Size, Quota int64
	Used, Limit float64
	Since       time.Time
	Took        time.Duration
	Leader      *bool
	Names       []string
	ByZone      map[string]int
	Latency     metrics.Histogram
	ID          string
	hidden      int
}

type secret struct{ Name string }

var (
	wellAsLeader = true
	disks        = &collectors.Fact[Disk]{
		ID: "etcd.disk", Doc: "a disk",
		Targets: func(*collectors.Snapshot) ([]collectors.Target, error) {
			var out []collectors.Target
			for _, n := range []string{"a", "b", "c"} {
				out = append(out, collectors.Target{Component: collectors.Etcd, Name: n, Node: "node-" + n})
			}
			return out, nil
		},
		Derive: func(_ *collectors.Snapshot, t collectors.Target) (Disk, error) {
			switch t.Name {
			case "a":
				return Disk{Size: 3 << 30, Quota: 4 << 30, Used: 9, Limit: 10, Since: now.Add(-time.Hour), Took: 2 * time.Second, Leader: &wellAsLeader,
					Names: []string{"x\x1b[31m", "y\nz"}, ByZone: map[string]int{"eu": 3}, Latency: metrics.Histogram{Buckets: []metrics.Bucket{{LE: 1, Count: 100}}, Count: 100}, ID: "a", hidden: 1}, nil
			case "b":
				return Disk{}, nil // nothing is set
			}
			return Disk{}, collectors.Gapf(collectors.Timeout, "no answer in 5s")
		},
	}
	privates = &collectors.Fact[[]secret]{ID: "etcd.private", Doc: "an affair of one package"}
)

func known() Known {
	return Known{Facts: []collectors.Any{disks}, Deep: map[string]bool{}}
}

func compile(t testing.TB, rule string) ([]*checks.Check, error) {
	t.Helper()
	c, err := config.Parse("f.yaml", []byte("rules:\n- id: own-x\n  title: all is well\n"+rule))
	if err != nil {
		return nil, err
	}
	return Compile(c, known)
}

// TestWhatCannotBeMeantIsAnErrorWithItsLine holds that a rule which could never
// say anything is not one.
func TestWhatCannotBeMeantIsAnErrorWithItsLine(t *testing.T) {
	for _, tc := range []struct{ name, rule, want string }{
		{"a field that is mistyped", "  fact: etcd.disk\n  value: value.sise\n  warn-above: 1", `f.yaml:5:10: own-x: value: undefined field 'sise', at character 6 of "value.sise"; did you mean "size"? ktriage facts etcd.disk lists the fields`},
		{"a field that is not for others", "  fact: etcd.disk\n  value: value.hidden\n  warn-above: 1", `undefined field 'hidden'`},
		{"a fact that there is not", "  fact: etcd.disc\n  value: value.size\n  warn-above: 1", `f.yaml:4:9: own-x: there is no fact "etcd.disc"; did you mean "etcd.disk"?`},
		{"a name that there is not", "  fact: etcd.disk\n  value: valeu.size\n  warn-above: 1", `undeclared reference to 'valeu'`},
		{"no expression", "  fact: etcd.disk\n  value: '1 +'\n  warn-above: 1", `f.yaml:5:10: own-x: value: Syntax error`},
		{"a text for a number", "  fact: etcd.disk\n  value: value.id\n  warn-above: 1", `yields string, and is to yield a number or a duration`},
		{"a time for a number", "  fact: etcd.disk\n  value: value.since\n  warn-above: 1", `such as now - value.since`},
		{"a division of whole numbers, which is 0", "  fact: etcd.disk\n  value: value.size / value.quota\n  unit: ratio\n  warn-above: 80%", `divide integers with ratio(a, b)`},
		{"two kinds of numbers", "  fact: etcd.disk\n  value: value.size * value.used\n  warn-above: 1", `convert with double(x)`},
		{"a duration in bytes", "  fact: etcd.disk\n  value: value.took\n  unit: bytes\n  warn-above: 1", `yields a duration; omit unit or use seconds`},
		{"a limit of another unit", "  fact: etcd.disk\n  value: value.size\n  unit: bytes\n  warn-above: 80%", `f.yaml:7:15: own-x: warn-above: "80%" is not a number of bytes such as`},
		{"limits past each other", "  fact: etcd.disk\n  value: value.size\n  warn-above: 9\n  critical-above: 8", "critical-above is 8, and must be more than warn-above, which is 9"},
		{"limits between which nothing is", "  fact: etcd.disk\n  value: value.size\n  warn-above: 3\n  warn-below: 4", "warn-above is 3, and must be more than warn-below, which is 4"},
		{"a condition that is none", "  fact: etcd.disk\n  warn-when: value.size\n  summary: value.id", `yields int, and is to yield true or false`},
		{"a summary that is none", "  fact: etcd.disk\n  warn-when: 'true'\n  summary: value.size", `convert a number with string(x)`},
		{"a condition without words", "  fact: etcd.disk\n  warn-when: 'true'", "f.yaml:2:3: a rule with a condition needs a summary"},
		{"a limit of nothing", "  fact: etcd.disk\n  warn-above: 1", "needs a value"},
		{"a rule that never judges", "  fact: etcd.disk\n  value: value.size", "a rule needs either a threshold"},
		{"both kinds", "  fact: etcd.disk\n  value: value.size\n  warn-above: 1\n  warn-when: 'true'\n  summary: value.id", "needs either a threshold"},
		{"a rule about nothing", "  value: '1'\n  warn-above: 1", "a rule needs exactly one of fact and metric"},
		{"a unit that there is not", "  fact: etcd.disk\n  value: value.size\n  unit: bites\n  warn-above: 1", `"bites" is not one of bytes,`},
		{"a component that there is not", "  fact: etcd.disk\n  component: etdc\n  value: value.size\n  warn-above: 1", `f.yaml:5:14: own-x: component: "etdc" is not one of etcd,`},
		{"the node's component", "  fact: etcd.disk\n  component: host\n  value: value.size\n  warn-above: 1", `required for node facts`},
		{"an expression past all bounds", "  fact: etcd.disk\n  value: " + strings.Repeat("1+", 1500) + "1\n  warn-above: 1", "own-x: value: "},
		{"a metric of another", "  metric: {component: kubelet, name: a, as: sum}\n  warn-above: 1", `"kubelet" is not one of the components`},
		{"a metric that is none", "  metric: {component: etcd, name: 'a b', as: sum}\n  warn-above: 1", `"a b" is not a metric family name`},
		{"a quantile that is none", "  metric: {component: etcd, name: a, as: p100}\n  warn-above: 1", `as: "p100" is not sum, max, rate`},
		{"a metric without a way to read it", "  metric: {component: etcd, name: a}\n  warn-above: 1", `a metric needs a component, a name and as`},
		{"a remedy without its risk", "  fact: etcd.disk\n  value: value.size\n  warn-above: 1\n  remedies: [{title: x, command: rm -rf /}]", "a remedy with a command needs its risk"},
		{"a key that there is not", "  fact: etcd.disk\n  value: value.size\n  warn-abov: 1", `a rule has no key "warn-abov"; did you mean "warn-above"?`},
		{"a rule twice", "  fact: etcd.disk\n  value: value.size\n  warn-above: 1\n- {id: own-x, title: y, fact: etcd.disk, value: value.size, warn-above: 2}", "there are two rules own-x; the other is in line 2"},
		{"another's name", "  fact: etcd.disk\n  value: value.size\n  warn-above: 1\n- {id: etcd-size, title: y, fact: etcd.disk, value: value.size, warn-above: 2}", "needs an id that begins with own-"},
	} {
		_, err := compile(t, tc.rule)
		if err == nil || !strings.Contains(err.Error(), tc.want) || !strings.HasPrefix(err.Error(), "f.yaml:") {
			t.Errorf("%s: got %v\nwant %s", tc.name, err, tc.want)
		}
	}
}

// TestWhatIsNotKnownIsNeverOK judges three disks: one of which all is known, one
// of which nothing is, and one that did not answer.
func TestWhatIsNotKnownIsNeverOK(t *testing.T) {
	const gone = "unknown etcd/c no answer in 5s"
	for _, tc := range []struct {
		name, rule string
		want       []string
	}{
		{"a limit", "  value: value.size\n  unit: bytes\n  warn-above: 2GiB\n  critical-above: 5GiB", []string{
			"warning etcd/a value.size is 3.0 GiB, above 2.0 GiB", "ok etcd/b value.size is 0 B, not above 2.0 GiB", gone}},
		{"a limit from below, and its exact edge", "  value: value.size\n  unit: bytes\n  critical-below: 1\n  warn-below: 3GiB", []string{
			"ok etcd/a value.size is 3.0 GiB, not below 3.0 GiB", "critical etcd/b value.size is 0 B, below 1 B", gone}},
		{"a division by zero", "  value: ratio(value.size, value.quota)\n  unit: ratio\n  warn-above: 70%", []string{
			"warning etcd/a ratio(value.size, value.quota) is 75%, above 70%", "unknown etcd/b ratio(value.size, value.quota) has no value here: division by zero", gone}},
		{"a division by zero of numbers with a point", "  value: value.used / value.limit\n  unit: ratio\n  warn-above: 95%", []string{
			"ok etcd/a value.used / value.limit is 90%, not above 95%", "unknown etcd/b value.used / value.limit has no value here: division by zero, or a number past all bounds", gone}},
		{"a time that was never set is not 1970", "  value: now - value.since\n  warn-above: 2h", []string{
			"ok etcd/a now - value.since is 1h, not above 2h", "unknown etcd/b now - value.since has no value here: since is unknown", gone}},
		{"a pointer to nothing is not false", "  warn-when: '!value.leader'\n  summary: value.id", []string{
			"ok etcd/a a", "unknown etcd/b !value.leader has no value here: leader is unknown", gone}},
		{"what has it can be asked", "  warn-when: '!has(value.leader)'\n  summary: '\"no leader on \" + target.node'", []string{
			"ok etcd/a no leader on node-a", "warning etcd/b no leader on node-b", gone}},
		{"a key that is not there", "  value: value.byZone['eu']\n  warn-above: 2", []string{
			"warning etcd/a value.byZone['eu'] is 3, above 2", "unknown etcd/b value.byZone['eu'] has no value here: no such key: eu", gone}},
		{"a quantile of nothing is nothing to judge", "  value: value.latency.quantile(0.5)\n  unit: seconds\n  warn-above: 250ms", []string{
			"warning etcd/a value.latency.quantile(0.5) is 500ms, above 250ms", "outOfScope etcd/b value.latency.quantile(0.5): nothing was observed", gone}},
		{"a duration", "  value: value.took\n  critical-above: 1s", []string{
			"critical etcd/a value.took is 2s, above 1s", "ok etcd/b value.took is 0s, not above 1s", gone}},
		{"a summary that fails takes no verdict away", "  critical-when: value.size == 0\n  summary: string(value.byZone['eu'])", []string{
			"ok etcd/a 3", "critical etcd/b value.size == 0 holds; the rule's summary failed: no such key: eu", gone}},
		{"a summary of many lines is one", "  warn-when: value.names.size() > 1\n  summary: listed(value.names)", []string{
			"warning etcd/a x\x1b[31m and y z", "ok etcd/b value.names.size() > 1 does not hold", gone}}, // renderers clean the rest
		{"work past all bounds", "  warn-when: '[1,2,3,4,5,6,7,8,9,10].all(a, [1,2,3,4,5,6,7,8,9,10].all(b, [1,2,3,4,5,6,7,8,9,10].all(c, [1,2,3,4,5,6,7,8,9,10].all(d, [1,2,3,4,5,6,7,8,9,10].all(e, [1,2,3,4,5,6,7,8,9,10].all(f, true))))))'\n  summary: value.id", []string{
			"unknown etcd/a steps", "unknown etcd/b steps", gone}},
	} {
		cs, err := compile(t, "  fact: etcd.disk\n"+tc.rule)
		if err != nil {
			t.Errorf("%s: %v", tc.name, err)
			continue
		}
		var got []string
		for _, f := range checks.Run(snapshot(disks), cs) {
			line := fmt.Sprintf("%s %s %s", f.Status, f.Target, f.Summary)
			if strings.Contains(line, "takes more than 1000000 steps") {
				line = fmt.Sprintf("%s %s steps", f.Status, f.Target)
			}
			got = append(got, line)
			if f.Status.Bad() && (len(f.Evidence) == 0 || !strings.HasPrefix(f.Evidence[0].Source, "f.yaml:")) {
				t.Errorf("%s: evidence without the rule's line: %+v", tc.name, f.Evidence)
			}
		}
		if d := cmp.Diff(tc.want, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", tc.name, d)
		}
	}
}

func snapshot(fs ...collectors.Any) *collectors.Snapshot {
	return collectors.Collect(context.Background(), nil, now, 0, collectors.Options{}, fs...).Snapshot
}

func TestALimitIsMovedAsThoseOfOthers(t *testing.T) {
	cs, err := compile(t, "  fact: etcd.disk\n  value: value.size\n  unit: bytes\n  warn-above: 2GiB\n  critical-above: 8GiB")
	if err != nil {
		t.Fatal(err)
	}
	c, err := config.Parse("other.yaml", []byte("checks:\n  own-x: {thresholds: {critical-above: 2500MiB}}\n"))
	if err != nil {
		t.Fatal(err)
	}
	tuned, err := c.Tune(c.Part, cs)
	if err != nil {
		t.Fatal(err)
	}
	f := checks.RunWith(snapshot(disks), cs, tuned.Tuning)[0]
	if f.Status != checks.Critical || f.Evidence[0].Source != "other.yaml:2" {
		t.Errorf("got %s by %+v", f.Status, f.Evidence)
	}
	c, _ = config.Parse("other.yaml", []byte("checks:\n  own-x: {thresholds: {warn-above: 9GiB}}\n"))
	if _, err := c.Tune(c.Part, cs); err == nil || !strings.Contains(err.Error(), "would be critical before it warns") {
		t.Errorf("limits that were moved past each other: got %v", err)
	}
}

func TestFieldNamesAreThoseOfExpressions(t *testing.T) {
	var got []string
	for _, f := range Fields(disks) {
		got = append(got, f.Path+" "+f.Type)
	}
	want := []string{"value ownrules.Disk", "value.size int", "value.quota int", "value.used double", "value.limit double", "value.since timestamp", "value.took duration",
		"value.leader bool", "value.names[] list(string)", "value.byZone[KEY] map(string, int)", "value.latency metrics.Histogram", "value.latency.buckets[] list(metrics.Bucket)",
		"value.latency.buckets[].le double", "value.latency.buckets[].count double", "value.latency.count double", "value.latency.sum double", "value.id string"}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
	if Open(privates) {
		t.Error("what is an affair of one package is open to rules")
	}
}

// A metric rule's window reads one process, twice.
func window(t *testing.T, first, last string) metrics.Window {
	t.Helper()
	set := func(s string) *metrics.Set {
		x, err := metrics.Parse(strings.NewReader(s), nil)
		if err != nil {
			t.Fatal(err)
		}
		return x
	}
	return metrics.NewWindow(set(first), set(last), now, now.Add(10*time.Second))
}

func TestAFamilyThatIsNotServedIsNotZero(t *testing.T) {
	w := window(t, "# TYPE a counter\na{x=\"1\"} 10\na{x=\"2\"} 5\nprocess_start_time_seconds 1\n", "# TYPE a counter\na{x=\"1\"} 30\na{x=\"2\"} 6\nprocess_start_time_seconds 1\n")
	again := window(t, "a 10\nprocess_start_time_seconds 1\n", "a 1\nprocess_start_time_seconds 2\n")
	for _, tc := range []struct {
		name string
		m    config.Metric
		w    metrics.Window
		want string
	}{
		{"the sum", config.Metric{Name: "a", As: "sum"}, w, "36"},
		{"the largest", config.Metric{Name: "a", As: "max"}, w, "30"},
		{"the rate", config.Metric{Name: "a", As: "rate"}, w, "2.1"},
		{"the rate of some", config.Metric{Name: "a", As: "rate", Labels: map[string]string{"x": "1"}}, w, "2"},
		{"labels that none has", config.Metric{Name: "a", As: "rate", Labels: map[string]string{"x": "3"}}, w, "absent: the endpoint serves a, but no series matches the rule's labels"},
		{"a family that is not served", config.Metric{Name: "b", As: "sum"}, w, "absent: the /metrics response does not include b"},
		{"one that is served once it happens", config.Metric{Name: "b", As: "rate", Absent: "zero"}, w, "0"},
		{"values that none has yet", config.Metric{Name: "a", As: "rate", Labels: map[string]string{"x": "3"}, Absent: "zero"}, w, "0"},
		{"a label that none has is mistyped", config.Metric{Name: "a", As: "rate", Labels: map[string]string{"z": "3"}, Absent: "zero"}, w, "absent: the endpoint serves a, but no series has label z"},
		{"a quantile of what is not served", config.Metric{Name: "b", As: "p99", Absent: "zero"}, w, "out of scope: nothing was observed in b"},
		{"a process that restarted", config.Metric{Name: "a", As: "rate", Absent: "zero"}, again, "not asked: there is no rate: another instance answered the second time, or it restarted"},
	} {
		k := &compiler{conf: &config.Config{}, rule: &config.Rule{Metric: &tc.m}}
		read, _ := k.reader(&tc.m)
		r, err := countingNothing(func([]collectors.Answered) (Reading, error) { return read(tc.w) }, tc.m.Name)(nil)
		got := fmt.Sprint(r.Value)
		if err != nil {
			got = err.Error()
		}
		if got != tc.want {
			t.Errorf("%s: got %s, want %s", tc.name, got, tc.want)
		}
	}
}

// TestARecordingThatWasCutDoesNotTellZero holds that what was not kept is not what
// did not happen.
func TestARecordingThatWasCutDoesNotTellZero(t *testing.T) {
	w := window(t, "a 1\n", "a 1\n")
	m := &config.Metric{Name: "b", As: "rate", Absent: "zero"}
	read, _ := (&compiler{conf: &config.Config{}, rule: &config.Rule{Metric: m}}).reader(m)
	f := countingNothing(func([]collectors.Answered) (Reading, error) { return read(w) }, "b")
	if _, err := f([]collectors.Answered{{Reply: collectors.Reply{Families: []string{"a"}}}}); err == nil {
		t.Error("a family that the recording was not kept of is zero")
	}
	if _, err := f([]collectors.Answered{{Reply: collectors.Reply{Families: []string{"a", "b"}}}}); err != nil {
		t.Errorf("a family that was looked for: %v", err)
	}
}

// FuzzCompile holds that whatever rules a file holds, they are refused with a
// place, or judge every target, and with one line.
func FuzzCompile(f *testing.F) {
	fuzzseed.Add(f)
	for _, rule := range []string{
		"  fact: etcd.disk\n  value: value.size\n  unit: bytes\n  warn-above: 2GiB\n",
		"  fact: etcd.disk\n  critical-when: value.names.exists(n, n.startsWith('x'))\n  summary: listed(value.names)\n",
		"  fact: etcd.disk\n  value: value.latency.quantile(0.9)\n  warn-below: 1\n",
		"  metric: {component: etcd, name: a, as: p99, labels: {a: b}}\n  warn-above: 3\n",
	} {
		f.Add(rule)
	}
	snap := snapshot(disks)
	f.Fuzz(func(t *testing.T, rule string) {
		cs, err := compile(t, rule)
		if err != nil {
			if !strings.HasPrefix(err.Error(), "f.yaml:") {
				t.Errorf("an error without its file: %v", err)
			}
			return
		}
		for _, c := range cs {
			c.Page(nil)
			if c.Needs[0].Name() != disks.ID {
				continue // of a metric: nobody was asked
			}
			fs := checks.Run(snap, []*checks.Check{c})
			if len(fs) != 3 || fs[2].Status != checks.Unknown {
				t.Errorf("three targets have the verdicts %+v", fs)
			}
			for _, f := range fs {
				if f.Gap != nil && f.Gap.Reason == collectors.Bug || strings.Contains(f.Summary, "\n") || len(f.Summary) > 4*maxSummary {
					t.Errorf("got %+v", f)
				}
			}
		}
	})
}
