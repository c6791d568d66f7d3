package run

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/evidence"
	"github.com/ktriage/ktriage/internal/live/boltfile"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// ballast spaces out garbage collections, which would follow one another closely: reading and judging files makes much
// garbage and keeps little. It is never touched. There is one per process, as a second would reuse memory, which must be cleared.
var ballast = sync.OnceValue(func() []byte { return make([]byte, 16<<20) })

// openFiles opens the origin that --from names, once or several times. Reading ends with
// --timeout, and with an interrupt: what was read by then is judged.
func (env *Env) openFiles(ctx context.Context, opts Options) (*Origin, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, opts.Timeout, fmt.Errorf("--timeout is %s", opts.Timeout))
	defer cancel()
	ballast()
	began := env.Now()
	o := evidence.Options{Since: opts.Since, Until: opts.Until, Distribution: opts.Distribution, Databases: boltfile.Reader{}}
	if opts.At != "" {
		t, err := time.Parse(time.RFC3339, opts.At)
		if err != nil {
			return nil, usererr.Usagef("--at %q is not a time such as 2006-01-02T15:04:05Z", opts.At)
		}
		o.At = t
	}
	if opts.WindowSet {
		o.Apart = opts.Window
	}
	var pieces []*piece
	closeAll := func() {
		for _, p := range pieces {
			p.close()
		}
	}
	stdin := false
	for _, name := range opts.From {
		if name == "-" && stdin {
			closeAll()
			return nil, usererr.Usagef("- is given twice; there is one standard input")
		}
		stdin = stdin || name == "-"
		p, err := env.piece(ctx, name)
		if err != nil {
			closeAll()
			return nil, err
		}
		pieces = append(pieces, p)
		within, err := p.takeCaptures()
		if err != nil {
			closeAll()
			return nil, err
		}
		pieces = append(pieces, within...)
		if (p.rec != nil || len(within) > 0) && !opts.Until.IsZero() {
			closeAll()
			return nil, usererr.Usagef("--until applies to logs and bundles; %s is a capture, which looks back from its own time", name)
		}
	}
	if opts.Last > 0 && len(partsOf(pieces)) > 0 {
		end, err := evidence.End(ctx, partsOf(pieces), o)
		if err != nil {
			closeAll()
			return nil, fmt.Errorf("--since %s: find the end of the input: %w", opts.Last, err)
		}
		o.Since = end.Add(-opts.Last)
	}
	out, err := env.together(ctx, pieces, o)
	if err != nil {
		closeAll()
		return nil, err
	}
	out.Close = closeAll
	out.limit(opts)
	if out.files != nil {
		out.files.began, out.files.since, out.files.until = began, o.Since, o.Until
	}
	return out, nil
}

// partsOf returns the pieces that are no captures.
func partsOf(pieces []*piece) (parts []evidence.Part) {
	for _, p := range pieces {
		if p.rec == nil && !p.emptied {
			parts = append(parts, evidence.Part{Name: filepath.Base(p.name), Files: p.files})
		}
	}
	return parts
}

// together makes one origin of all that was given.
func (env *Env) together(ctx context.Context, pieces []*piece, o evidence.Options) (*Origin, error) {
	var recs []*piece
	parts := partsOf(pieces)
	names := make([]string, 0, len(pieces))
	for _, p := range pieces {
		if !p.emptied {
			names = append(names, p.name)
		}
		if p.rec != nil {
			recs = append(recs, p)
		}
	}
	name := strings.Join(names, " and ")
	if len(recs) > 1 {
		return env.recordings(ctx, recs, parts, o)
	}
	if len(recs) == 1 {
		rec := recs[0]
		out := ofRecording(name, rec.rec)
		before, after := rec.rec.Around()
		out.Before, out.After = ofRecording(name, before), ofRecording(name, after)
		if len(parts) == 0 {
			return out, nil
		}
		if o.At.IsZero() {
			o.At = rec.ended()
		}
		looks, err := env.looks(ctx, name, parts, o)
		if u, ok := errors.AsType[*evidence.UnreadableError](err); ok { // the capture still counts
			env.Note("besides the capture, %v", u)
			out.files = &givenFiles{evidence: &evidence.Evidence{Read: []string{}, Left: u.Left}, withCapture: true}
			return out, nil
		}
		if err != nil {
			return nil, err
		}
		out.Source = looks[len(looks)-1].Behind(rec.rec)
		out.files = &givenFiles{evidence: looks[len(looks)-1], withCapture: true}
		return out, nil
	}
	looks, err := env.looks(ctx, name, parts, o)
	if err != nil {
		return nil, err
	}
	out := env.ofLook(name, looks[len(looks)-1])
	if len(looks) > 1 {
		out.Before = env.ofLook(name, looks[len(looks)-2])
	}
	return out, nil
}

