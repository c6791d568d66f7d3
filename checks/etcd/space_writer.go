package etcd

import (
	"fmt"
	"slices"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/webhooks"
	"github.com/ktriage/ktriage/internal/edit"
)

// refillHorizon is the time within which a writer must have filled the database for a repair to stop it.
// A slower one leaves the operator time to correct it.
const refillHorizon = 24 * time.Hour

// commonManagers are the names of many programs, so a Deployment of that name is no evidence.
var commonManagers = []string{"agent", "api", "app", "controller", "controller-manager", "main", "manager", "operator", "server", "worker"}

// writingTime returns for how long the writer has been creating the objects, or 0 if that is unknown.
func (d filling) writingTime() time.Duration {
	if d.Source == nil || d.Source.Manager == "" || d.Source.Since.IsZero() {
		return 0
	}
	return max(0, d.now.Sub(d.Source.Since))
}

// leastSensibleQuota leaves room for the history that an idle cluster writes between two compactions (heuristic).
const leastSensibleQuota = 32 << 20

// overshoot is by how many bytes a database can pass its quota before the alarm stops it (heuristic).
const overshoot = 8 << 20

// lastHadRoom returns how long ago the quota was still large enough. A database that has stopped at its quota has grown
// into it, whereas one that is far larger had that size before the quota was set.
func (d filling) lastHadRoom() (ago time.Duration, isKnown bool) {
	switch {
	case d.Quota < leastSensibleQuota:
		return 0, false
	case d.kept() <= d.Quota/2:
		return 0, true
	case d.writingTime() > 0 && len(d.Resources) > 0 && d.kept()-d.Resources[0].Bytes <= d.Quota/2:
		return d.writingTime(), true
	}
	return 0, d.Size >= d.Quota-overshoot && d.Size <= d.Quota+overshoot
}

// describeWriter says who has created the objects of the largest resource, and how fast. It may be empty.
func (d filling) describeWriter() string {
	took := d.writingTime()
	if took == 0 {
		return ""
	}
	who := "the client " + d.Source.Manager
	if deployment := d.Source.Deployment; deployment.Name != "" {
		who += " (probably Deployment " + deployment.String() + ")"
	}
	unit, name := time.Minute, "a minute"
	if took > refillHorizon {
		unit, name = 24*time.Hour, "a day"
	}
	rate := float64(d.Resources[0].Bytes) * unit.Seconds() / max(took, unit).Seconds()
	return fmt.Sprintf("%s has created most of them in the last %s, at about %s %s", who, checks.Span(took), checks.Bytes(int64(rate)), name)
}

// stopWriter returns the step that keeps the database from filling again, if the writer is known and still at work.
// It comes last, because a Deployment cannot be changed during the alarm.
func (d filling) stopWriter() []checks.Remedy {
	took := d.writingTime()
	if took == 0 || took > refillHorizon || !d.Source.IsWriting {
		return nil
	}
	if d.Source.Manager == "kube-controller-manager" {
		return d.stopOwner()
	}
	deployment := d.Source.Deployment
	// A client chooses its field manager's name, so a tenant could name the Deployment of another namespace.
	isOnlyNamesake := slices.Contains(commonManagers, d.Source.Manager) || deployment.Namespace != d.Source.Namespace
	if !d.mayStopWriter || isOnlyNamesake || deployment.Namespace == "kube-system" || !culprit.Plain(deployment.Namespace, deployment.Name) {
		return []checks.Remedy{{
			Title: "correct or stop the client " + d.Source.Manager + ", or etcd fills up again",
			Risk:  checks.Disruptive, Then: true,
		}}
	}
	return []checks.Remedy{{
		Title: "stop Deployment " + deployment.String() + " until it is corrected, or etcd fills up again",
		If:    "that Deployment runs the client " + d.Source.Manager,
		Action: &edit.Object{
			Resource: "deployment", Namespace: deployment.Namespace, Name: deployment.Name,
			Changes: []edit.Change{{Op: edit.Set, Name: "spec.replicas", Value: "0"}},
		},
		Risk: checks.Disruptive, Then: true,
		Cost: effect.Cost{Undo: effect.Journal, GivesUp: "all that " + deployment.Name + " does, until it runs again"},
	}}
}

// stopOwner is stopWriter for objects that the controller manager creates on behalf of their owner.
func (d filling) stopOwner() []checks.Remedy {
	f, _ := d.family()
	if f.OwnerKind != "CronJob" || !culprit.Plain(f.Namespace, f.Owner) {
		return []checks.Remedy{{
			Title: "correct the workload for which kube-controller-manager creates these objects, or etcd fills up again",
			Risk:  checks.Disruptive, Then: true,
		}}
	}
	return []checks.Remedy{{
		Title: "suspend CronJob " + f.Namespace + "/" + f.Owner + " until it is corrected, or etcd fills up again",
		Action: &edit.Object{
			Resource: "cronjob", Namespace: f.Namespace, Name: f.Owner,
			Changes: []edit.Change{{Op: edit.Set, Name: "spec.suspend", Value: "true"}},
		},
		Risk: checks.Disruptive, Then: true,
		Cost: effect.Cost{Undo: effect.Journal, GivesUp: "the scheduled runs of " + f.Owner + ", until it is resumed"},
	}}
}

// servesNoWebhook reports whether the run saw that no webhook or APIService has its backend in a namespace.
func servesNoWebhook(snap *collectors.Snapshot, namespace string) bool {
	hooks, hooksGap := webhooks.Configured.One(snap)
	extensions, extensionsGap := webhooks.Extensions.One(snap)
	servesHook := slices.ContainsFunc(hooks, func(h webhooks.Hook) bool { return h.Service.Namespace == namespace })
	servesAPI := slices.ContainsFunc(extensions, func(e webhooks.Extension) bool { return e.Service.Namespace == namespace })
	return hooksGap == nil && extensionsGap == nil && !servesHook && !servesAPI
}
