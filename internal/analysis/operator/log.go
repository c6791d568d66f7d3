package operator

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/redact"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A Log is what the end of a container's log says. For a container that is crashing, it is that of the run which exited.
type Log struct {
	Lines  int
	Errors []Error // the recent ones, the latest first
}

// An Error stands for the lines that differ only in numbers and IDs.
type Error struct {
	Text      string         // of the latest
	Diagnosis string         // from the catalogue; empty if it does not know the message
	Kind      condition.Kind // likewise
	Entry     string         // likewise, the ID of its entry
	Denied    *Denial        // set if RBAC denied a request of the pod's service account
	Fatal     bool           // the process exited with it
	// StopsWork is set for a denial or a missing API that a controller cannot work around.
	StopsWork bool
	// IsNew is set if the log shows that the controller worked without this error before, or if it has only just begun to lead.
	IsNew  bool
	Count  int
	Lasted time.Duration // from the first line to the latest
	Ago    time.Duration // of the latest
}

// A Denial is a request that RBAC denied.
type Denial struct {
	Verb, Resource, Group string
	Namespace             string // empty at the cluster scope
}

// recent is how old an error of a running container may be. The kubelet's longest back-off is as long.
const recent = 5 * time.Minute

// beforeExit is how long before an exit an error may have led to it. controller-runtime waits 2 minutes for its caches.
const beforeExit = 2 * time.Minute

// quietBefore is how long a log must lack an error for it to be new. It is twice client-go's longest back-off.
const quietBefore = 2 * time.Minute

// newLeader is for how long after a controller has acquired its Lease all its errors count as new.
const newLeader = 10 * time.Minute

func logFact(lead Lead, pods *collectors.Fact[Examination]) *collectors.Fact[[]stamped] {
	return &collectors.Fact[[]stamped]{
		ID:      "operator.log " + lead.ID(),
		Needs:   []collectors.Any{pods},
		Targets: ifPod(pods, func(p *Pod) bool { return p.Container.Running || p.State == Crashing }),
		Ask: func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request {
			x, _ := pods.One(s)
			p := x.Pod
			query := url.Values{"container": {p.Container.Name}, "tailLines": {"200"}, "limitBytes": {"524288"}, "timestamps": {"true"}}
			if p.State == Crashing && p.Container.Running { // for one that is not running, the kubelet serves the last run anyway
				query.Set("previous", "true")
			}
			path := "/api/v1/namespaces/" + url.PathEscape(p.Namespace) + "/pods/" + url.PathEscape(p.Name) + "/log?"
			return []collectors.Request{logs.Request("kube:" + path + query.Encode())}
		},
		Read: func(rs []collectors.Answered) ([]stamped, error) {
			if err := logs.NotServed(rs[0]); err != nil {
				return nil, err
			}
			return split(string(rs[0].Body)), nil
		},
	}
}

// A stamped line has the time that the container runtime gave it.
type stamped struct {
	at   time.Time
	text string
}

func split(body string) (lines []stamped) {
	for line := range strings.Lines(redact.Quote(body)) {
		stamp, text, _ := strings.Cut(strings.TrimRight(line, "\r\n"), " ")
		if at, err := time.Parse(time.RFC3339Nano, stamp); err == nil {
			lines = append(lines, stamped{at, text})
		}
	}
	return lines
}

var (
	// denied matches the API server's words. Source: k8s.io/apiserver, pkg/endpoints/handlers/responsewriters/errors.go.
	denied = lazyregexp.New(`User "system:serviceaccount:([^:"]+):([^:"]+)" cannot ([a-z]+) resource "([a-z][a-z0-9/-]*)" ` +
		`in API group "([a-z0-9.-]*)"(?: in the namespace "([a-z0-9][a-z0-9-]*)"| at the cluster scope)`)
	// began matches what controller-runtime and client-go log when a controller gets past its start.
	began = lazyregexp.New(`(?i)starting workers|caches are synced|successfully acquired lease`)
	// noise matches what healthy controllers log as errors: closed connections of probes, and conflicts that they retry.
	// It also matches the harmless levels of zap's console format.
	noise = lazyregexp.New(`TLS handshake error .*(EOF|connection reset by peer)|the object has been modified|(^|\t)(INFO|DEBUG)\t`)
	// ofInformer matches the errors of client-go's reflector and of controller-runtime's source.Kind.
	ofInformer = lazyregexp.New(`(?i)failed to (list|watch)|if kind is a CRD`)
	// ofOptionalAPI matches the informers that policy engines start for any resource, and those of a CSI driver's snapshotter.
	ofOptionalAPI = lazyregexp.New(`PartialObjectMetadata|Unstructured|, Resource=|VolumeSnapshot`)
	variables     = lazyregexp.New(`[0-9a-f-]{8,}|\d+`)
)

