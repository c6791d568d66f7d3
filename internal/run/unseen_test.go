package run

import (
	"bytes"
	"context"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/internal/config/settings"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/diff"
	"github.com/ktriage/ktriage/internal/report/proof"
	"github.com/ktriage/ktriage/internal/report/publish/deliver"
	"github.com/ktriage/ktriage/internal/report/render"
)

var (
	lossSeed     = flag.Uint64("seed", 1, "seed of TestALostSourceEndsNoProblem")
	lossCaptures = flag.Int("captures", 4, "how many captures it tests")
	lossesEach   = flag.Int("losses", 2, "how many single and how many wide losses it tests on each")
)

// A loss takes some requests, or a node's view, away from a capture.
type loss struct {
	name    string
	affects func(collectors.Request) bool
	node    string
}

var lossGaps = []*collectors.Gap{
	{Reason: collectors.Forbidden, HTTPStatus: 403, Detail: "forbidden"},
	{Reason: collectors.ServerError, HTTPStatus: 503, Detail: "answered 503"},
	{Reason: collectors.Timeout, Kind: collectors.ResponseTimeout, Detail: "no response"},
	{Reason: collectors.NotAsked, Kind: collectors.NotCaptured, Detail: "not in the capture"},
}

func lossOf(part string) loss {
	return loss{name: part, affects: func(r collectors.Request) bool { return strings.Contains(r.Key(), part) }}
}

// lossesIn returns the losses of one source each, and the wider ones of a verb, a scheme, a host or a node.
func lossesIn(rec *capture.Capture) (single, wide []loss) {
	isWide := map[string]bool{}
	for record := range rec.All() {
		r := record.Request
		if u, err := url.Parse(r.URL); err == nil && record.Gap == nil && u.Scheme != "config" {
			isWide[string(collectors.ReadOf(r, nil).Source)] = false
			for _, part := range []string{string(r.Verb) + " " + u.Scheme, " " + u.Scheme + ":", "//" + u.User.Username() + "@", "//" + u.Hostname() + ":"} {
				isWide[part] = true
			}
		}
	}
	for _, part := range slices.Sorted(maps.Keys(isWide)) {
		if !isWide[part] {
			single = append(single, lossOf(part))
		} else if part != "//@" && part != "//:" {
			wide = append(wide, lossOf(part))
		}
	}
	for _, n := range nodesIn(rec) {
		wide = append(wide, loss{name: "node " + n.Name, node: n.Name})
	}
	return single, wide
}

// replayWithout diagnoses a capture, and returns the report as a later run would read it from a file.
func replayWithout(t *testing.T, rec *capture.Capture, l loss, gap *collectors.Gap) *report.Report {
	t.Helper()
	o := &Origin{
		Name: "capture", Meta: &rec.Meta, Node: rec.Meta.Node, Timeout: time.Hour, Cost: func() collectors.Cost { return rec.Meta.Cost },
		nodes: slices.DeleteFunc(nodesIn(rec), func(n nodeCapture) bool { return n.Name == l.node }),
		Source: sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
			if l.affects != nil && l.affects(r) {
				return nil, gap.At(r.URL)
			}
			return rec.Fetch(ctx, r)
		}),
	}
	env := &Env{}
	env.Stderr, env.Now, env.Getenv = io.Discard, time.Now, func(string) string { return "" }
	env.Config, _ = settings.Load("", env.Getenv) // there is no file to fail on
	rep, _ := env.Diagnose(t.Context(), o, Job{Checks: AtDepth(suite.All(), false)})
	return rep
}

func stored(t *testing.T, rep *report.Report) *report.Report {
	t.Helper()
	var file bytes.Buffer
	if err := render.JSON(&file, rep); err != nil {
		t.Fatal(err)
	}
	rep, err := report.Read(&file)
	if err != nil {
		t.Fatal(err)
	}
	return rep
}

// firstRun returns the stored report of a scheduled run on a whole capture.
func firstRun(t *testing.T, rec *capture.Capture) *report.Report {
	rep := replayWithout(t, rec, loss{}, nil)
	deliver.Track(rep, nil)
	return stored(t, rep)
}

// endings says which of report, diff, fix and --wait take a problem of the first run for ended.
func endings(before, after *report.Report) (all []string) {
	next := *after
	for _, x := range deliver.Track(&next, before).Gone {
		all = append(all, "report ends "+string(x.Problem.Check))
	}
	changes := diff.Compare(before, after).Changes
	for _, p := range before.Problems {
		if slices.ContainsFunc(changes, func(c report.Change) bool { return c.Kind == report.Gone && c.Problem == p.ID }) {
			all = append(all, "diff ends "+string(p.Check))
		}
		if isHappening := !p.Dormant; isHappening && proof.Of(before, p).Judge(proof.Observation{Report: after}).Verdict == proof.Fixed {
			all = append(all, "fix ends "+string(p.Check))
		}
	}
	for _, bar := range []checks.Status{checks.Warning, checks.Critical} {
		d := DoctorOptions{Wait: time.Minute, Passes: func(o Outcome) bool { return o.Status.Severity() < bar.Severity() }}
		last := *after
		_, wasOver := d.judgeWait(Outcome{Report: before, Status: before.Status})
		// A problem that is still listed may be rated lower on less data.
		if _, isOver := d.judgeWait(Outcome{Report: &last, Status: last.Status}); isOver && !wasOver && (bar == checks.Warning || len(last.Problems) == 0) {
			all = append(all, fmt.Sprintf("--wait --fail-on %s ends", bar))
		}
	}
	return all
}

