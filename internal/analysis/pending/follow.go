package pending

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/collectors/pods"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// A Blocker is the cause behind the scheduler's or the kubelet's account of a pod.
type Blocker struct {
	Where     string `json:"where"` // the claim, the autoscaler or the kubelet
	Diagnosis string `json:"diagnosis"`
	Check     string `json:"check"` // whose page explains it

	result   interpret.Result
	evidence string
	ofClaim  bool
}

// superseded is by how much an event may be older than its object's latest and
// still apply. Provisioners and image pulls back off for up to five minutes, and
// client-go lets a busy object record one event in that time.
const superseded = 15 * time.Minute

// follow looks past a pod's own status: to its claims and their provisioners, to the
// node autoscaler, or to the kubelet's sandbox, mount and image errors.
func (g *grouper) follow(x *Group, w pods.Waiter) {
	own := g.in.Trail.Pods[w.ID()]
	if x.From == Message && slices.Contains(x.Reasons, pods.Volume) && g.followClaims(x, w) {
		return
	}
	var b *Blocker
	if x.Turn == Volume || x.Turn == Error || slices.Contains(x.Reasons, pods.Volume) {
		for _, claim := range w.Mounts {
			b = better(b, g.interpret("claim "+claim, g.in.Trail.Claims[w.Namespace+"/"+claim]))
		}
	}
	switch {
	case b != nil:
		b.ofClaim = true
	case x.Turn == Starting && !x.Failing() && w.InitStarted: // its earlier errors are over
	case x.Turn == Starting:
		if w.Waiting != "" { // a container's own reason means that the sandbox is up
			own = slices.DeleteFunc(slices.Clone(own), func(t pods.Told) bool { return t.Reason != "Failed" && t.Reason != "InspectFailed" })
		}
		b = g.interpret("kubelet", own)
	case x.Turn == Unschedulable:
		if b = g.followAutoscaler(own); b == nil && len(own) > 0 {
			x.Evidence = append(x.Evidence, "autoscaler: "+told(own[0], g.in.Waiters.At))
		}
	}
	if b == nil {
		return
	}
	x.Blocker, x.key = b, x.key+"\x00"+b.Diagnosis
	if x.Turn == Volume { // where a line is cut, the cause stays
		x.Cause = b.Diagnosis + "; " + x.Cause
	} else if x.Blames() != condition.ObjectMissing { // which the cause names already
		x.Cause += "; " + b.Where + ": " + b.Diagnosis
	}
	x.Evidence = append(slices.DeleteFunc(x.Evidence, func(s string) bool {
		return strings.HasPrefix(b.evidence, strings.TrimSuffix(s, "…"))
	}), b.evidence)
}

// followClaims adds what claims, volumes and quotas show where the model could not run,
// and reports whether that says more than a claim's events can.
func (g *grouper) followClaims(x *Group, w pods.Waiter) bool {
	why := ""
	if w.Said.LacksClaim() {
		why = controllers.StorageLeft(g.in.Quotas, w.Namespace)
		x.quota = why != ""
	}
	for _, name := range w.Mounts {
		id := w.Namespace + "/" + name
		if c, ok := g.in.Unbound[id]; ok && why == "" && (c.Compared || len(g.in.Trail.Claims[id]) == 0) {
			why = claimNamed(w.Namespace, name).String() + ": " + c.Why
		}
	}
	if why != "" {
		x.key, x.Cause = x.key+"\x00"+why, x.Cause+"; "+why
	}
	return why != ""
}

// followAutoscaler prefers the autoscaler's refusal of this pod to its general failures.
func (g *grouper) followAutoscaler(own []pods.Told) *Blocker {
	b := g.interpret("autoscaler", own)
	for _, t := range own {
		if _, name, ok := strings.Cut(t.Message, "/"); ok && t.Reason == "Nominated" { // "… on: nodeclaim/NAME, node/…"
			name, _, _ = strings.Cut(name, ",")
			b = better(b, g.interpret("NodeClaim "+name, g.in.Trail.Pools[name]))
		}
	}
	if b != nil && b.result.Entry.Kind == interpret.Cause {
		return b
	}
	return better(b, g.logged)
}

// loggedByAutoscaler returns the best current diagnosis in an autoscaler's log, or nil.
func loggedByAutoscaler(t logs.Tally) (b *Blocker) {
	for _, l := range t.Logs {
		for _, h := range l.Hits {
			current := !h.Cleared && (h.Last.IsZero() || l.Last.Sub(h.Last) < superseded)
			if r, ok := h.Result(); ok && current && r.Entry.Trouble() && interpret.Emitter(h.Emitter) == interpret.Autoscaler {
				b = better(b, newBlocker("autoscaler", r, fmt.Sprintf("%s:%d: %s", l.Name, h.Line, h.Sample)))
			}
		}
	}
	return b
}

// interpret returns the best diagnosis among an object's current events, or nil.
func (g *grouper) interpret(where string, events []pods.Told) (b *Blocker) {
	for _, t := range events {
		if t.Reason == "ProvisioningSucceeded" || t.Reason == "TriggeredScaleUp" || events[0].Last.Sub(t.Last) > superseded {
			break
		}
		r, ok := interpret.Message(interpret.Events, t.Reason+": "+t.Message)
		// Every claim waits for its provisioner; that is a cause only if it stays silent.
		if t.Reason == "ExternalProvisioning" {
			ok = ok && t.Count > 3 && !slices.ContainsFunc(events, func(o pods.Told) bool { return strings.HasPrefix(o.Reason, "Provisioning") })
		}
		if ok && t.Reason != "WaitForFirstConsumer" && t.Reason != "WaitForPodScheduled" {
			b = better(b, newBlocker(where, r, told(t, g.in.Waiters.At)))
		}
	}
	return b
}

func newBlocker(where string, r interpret.Result, evidence string) *Blocker {
	return &Blocker{Where: where, Diagnosis: r.Diagnosis, Check: r.Entry.Check.ID, result: r, evidence: evidence}
}

// Message returns the error that the blocker's diagnosis rests on.
func (b *Blocker) Message() string { return b.result.Quote }

// Condition returns the most specific condition that the blocker's message names.
func (b *Blocker) Condition() condition.Kind {
	kind, blames := b.result.Condition()
	return cmp.Or(blames, kind)
}

func better(a, b *Blocker) *Blocker {
	if a == nil || b != nil && b.result.Rank() > a.result.Rank() {
		return b
	}
	return a
}

// fix returns the catalogue's first remedy that changes something, in words.
func (b *Blocker) fix() string {
	if b == nil {
		return ""
	}
	for _, r := range b.result.Remedies() {
		if r.Risk == interpret.Disruptive {
			s, _ := advice.Build(command.Place{}, checks.Remedy{Title: r.Title, If: r.If, Unless: r.Unless, When: r.When})
			return s.Title()
		}
	}
	return ""
}