// readLog collects the errors of a pod's log. If its container runs, they count from shortly before the failure began.
func (l Lead) readLog(lines []stamped, p *Pod, now time.Time) *Log {
	since := now.Add(-recent)
	if onset := l.Since.Add(-interpret.ExitWindow); !l.Since.IsZero() && onset.Before(since) {
		since = onset
	}
	if l.Role == DevicePlugin { // it says at its start why it has found no device, and then waits
		since = time.Time{}
	}
	if p.State == Crashing && len(lines) > 0 {
		since = lines[len(lines)-1].at.Add(-beforeExit)
	}
	out := &Log{Lines: len(lines)}
	index := map[string]int{}
	lines = sinceStart(lines)
	for _, line := range slices.Backward(lines) {
		parsed, denial := logline.Parse(line.text), denialIn(line.text, p)
		if denial == nil && !isError(&parsed, line.text) {
			continue
		}
		text, ago := quotation(interpret.Sentence(&parsed)), max(0, now.Sub(line.at))
		shape := variables().ReplaceAllString(text, "")
		if denial != nil { // client-go logs each denial in two forms
			shape = denial.Verb + " " + denial.Resource + " " + denial.Group + " " + denial.Namespace
		}
		i, seen := index[shape]
		isOld := line.at.Before(since)
		if isOld && !seen {
			continue
		}
		if !seen {
			e := Error{Text: text, Denied: denial, Ago: ago, Fatal: p.State == Crashing && interpret.IsFatal("", &parsed)}
			if r, known := interpret.Message("", line.text); known && !r.Entry.Weak() {
				observed, blames := r.Condition()
				e.Diagnosis, e.Kind = r.Clauses().Cause, cmp.Or(blames, observed)
				e.Entry = r.Entry.ID
			}
			i, index[shape], out.Errors = len(out.Errors), len(out.Errors), append(out.Errors, e)
		}
		e := &out.Errors[i]
		e.IsNew = now.Sub(l.Acquired) < newLeader || line.at.Sub(lines[0].at) > quietBefore
		if !isOld {
			e.Count++
			e.Lasted, e.StopsWork = ago-e.Ago, e.StopsWork || stopsWork(*e, &parsed, line.text)
		}
	}
	return out
}

// sinceStart drops the lines from before the controller last got past its start. It keeps the time of that start.
func sinceStart(lines []stamped) []stamped {
	for i, line := range slices.Backward(lines) {
		if began().MatchString(line.text) {
			return slices.Concat([]stamped{{at: line.at}}, lines[i+1:])
		}
	}
	return lines
}

// stopsWork leaves out what working controllers log. An informer that may not watch lists again and again. A GitOps controller
// reports a missing API for each manifest that uses one.
func stopsWork(e Error, l *logline.Line, text string) bool {
	if e.Denied != nil {
		return e.Denied.Verb != "watch" && (isError(l, text) || ofInformer().MatchString(text))
	}
	return e.Kind == condition.APIRemoved && ofInformer().MatchString(text) && !ofOptionalAPI().MatchString(text)
}

func isError(l *logline.Line, text string) bool {
	isStackFrame := !strings.Contains(text, " ") || text[0] == '\t' || text[0] == ' '
	isWarning := l.Level == logline.Warning && interpret.SoundsLikeError(text)
	return !isStackFrame && !noise().MatchString(text) && (interpret.ReportsFailure(l) || isWarning || interpret.IsFatal("", l))
}

// denialIn returns the request of the pod's own service account that a line reports as denied, or nil. A controller works without its Events.
func denialIn(text string, p *Pod) *Denial {
	m := denied().FindStringSubmatch(strings.ReplaceAll(text, `\`, ""))
	if m == nil || m[1] != p.Namespace || m[2] != p.ServiceAccount || m[4] == "events" {
		return nil
	}
	return &Denial{Verb: m[3], Resource: m[4], Group: m[5], Namespace: m[6]}
}

// Find returns the latest error that matches, or nil. The log may be nil.
func (l *Log) Find(matches func(Error) bool) *Error {
	if l == nil {
		return nil
	}
	if i := slices.IndexFunc(l.Errors, matches); i >= 0 {
		return &l.Errors[i]
	}
	return nil
}

// Repeated returns the latest error that recurs, and prefers one that the catalogue knows. It returns nil if none does.
func (l *Log) Repeated() *Error {
	return cmp.Or(
		l.Find(func(e Error) bool { return e.Count > 1 && e.Diagnosis != "" }),
		l.Find(func(e Error) bool { return e.Count > 1 }),
	)
}

// Last returns the error that the process exited with, or else its latest. It returns nil if there is none.
func (l *Log) Last() *Error {
	return cmp.Or(l.Find(func(e Error) bool { return e.Fatal }), l.Find(func(Error) bool { return true }))
}