func TestALostSourceEndsNoProblem(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	const dir = "../integration/testdata/recordings/"
	top, _ := filepath.Glob(dir + "*.tar.gz")
	below, _ := filepath.Glob(dir + "*/*.tar.gz")
	files, random := slices.Concat(top, below), rand.New(rand.NewPCG(*lossSeed, 0))
	random.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
	tested := 0
	for _, file := range files {
		if tested == *lossCaptures {
			break
		}
		name, random := strings.TrimSuffix(strings.TrimPrefix(file, dir), ".tar.gz"), rand.New(rand.NewPCG(*lossSeed, random.Uint64()))
		t.Run(strings.ReplaceAll(name, "/", "-"), func(t *testing.T) {
			rec := newStage(t, name).Capture
			before := firstRun(t, rec)
			if len(before.Problems) == 0 {
				return // another capture takes its place
			}
			tested++
			some := func(losses []loss) []loss {
				random.Shuffle(len(losses), func(i, j int) { losses[i], losses[j] = losses[j], losses[i] })
				return losses[:min(len(losses), *lossesEach)]
			}
			single, wide := lossesIn(rec)
			for _, l := range slices.Concat(some(single), some(wide)) {
				gap := lossGaps[random.IntN(len(lossGaps))]
				if got := endings(before, replayWithout(t, rec, l, gap)); got != nil {
					t.Errorf("seed %d, %q is %s: %s", *lossSeed, l.name, gap.Reason, strings.Join(got, "; "))
				}
			}
		})
	}
}

func TestKnownLossesEndNoProblem(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Slow)
	for name, part := range map[string]string{
		"hot-object": "scrape kube:/metrics", "relist-storm": "scrape kube:/metrics", "object-leak": "watch ", "replica-fight": "list ",
		"postmortems/pm2-drain-blocked-by-pdb": "scrape ", "postmortems/pm2-default-profile-missing": "/configz", "chronic/cluster-dns-dropped": "get host:",
		"chronic/controller-loses-rule": "get log:", "slow/scanner-beside-chronic-trouble": "scrape pod+http", "chronic/cluster-dns-changed": "get dns:",
	} {
		rec := newStage(t, name).Capture
		before, after := firstRun(t, rec), replayWithout(t, rec, lossOf(part), lossGaps[0])
		if got := endings(before, after); got != nil || len(before.Problems) == 0 {
			t.Errorf("%s with %d problems, without %q: %q", name, len(before.Problems), part, got)
		}
	}
}

// asNextRun makes the report of another lab's capture that of a later run on the same cluster.
func asNextRun(r, before *report.Report) *report.Report {
	r.StartedAt, r.Cluster.ID, r.Cluster.Server = before.StartedAt.Add(15*time.Minute), before.Cluster.ID, before.Cluster.Server
	return r
}

func TestDataThatIsReadAgainEndsAProblem(t *testing.T) {
	t.Parallel()
	healthy := newStage(t, "fresh").Capture
	for _, c := range []struct {
		name, fault, lost string
		want              report.IncidentState
	}{
		{"the webhook was deleted", "webhook-no-service", "pod+https:", report.IncidentEnded},
		{"the webhooks cannot be listed", "webhook-no-service", "webhookconfigurations", report.IncidentUnseen},
		{"the client has stopped", "relist-storm", "pod+https:", report.IncidentEnded},
		{"the scheduler is back, and its log is not read", "scheduler-cert-expired", "/log", report.IncidentEnded},
		{"two of three slow members cannot be read", "slow-fsync", "etcd-cp-3:2381", report.IncidentUnseen},
		{"another member cannot be read", "slow-fsync-follower", "etcd-cp-1:2381", report.IncidentEnded},
	} {
		before, after := firstRun(t, newStage(t, c.fault).Capture), replayWithout(t, healthy, lossOf(c.lost), lossGaps[0])
		deliver.Track(asNextRun(after, before), before)
		if got := after.Tracking.Incidents[0]; got.State != c.want {
			t.Errorf("%s: %s on %s is %s, want %s", c.name, got.Problem.Check, got.Problem.Target, got.State, c.want)
		}
	}
}

func TestReportsWithoutSourcesEndNoUnreadProblem(t *testing.T) {
	t.Parallel()
	rec := newStage(t, "hot-object").Capture
	before := firstRun(t, rec)
	before.Sources, before.Tracking.Incidents[0].Basis = report.Sources{}, report.Basis{}
	for i := range before.Findings {
		before.Findings[i].ReadFrom = report.ReadFrom{}
	}
	if got := endings(before, replayWithout(t, rec, lossOf("scrape kube:"), lossGaps[1])); got != nil {
		t.Errorf("without metrics: %q", got)
	}
	if got := endings(before, asNextRun(replayWithout(t, newStage(t, "fresh").Capture, loss{}, nil), before)); !slices.Contains(got, "report ends "+string(before.Problems[0].Check)) {
		t.Errorf("on a healthy cluster: %q", got)
	}
}
