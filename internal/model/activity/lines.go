package activity

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// Bounds on what is kept of one log.
const (
	maxActivities = 500
	maxRuns       = 1000
	maxName       = 100
)

// A Tracker finds activities in log lines. The zero value is ready to use.
type Tracker struct {
	byKey map[key]*tracked
}

type key struct {
	kind       Kind
	name, node string
}

type tracked struct {
	runs   []Run
	open   bool // the last run has not ended
	cut    bool // older runs were dropped
	daemon bool // it was stopped or restarted, which a timer's service is not
}

// An edge is what a line says about a run.
type edge int

const (
	begins edge = iota
	ends
	occurs // it ends the open run, or else is a run by itself
	stops
)

// Add reads one line. Those of other programs cost two comparisons.
func (t *Tracker) Add(l *logline.Line) {
	switch l.Emitter {
	case "systemd":
		t.unit(l)
	case "CRON", "CROND", "cron", "crond":
		if _, command, ok := strings.Cut(l.Text, ") CMD ("); ok {
			t.note(key{Cron, programs(strings.TrimSuffix(command, ")")), l.Instance}, begins, l.At, 0)
		}
	default:
		if l.Level == logline.Info && (l.Format == logline.Zap || l.Format == logline.Capnslog) {
			t.etcd(l)
		}
	}
}

// unit reads the messages of systemd's src/core/job.c and unit.c. They name a unit by its description, its name, or "NAME - DESCRIPTION".
func (t *Tracker) unit(l *logline.Line) {
	word, name, _ := strings.Cut(l.Text, " ")
	var e edge
	switch {
	case word == "Starting":
		e = begins
	case word == "Started", word == "Finished":
		e = occurs
	case word == "Stopped":
		e = stops
	case !strings.HasSuffix(word, ".service:"):
		return
	case name == "Deactivated successfully.", name == "Succeeded.":
		e, name = ends, strings.TrimSuffix(word, ":")
	case strings.HasPrefix(name, "Scheduled restart job"):
		e, name = stops, strings.TrimSuffix(word, ":")
	default:
		return
	}
	name = strings.TrimRight(name, ".")
	if id, _, _ := strings.Cut(name, " - "); !strings.Contains(id, " ") && path.Ext(id) != "" {
		if name = id; path.Ext(id) != ".service" {
			return
		}
	}
	// Logins and containers. A transient unit's description is its command line, which may hold a secret.
	for _, prefix := range [...]string{"Session ", "User Manager ", "User Runtime ", "user@", "user-runtime-dir@", "libcontainer ", "Kubernetes ", "/"} {
		if strings.HasPrefix(name, prefix) {
			return
		}
	}
	k := key{Unit, name, l.Instance}
	if word == "Finished" && t.byKey[k] != nil {
		e = ends
	}
	t.note(k, e, l.At, 0)
}

// programs reduces a command line to its programs and paths, as any other argument may be a secret.
func programs(command string) string {
	var out []string
	first := true
	for word := range strings.FieldsSeq(command) {
		operator := word == "&&" || word == "||" || word == "|"
		plain := strings.Trim(word, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-") == ""
		if operator || plain && (first || word[0] == '/') {
			out = append(out, word)
		} else if len(out) == 0 || out[len(out)-1] != "…" {
			out = append(out, "…")
		}
		first = operator || first && !plain && strings.Count(word, "=") == 1 && !strings.ContainsAny(word, `"'\`)
	}
	return strings.Join(out, " ")
}

// maintenance lists how etcd's messages start (server/storage/mvcc, storage/backend, etcdserver and its api/v3rpc).
var maintenance = []struct {
	prefix, name string
	edge         edge
}{
	{"finished scheduled compaction", "etcd compaction", occurs},
	{"defragmenting", "etcd defragmentation", begins},
	{"finished defragmenting directory", "etcd defragmentation", occurs},
	{"triggering snapshot", "etcd's raft snapshot", begins},
	{"saved snapshot", "etcd's raft snapshot", occurs},
	{"sending database snapshot to client", "a client's download of an etcd snapshot", begins},
	{"successfully sent database snapshot to client", "a client's download of an etcd snapshot", ends},
	{"starting compact hash check", "etcd's hash check", begins},
	{"finished compaction hash check", "etcd's hash check", ends},
	{"finished peer corruption check", "etcd's corruption check", occurs},
}

func (t *Tracker) etcd(l *logline.Line) {
	before, after := `"msg":"`, `"took":"`
	if l.Format == logline.Capnslog { // "mvcc: finished scheduled compaction at 5 (took 1ms)"
		before, after = ": ", "(took "
	}
	_, message, ok := strings.Cut(l.Text, before)
	if !ok {
		return
	}
	for _, m := range maintenance {
		if strings.HasPrefix(message, m.prefix) {
			_, rest, _ := strings.Cut(message, after)
			took, _ := time.ParseDuration(rest[:max(0, strings.IndexAny(rest, `")`))]) // zero if it does not say
			t.note(key{kind: Etcd, name: m.name}, m.edge, l.At, took)
			return
		}
	}
}

func (t *Tracker) note(k key, e edge, at time.Time, took time.Duration) {
	if at.IsZero() {
		return
	}
	a := t.byKey[k]
	if a == nil {
		if e == ends || len(t.byKey) == maxActivities {
			return
		}
		if a = new(tracked); t.byKey == nil {
			t.byKey = map[key]*tracked{}
		}
		t.byKey[key{k.kind, strings.Clone(k.name), strings.Clone(k.node)}] = a
	}
	n := len(a.runs) - 1
	switch {
	case e == stops:
		a.daemon = true
	case e == ends, e == occurs && a.open:
		if n >= 0 && at.After(a.runs[n].To) {
			a.runs[n].To = at
		}
	default:
		if len(a.runs) == maxRuns {
			a.runs, a.cut = slices.Delete(a.runs, 0, maxRuns/4), true
		}
		a.runs = append(a.runs, Run{at.Add(-max(0, took)), at})
	}
	a.open = e == begins
}

// Times returns the times that the lines gave, for a change of time zone.
func (t *Tracker) Times() (out []*time.Time) {
	for _, a := range t.byKey {
		for i := range a.runs {
			out = append(out, &a.runs[i].From, &a.runs[i].To)
		}
	}
	return out
}

// Activities returns what was found in lines that cover a period.
func (t *Tracker) Activities(known Run) (out []Activity) {
	// So many units start within a minute only when the machine boots.
	const boot, within = 15, 30 * time.Second
	var starts []time.Time
	for k, a := range t.byKey {
		for _, r := range a.runs {
			if k.kind == Unit {
				starts = append(starts, r.From)
			}
		}
	}
	slices.SortFunc(starts, time.Time.Compare)
	booting := func(r Run) bool {
		from, _ := slices.BinarySearchFunc(starts, r.From.Add(-within), time.Time.Compare)
		to, _ := slices.BinarySearchFunc(starts, r.From.Add(within), time.Time.Compare)
		return to-from >= boot
	}
	for k, a := range t.byKey {
		name := []rune(redact.Text(k.name))
		x := Activity{Kind: k.kind, Name: string(name[:min(len(name), maxName)]), Node: k.node, Runs: slices.Clone(a.runs), Known: known}
		if a.cut {
			x.Known.From = a.runs[0].From
		}
		if k.kind == Unit {
			x.Runs = slices.DeleteFunc(x.Runs, booting)
		}
		if !a.daemon && len(x.Runs) > 0 {
			out = append(out, x)
		}
	}
	return Merge(out)
}
