package integration

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"hash/fnv"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/cli"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/report"
)

var (
	propertySeed   = flag.Uint64("seed", 1, "seed of the property tests")
	propertySample = flag.Int("sample", 1, "multiplies the number of inputs that each property is tested on; 0 for all")
)

// A property changes an incident in a way whose effect on the diagnosis is known.
type property struct {
	name string
	// change returns the changed incident, or else the precondition that the incident does not meet.
	change func(r *rand.Rand, in incident, was baseline) (incident, precondition)
	holds  func(was, got diagnosis) error
}

type precondition string

// A baseline returns the diagnosis of the unchanged incident.
type baseline func() diagnosis

var properties = []property{
	{"few-unrelated-files", diluting(unrelatedFiles(1, 3)), sameFirst},
	{"many-unrelated-files", diluting(unrelatedFiles(21, 30)), sameFirst},
	{"few-harmless-lines", diluting(harmlessLines(1, 5)), sameFirst},
	{"many-harmless-lines", diluting(harmlessLines(1000, 3000)), sameFirst},
	{"few-healthy-rows", healthyRows(1, 5), sameFirst},
	{"many-healthy-rows", healthyRows(501, 2000), sameFirst},
	{"split", splitFile, sameFirst},
	{"join", joinFiles, sameFirst},
	{"rename", renameFiles, sameFirst},
	{"reorder", reorderArguments, sameFirst},
	{"second-view", secondView, sameFirst},
	{"chronic-trouble", diluting(chronicTrouble), sameFirst},
	{"earlier-fault", diluting(earlierFault), sameFirst},
	{"success-line", successLine, firstEnded},
	{"successor", runningSuccessor, firstEnded},
	{"ready-pod", readyPod, firstEnded},
	{"success-event", successEvent, firstEnded},
	{"later-capture", laterCapture, firstGone},
}

func TestProperties(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	count := requireInputs(t)
	t.Run("catalogue", func(t *testing.T) { testProperties(t, properties, catalogueIncidents(), 6, count) })
	t.Run("scripts", func(t *testing.T) { testProperties(t, properties, scriptIncidents(t), 3, count) })
	t.Run("incidents", func(t *testing.T) { testProperties(t, properties, writtenIncidents(t), 4, count) })
	t.Run("captures", func(t *testing.T) { testProperties(t, properties, captureIncidents(t), 1, count) })
}

// requireInputs returns a counter. The test fails at its end if a property has had no input in any set.
func requireInputs(t *testing.T) func(property string, inputs int) {
	var mu sync.Mutex
	tested := map[string]int{}
	t.Cleanup(func() {
		for name, inputs := range tested {
			if inputs == 0 {
				t.Errorf("no input meets the precondition of the property %s", name)
			}
		}
	})
	return func(property string, inputs int) {
		mu.Lock()
		defer mu.Unlock()
		tested[property] += inputs
	}
}

func TestPropertiesOfCorpus(t *testing.T) {
	t.Parallel()
	for _, dir := range []string{"cases", "whole"} {
		t.Run(dir, func(t *testing.T) {
			// TestProperties requires the inputs, because some properties apply only to captures.
			testProperties(t, properties, corpusIncidents(t, tier.Corpus(t, dir)), 5, func(string, int) {})
		})
	}
}

// testProperties tests each property on the first few incidents that meet its precondition, in an order that the seed decides.
// A change depends only on the seed and on the names of the property and the incident, so -run can select one.
func testProperties(t *testing.T, properties []property, all []incident, few int, count func(property string, inputs int)) {
	if len(all) == 0 {
		t.Fatal("no inputs")
	}
	seeded(t.Name()).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	want := cmp.Or(few**propertySample, len(all))
	all = all[:min(len(all), 20*want)]
	baselines := make([]baseline, len(all))
	for i, in := range all {
		baselines[i] = sync.OnceValue(func() diagnosis { return in.diagnose(t) })
	}
	for _, p := range properties {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			tested, unmet := 0, map[precondition]int{}
			for i, in := range all {
				if tested == want {
					break
				}
				t.Run(in.name, func(t *testing.T) {
					was := baselines[i]
					changed, why := p.change(seeded(p.name+in.name), in.clone(), was)
					if why != "" {
						unmet[why]++
						return
					}
					if tested++; changed.equal(in) {
						t.Fatal("the generator did not change the input")
					}
					if err := p.holds(was(), changed.diagnose(t)); err != nil {
						t.Errorf("%v\nrepeat with -seed %d -sample 0 -run '%s'\nthe changed input:\n%s", err, *propertySeed, t.Name(), changed)
					}
				})
			}
			count(p.name, tested)
			t.Logf("tested on %d inputs", tested)
			for _, why := range slices.Sorted(maps.Keys(unmet)) {
				t.Logf("%d inputs do not meet the precondition: %s", unmet[why], why)
			}
		})
	}
}

