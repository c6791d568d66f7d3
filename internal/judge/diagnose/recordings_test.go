package diagnose

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
)

// injected has, for captures of the lab, the specific causes that are true of each.
var injected = map[string]kinds{
	"slow-fsync-leader":       {c.WALFsyncSlow},
	"etcd-follower-starved":   nil,
	"etcd-quorum-lost":        nil,
	"etcd-member-frozen":      nil,
	"etcd-nospace":            {c.NoSpaceAlarm},
	"scheduler-cert-expired":  {c.ClientCertExpired, c.CertExpired},
	"webhook-everything":      {c.WebhookBackendMissing},
	"webhook-conversion-dead": nil,
}

// hiding refuses the requests whose key contains any of some texts.
type hiding struct {
	collectors.Source
	texts []string
}

func (h hiding) Fetch(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
	if slices.ContainsFunc(h.texts, func(s string) bool { return strings.Contains(r.Key(), s) }) {
		return nil, collectors.Gapf(collectors.Forbidden, "hidden by the test")
	}
	return h.Source.Fetch(ctx, r)
}

var replayed sync.Map // of []checks.Finding

func replay(t testing.TB, name string, hide ...string) []checks.Finding {
	t.Helper()
	key := fmt.Sprint(name, hide)
	if fs, ok := replayed.Load(key); ok {
		return slices.Clone(fs.([]checks.Finding))
	}
	f, err := os.Open("../../integration/testdata/recordings/" + name + ".tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rec, err := capture.Open(f)
	if err != nil {
		t.Fatal(err)
	}
	cs := suite.OfCluster(suite.All())
	if strings.HasPrefix(name, "node/") {
		cs = suite.OnNode(suite.All())
	}
	window := time.Duration(rec.Meta.WindowSeconds * float64(time.Second))
	run := collectors.Collect(t.Context(), hiding{rec, hide}, rec.Meta.StartedAt, window, collectors.Options{}, checks.Facts(cs)...)
	fs := checks.Run(run.Snapshot, cs)
	replayed.Store(key, fs)
	return slices.Clone(fs)
}

func TestScramblingTextChangesNoDiagnosis(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	var scramble func(g *collectors.Gap) *collectors.Gap
	scramble = func(g *collectors.Gap) *collectors.Gap {
		if g == nil {
			return nil
		}
		out := *g
		out.Detail, out.Remedy, out.Note, out.Cause = fmt.Sprint(r.Int()), "", "", scramble(g.Cause)
		return &out
	}
	names := []string{"apiserver-instance-down", "node/node-certs-expired", "node/node-port-taken"}
	for name := range injected {
		names = append(names, name)
	}
	for _, name := range names {
		fs := replay(t, name)
		want := Diagnose(fs)
		for i := range fs {
			fs[i].Summary, fs[i].Evidence, fs[i].Gap = fmt.Sprint(r.Int()), nil, scramble(fs[i].Gap)
		}
		if got := Diagnose(fs); len(want.Problems) == 0 || show(got) != show(want) {
			t.Errorf("%s: got\n%swant\n%s", name, show(got), show(want))
		}
	}
}

func TestHidingASourceConfirmsNoWrongCause(t *testing.T) {
	sources := [][]string{{"etcd://", ":2381/"}, {"kube:/metrics"}, {"pod+https:"}, {"/leases"}, {"endpointslices"}}
	for name, causes := range injected {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := Diagnose(replay(t, name)).Problems[0]
			inferred := p.Root.Has(c.Inferred) && slices.Contains(causes, p.Condition)
			if (p.Confidence == Confirmed || inferred) != (causes != nil) {
				t.Errorf("with every source, %s is %s", p.Condition, p.Confidence)
			}
			for _, hide := range sources {
				for _, p := range Diagnose(replay(t, name, hide...)).Problems {
					if p.Confidence == Confirmed && !slices.Contains(causes, p.Condition) {
						t.Errorf("without %s, %s is confirmed: %s", hide, p.Condition, p.Root.Summary)
					}
				}
			}
		})
	}
}

// TestIndependentFaultsStayTwo overlays the findings of one capture on another's.
func TestIndependentFaultsStayTwo(t *testing.T) {
	names := []string{
		"slow-fsync-leader", "etcd-member-down", "etcd-fragmented", "scheduler-frozen", "kcm-bad-flag", "apiservice-dead",
		"webhook-no-endpoints", "node-one-silent", "pending-resources", "quota-blocks-pods", "apiserver-rejects",
	}
	for i, a := range names {
		for _, b := range names[:i] {
			both := replay(t, a)
			for _, f := range replay(t, b) {
				if f.Status.Bad() {
					both = append(slices.DeleteFunc(both, func(g checks.Finding) bool {
						return !g.Status.Bad() && g.Check == f.Check && (f.Target.Name == "" || g.Target.Is(f.Target))
					}), f)
				}
			}
			d := Diagnose(both)
			for _, name := range []string{a, b} {
				want := Diagnose(replay(t, name)).Problems[0].Root.Check
				if !slices.ContainsFunc(d.Problems, func(p Problem) bool { return p.Root.Check == want }) {
					t.Errorf("%s with %s: %s is no longer a problem of its own", a, b, want)
				}
			}
		}
	}
}

func BenchmarkDiagnose(b *testing.B) {
	fs := replay(b, "etcd-quorum-lost")
	for b.Loop() {
		Diagnose(fs)
	}
}
