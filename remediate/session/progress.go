package session

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/user"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/report/view/planview"
	"github.com/ktriage/ktriage/remediate"
	writer "github.com/ktriage/ktriage/remediate/live"
)

// describeState reports the state in which a stopped run left the cluster.
func (s *Session) describeState(ctx context.Context, id edit.RecipeID) string {
	r, _ := remediate.Find(id) // it was found before
	st, err := s.state(context.WithoutCancel(ctx), r)
	switch {
	case err != nil:
		return "the current cluster state is unknown: " + err.Error()
	case r.Kube:
		return "the cluster now: the API server answers"
	}
	away := "every member answers"
	var silent []string
	for _, m := range st.Members {
		if slices.Contains(st.Down, m.Name) {
			silent = append(silent, m.Name)
		} else if m.Version == "" {
			silent = append(silent, "the learner "+m.Name)
		}
	}
	if len(silent) > 0 {
		away = checks.List(silent, 5) + " does not answer"
	}
	if node, err := s.inspectNode(); err == nil && r == &remediate.MemberReplace && node.Stopped {
		away = "this node's etcd is stopped, " + strings.Replace(away, "every member", "every listed member", 1)
	}
	alarms := "no alarm is raised"
	if len(st.Alarms) > 0 {
		alarms = strings.Join(st.Alarms, ", ") + " is raised"
	}
	return fmt.Sprintf("the cluster now: %s, the leader is %s, %s", away, cmp.Or(st.Leader, "not agreed on"), alarms)
}

// leaveEvent records who changed what in a Kubernetes Event.
func (s *Session) leaveEvent(ctx context.Context, kube *writer.Kube, p *remediate.Plan, changed []string, err error) {
	if kube == nil {
		return
	}
	who := Identity(s.Version)
	reason, msg := "Cured", fmt.Sprintf("%s applied %s (plan %.12s) from %s", who.User, p.Recipe, p.Digest, who.Host)
	if err != nil {
		reason, msg = "CureStopped", msg+", which stopped: "+err.Error()
	}
	if len(changed) > 0 {
		msg += ": " + strings.Join(changed, "; ")
	} else {
		msg += ": nothing was changed"
	}
	if e := kube.Record(context.WithoutCancel(ctx), reason, msg, err != nil); e != nil {
		s.Note("could not create an Event: %v", e)
	}
}

// Identity names this process in journals and locks.
func Identity(version string) remediate.Who {
	w := remediate.Who{User: "unknown", Host: "unknown", PID: os.Getpid(), Tool: "ktriage " + version}
	if u, err := user.Current(); err == nil {
		w.User = u.Username
	}
	if h, err := os.Hostname(); err == nil {
		w.Host = h
	}
	return w
}

// progress reports a journal record.
func (s *Session) progress(r remediate.Record) {
	if s.Brief {
		for _, line := range planview.Results(r) {
			s.Note("%s", line)
		}
		return
	}
	state, outcomes := planview.Progress(r, s.Verbose)
	if state != "" {
		s.passing("%s", state)
	}
	for _, line := range outcomes {
		s.Note("%s", line)
	}
}

// passing reports what matters only while the plan runs.
func (s *Session) passing(format string, args ...any) {
	if s.Progress != nil {
		s.Progress(format, args...)
	} else {
		s.Note(format, args...)
	}
}

// say reports what a run is doing or waiting for.
func (s *Session) say(format string, args ...any) {
	for i, arg := range args {
		if err, ok := arg.(error); ok {
			args[i] = s.worded(err)
		}
	}
	s.passing(format, args...)
}

// worded returns an error as the operator reads it. The journal has the original.
func (s *Session) worded(err error) error {
	if s.Verbose {
		return err
	}
	return planview.PlainError(err)
}

// A countdown is a clock that reports the time left of a long wait.
type countdown struct {
	remediate.Clock
	note func(format string, args ...any)
}

func (c countdown) Sleep(ctx context.Context, d time.Duration) error {
	every := max(10*time.Second, d/10)
	for ; d > every; d -= every {
		if err := c.Clock.Sleep(ctx, every); err != nil {
			return err
		}
		c.note("still waiting, %s left", checks.Span(d-every))
	}
	return c.Clock.Sleep(ctx, d)
}