// ofRecording returns nil for no recording.
func ofRecording(name string, rec *capture.Capture) *Origin {
	if rec == nil {
		return nil
	}
	return &Origin{
		Source: rec, Name: name, Meta: &rec.Meta, Node: rec.Meta.Node, nodes: nodesIn(rec),
		Cost: func() collectors.Cost { return rec.Meta.Cost }, Close: func() {},
	}
}

// recordings is the origin of the latest incident among several captures, compared with the one before it.
func (env *Env) recordings(ctx context.Context, recs []*piece, parts []evidence.Part, o evidence.Options) (*Origin, error) {
	all, err := incidents(ctx, recs)
	if err != nil {
		return nil, err
	}
	out, err := env.ofIncident(all[0], func(latest *piece) (*Origin, error) {
		pieces := []*piece{latest}
		for _, p := range parts {
			pieces = append(pieces, &piece{name: p.Name, files: p.Files, close: func() {}})
		}
		return env.together(ctx, pieces, o)
	})
	if err != nil || len(all) == 1 {
		return out, err
	}
	out.Before, err = env.ofIncident(all[1], func(p *piece) (*Origin, error) { return env.together(ctx, []*piece{p}, evidence.Options{}) })
	return out, err
}

// looks reads loose evidence. What was read of it, and what was not, is told on
// standard error.
func (env *Env) looks(ctx context.Context, name string, parts []evidence.Part, o evidence.Options) ([]*evidence.Evidence, error) {
	looks, err := evidence.Looks(ctx, parts, o)
	if err != nil {
		err = fmt.Errorf("%s: %w", name, err)
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return nil, usererr.Hint(err, "nothing was checked; allow more time, such as --timeout 10m")
		}
		if u, ok := errors.AsType[*evidence.UnreadableError](err); ok && u.UnknownFormat() {
			return nil, usererr.Hint(err, "ktriage reads logs, metrics and the output of kubectl, kubeadm and etcdctl; see docs/diagnosing-files.md")
		}
		return nil, err
	}
	for _, e := range looks {
		env.Note("read %s", few(e.Read))
		var left []string
		reasons := map[string][]string{}
		for _, s := range e.Left {
			if reasons[s.Name] == nil {
				left = append(left, s.Name)
			}
			reasons[s.Name] = append(reasons[s.Name], s.Why)
		}
		for i, name := range left {
			left[i] = fmt.Sprintf("%s (%s)", name, strings.Join(reasons[name], "; "))
		}
		if len(left) > 0 {
			env.Note("left out: %s", few(left))
		}
		if e.Dated == "" {
			env.Note("the input's time is unknown: set it, such as --at %s", env.Now().UTC().Format(time.RFC3339))
		} else {
			env.Note("the evidence is from %s, %s", e.At.Format(time.RFC3339), e.Dated)
		}
		if e.Window > 0 {
			env.Note("two samples of a process, %s apart: counters are evaluated over that interval", e.Window.Round(time.Millisecond))
		}
	}
	return looks, nil
}

// ofLook is the origin of one look of loose evidence.
func (env *Env) ofLook(name string, e *evidence.Evidence) *Origin {
	return &Origin{
		Deep: e.Deep(), Source: e, Name: name,
		Meta: &capture.Meta{Tool: env.Version, Source: name, StartedAt: e.At, WindowSeconds: e.Window.Seconds()},
		Cost: func() collectors.Cost { return collectors.Cost{} }, Close: func() {}, files: &givenFiles{evidence: e},
	}
}

// few counts names, and lists them if they are few. They are the names of files,
// which anybody may have chosen.
func few(names []string) string {
	const most = 4
	if len(names) > most {
		return fmt.Sprintf("%d files", len(names))
	}
	var out []string
	for _, n := range names {
		out = append(out, strings.Map(func(r rune) rune {
			if r < ' ' || r == 0x7f || r >= 0x80 && r < 0xa0 {
				return '?'
			}
			return r
		}, n))
	}
	noun := "files"
	if len(names) == 1 {
		noun = "file"
	}
	return fmt.Sprintf("%d %s: %s", len(names), noun, strings.Join(out, ", "))
}