func seeded(name string) *rand.Rand {
	h := fnv.New64a()
	h.Write([]byte(name))
	return rand.New(rand.NewPCG(*propertySeed, h.Sum64()))
}

// A diagnosis is the part of a report that the properties are about.
type diagnosis struct {
	StartedAt       time.Time
	Cluster         report.ClusterRef
	Problems, Ended []reported
	Findings        []checkResult
	Changes         struct {
		Changes []struct{ Kind, Check string }
	}
	exit int
}

type checkResult struct{ Check, Status string }

type reported struct {
	ID                                                       string
	Also, Symptoms                                           []struct{ Check string }
	Check, Condition, Target, State, Status, Summary, Impact string
	FirstSeen, LastSeen                                      time.Time
	Remedies, Steps, Victims                                 []json.RawMessage
	FailsOpen                                                bool
	subject                                                  string // the object or instance, but never a file
}

func (p reported) is(q reported) bool {
	return p.Check == q.Check && p.Condition == q.Condition && p.subject == q.subject
}

func (p reported) String() string {
	if p.Check == "" {
		return "no problem"
	}
	return fmt.Sprintf("%s (%s) of %q, %s, %s: %s", p.Check, p.Condition, p.subject, p.State, p.Impact, p.Summary)
}

func (d diagnosis) first() reported {
	if len(d.Problems) == 0 {
		return reported{}
	}
	return d.Problems[0]
}

var leadingObject = regexp.MustCompile(`^[a-z]+/\S+: `)

var programName = regexp.MustCompile(`^kube(let|-apiserver|-scheduler|-controller-manager)$`)

// diagnose runs doctor.
func (in incident) diagnose(t *testing.T) (d diagnosis) {
	var out, errs bytes.Buffer
	args, remove := in.write(t)
	defer remove()
	d.exit = cli.Main(cli.Invocation{
		Args:  append([]string{"ktriage", "doctor", "-o", "json", "--timeout", "10m"}, args...),
		Stdin: strings.NewReader(""), Stdout: &out, Stderr: &errs,
		Getenv: func(string) string { return "" }, Now: func() time.Time { return filesWritten },
	})
	if err := json.Unmarshal(out.Bytes(), &d); err != nil {
		t.Errorf("%s: no report: %v\n%s", in.name, err, errs.String())
	}
	for _, ps := range [][]reported{d.Problems, d.Ended} {
		for i, p := range ps {
			ps[i].subject = strings.TrimSuffix(leadingObject.FindString(p.Summary), ": ")
			// A log that names no instance stands for its program, or for its file if there are several.
			if component, name, _ := strings.Cut(p.Target, "/"); in.names(p.Target) || programName.MatchString(name) {
				ps[i].subject = cmp.Or(ps[i].subject, component)
			}
			ps[i].subject = cmp.Or(ps[i].subject, p.Target)
		}
	}
	return d
}

func sameFirst(was, got diagnosis) error {
	if a, b := was.first(), got.first(); !a.is(b) || a.State != b.State {
		return fmt.Errorf("the first problem changed\nwas: %s\nnow: %s", a, b)
	}
	return nil
}

// firstEnded requires that the first problem is listed as ended, without remedies and outside the exit code.
func firstEnded(was, got diagnosis) error {
	first := was.first()
	if i := slices.IndexFunc(got.Problems, first.is); i >= 0 {
		return fmt.Errorf("the repair did not end the problem\nwas: %s\nnow: %s", first, got.Problems[i])
	}
	i := slices.IndexFunc(got.Ended, first.is)
	switch {
	case i < 0:
		return fmt.Errorf("the repaired problem is not listed as ended\nwas: %s\nnow: %v", first, got.Ended)
	case got.Ended[i].State != "ended" || len(got.Ended[i].Remedies) > 0:
		return fmt.Errorf("the ended problem has %d remedies\nnow: %s", len(got.Ended[i].Remedies), got.Ended[i])
	case len(was.Problems) == 1 && (len(got.Problems) > 0 || got.exit == cli.ExitWarning || got.exit == cli.ExitCritical):
		return fmt.Errorf("exit code %d after the only problem has ended\nwas: %s\nnow: %s", got.exit, first, got.first())
	}
	return nil
}

// firstGone requires that the comparison of two captures lists the first problem as gone.
// A capture of another lab cannot end it, and leaves it unseen.
func firstGone(was, got diagnosis) error {
	first := was.first()
	if len(got.Problems) > 0 || got.exit == cli.ExitWarning || got.exit == cli.ExitCritical {
		return fmt.Errorf("exit code %d on a later, healthy capture\nwas: %s\nnow: %s", got.exit, first, got.first())
	}
	want := "gone"
	if was.Cluster.IsOther(got.Cluster) {
		want = "unseen"
	}
	for _, c := range got.Changes.Changes {
		if c.Check == first.Check && c.Kind == want {
			return nil
		}
	}
	return fmt.Errorf("the problem is not listed as %s\nwas: %s\nnow: %v", want, first, got.Changes.Changes)
}
