package etcd

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/checks/internal/culprit"
	"github.com/ktriage/ktriage/checks/internal/subject"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/edit"
)

var (
	defragment = checks.Remedy{
		Title:  "defragment one member at a time, followers first; each member blocks requests while it is defragmented",
		Action: command.Recipe(edit.Defragment),
		Risk:   checks.Disruptive, Effect: effect.MaintainStore, Cost: effect.Harmless,
	}
	// A compaction that keeps some history would keep what was just deleted.
	compactAll = checks.Remedy{
		Title:  "compact etcd's history",
		Action: command.RecipeWith(edit.Compact, edit.RecipeOptions{Aggressive: true}),
		Risk:   checks.Disruptive, Effect: effect.MaintainStore,
		Cost: effect.Cost{GivesUp: "all old revisions, so clients must list and watch again"},
	}
	clearAlarm = checks.Remedy{
		Title:  "save a snapshot, compact, defragment and disarm the alarm",
		Action: command.Recipe(edit.EndNoSpace),
		Risk:   checks.Disruptive, Effect: effect.MaintainStore, Cost: effect.Harmless,
	}
	showContents = checks.Remedy{Title: "find what fills the database", Command: "{ktriage etcd top}", Risk: checks.ReadOnly}
	verifySpace  = checks.Remedy{
		Title: "check that each database is below 75% of its quota and has no alarm", Command: "{ktriage etcd status}",
		Risk: checks.ReadOnly, Role: checks.Verify,
	}
)

// DisarmAlarm completes a repair that has given the database room below its quota.
var DisarmAlarm = checks.Remedy{
	Title:  "disarm the NOSPACE alarm, which stays raised after its cause is gone",
	Action: command.Recipe(edit.Disarm),
	Risk:   checks.Disruptive, Effect: effect.MaintainStore, Cost: effect.Harmless,
}

// bySize gives a finding the remedies that the size alone justifies. ExplainSpace replaces them once the contents are known.
func bySize(v *checks.Verdict, db etcd.Space) {
	if relieves(db, db.Free()) {
		v.OnlyRemedy(defragment, verifySpace)
	} else {
		v.OnlyRemedy(showContents)
	}
}

// remedies returns the steps in the order in which they work. Under NOSPACE etcd rejects
// puts but applies deletes, and the API server's delete is a transaction without a put.
func (d filling) remedies() []checks.Remedy {
	shrink, verify := d.shrinking(), verifySpace
	if !d.direct {
		verify.Title = "check that the database has shrunk"
		verify.Command = "ktriage doctor"
	}
	switch d.holder() {
	case freePages:
		if !d.alarm {
			return []checks.Remedy{defragment, verify}
		}
		return append(shrink, verify)
	case oldRevisions:
		if d.compactionOff && !d.alarm {
			return slices.Concat([]checks.Remedy{enableCompaction}, shrink, []checks.Remedy{verify})
		}
		return slices.Concat(shrink, d.endHistory(), []checks.Remedy{verify})
	}
	// Writes come first, and the next run says what to delete.
	switch {
	case d.alarm && d.Quota <= 0: // the recipe finds out whether there is room
		return append(shrink, d.deletion(), verify)
	case d.alarm && d.isCompactionEnough():
		return append(shrink, verify)
	}
	return append(slices.Concat(d.waysToMakeRoom()...), verify)
}

// waysToMakeRoom returns the choices for a database that live objects fill, the best first.
func (d filling) waysToMakeRoom() [][]checks.Remedy {
	deleting, isDeletingBetter := d.deleteEventsInEtcd()
	if isDeletingBetter {
		deleting = append(deleting, d.stopWriter()...)
	} else {
		deleting = d.deleteAndShrink()
		isDeletingBetter = d.isBetterThanMoreQuota(deleting[0])
	}
	raising := d.raiseQuota()
	if raising == nil {
		return [][]checks.Remedy{deleting}
	}
	raising = append(raising, d.stopWriter()...)
	if isDeletingBetter {
		return [][]checks.Remedy{deleting, raising}
	}
	return [][]checks.Remedy{raising, deleting}
}

// isBetterThanMoreQuota reports whether a deletion comes before a larger quota. It must lose no user data, such as the logs of Jobs.
func (d filling) isBetterThanMoreQuota(deletion checks.Remedy) bool {
	switch action := deletion.Action.(type) {
	case *edit.HelmHistory:
		return true
	case *edit.Pruning:
		return isOfKnownScanner(action.Resource) && d.alarm && d.endsAlarmSooner(action.Namespace)
	}
	return d.holdsEvents() && !d.alarm
}

// scannerGroups are the API groups whose reports are known to be written again. Any other resource may only be named like one.
var scannerGroups = []string{"wgpolicyk8s.io", "openreports.io", "kyverno.io", "reports.kyverno.io", "aquasecurity.github.io"}

func isOfKnownScanner(resource string) bool {
	_, group, _ := strings.Cut(resource, ".")
	return edit.IsReportResource(resource) && slices.Contains(scannerGroups, group)
}

// Rough durations of the ways out of an alarm. They only decide which is offered first.
const (
	// memberRestartTime is for the edit of one member's manifest with its verification. Three members took 287 s.
	memberRestartTime = 95 * time.Second
	// deletionTime is for one object. ktriage deletes them one after the other.
	deletionTime = 20 * time.Millisecond
	// copyTimePerGiB is for a defragmentation or a snapshot.
	copyTimePerGiB = 10 * time.Second
)

// endsAlarmSooner reports whether deleting the reports of a namespace, or of all, makes enough room, and takes less time
// than restarting every member. Only reports with an owner are deleted.
func (d filling) endsAlarmSooner(namespace string) bool {
	deleted := slices.DeleteFunc(slices.Clone(d.Families), func(f load.Holding) bool {
		return f.Owner == "" || (namespace != "" && f.Namespace != namespace)
	})
	share, reports := d.weight(deleted...)/d.weight(d.Families...), d.Resources[0]
	freed := int64(share * float64(reports.Bytes))
	if !d.fitsWithout(freed) {
		return false
	}
	copied := d.Size + int64(d.members)*(d.kept()-freed) // the snapshot, and each member's defragmentation
	deleting := share*float64(reports.Count)*deletionTime.Seconds() + float64(copied)/(1<<30)*copyTimePerGiB.Seconds()
	return deleting < float64(d.members)*memberRestartTime.Seconds()
}

// deleteAndShrink returns a deletion with the steps that complete it. A deletion alone frees nothing.
func (d filling) deleteAndShrink() []checks.Remedy {
	deletion := d.deletion()
	rest := slices.Concat(d.shrinking(), d.stopWriter())
	if pruning, ok := deletion.Action.(*edit.Pruning); ok && pruning.Resource == edit.JobsResource && d.direct {
		rest = d.shrinkingAfterJobs(*pruning)
	}
	for i := range rest {
		rest[i].Then = true
	}
	return append([]checks.Remedy{deletion}, rest...)
}

// shrinkingAfterJobs returns the steps that follow a pruning of Jobs. The controllers then write each pod that they delete, and
// each Job whose status is late. Those writes can raise the alarm, and the last compaction has to come after them.
func (d filling) shrinkingAfterJobs(pruning edit.Pruning) []checks.Remedy {
	clearNewAlarm := clearAlarm
	clearNewAlarm.Title = "clear the NOSPACE alarm in case the controllers' writes have raised it"
	if !d.alarm { // the pruning has waited for the controllers
		return slices.Concat([]checks.Remedy{clearNewAlarm}, d.compactAndDefragment(), d.stopWriter())
	}
	pruning.WaitOnly = true
	wait := checks.Remedy{
		Title:  "wait until the controllers have deleted the Jobs' pods and updated the other Jobs",
		Action: &pruning,
		Risk:   checks.Disruptive, Cost: effect.Harmless,
	}
	clearNewAlarm.Action = command.RecipeWith(edit.EndNoSpace, edit.RecipeOptions{NoSnapshot: true}) // one was just saved
	secondRound := slices.Concat([]checks.Remedy{wait, clearNewAlarm}, d.compactAndDefragment())
	stop := d.stopWriter()
	if len(stop) > 0 && stop[0].Action == nil { // a plan ends at its first step by hand
		return slices.Concat([]checks.Remedy{clearAlarm}, secondRound, stop)
	}
	return slices.Concat([]checks.Remedy{clearAlarm}, stop, secondRound)
}

func (d filling) holdsEvents() bool { return d.Resources[0].Resource == "events" }

// deleteEventsInEtcd returns the repair of an alarm that Events have caused, if deleting them makes enough room.
// It keeps the Events of the other namespaces if it can.
func (d filling) deleteEventsInEtcd() (_ []checks.Remedy, isEnough bool) {
	bytes := d.Resources[0].Bytes
	if !d.alarm || !d.holdsEvents() || !d.fitsWithout(bytes) {
		return nil, false
	}
	what := "the Events of all namespaces"
	options := edit.RecipeOptions{DeleteEvents: true}
	if namespace, share := d.fullestNamespace(); culprit.Plain(namespace) && d.fitsWithout(int64(share*float64(bytes))) {
		what = "all Events in namespace " + namespace
		options.Namespaces = []string{namespace}
	}
	remedy := clearAlarm
	remedy.Title = "save a snapshot, delete " + what + ", compact, defragment and disarm the alarm"
	remedy.Action = command.RecipeWith(edit.EndNoSpace, options)
	remedy.Cost = effect.Cost{GivesUp: "those Events, which then exist only in the snapshot"}
	return []checks.Remedy{remedy}, true
}

// raiseQuota returns the repair that doubles the quota, or nil if etcd or its disk allows no quota that leaves enough room.
// It does not defragment: that would free little, and would block each member for long.
func (d filling) raiseQuota() []checks.Remedy {
	const mib = 1 << 20
	quota := min(quotaMost, max(2*d.Quota, d.largestQuota))
	isNearQuota := d.alarm || float64(d.Size) >= quotaWarn*float64(d.Quota)
	if float64(d.Size) >= quotaWarn*float64(quota) { // as after the quota was lowered
		quota = min(quotaMost, (2*d.Size+mib-1)/mib*mib)
	}
	if !d.direct || d.Quota <= 0 || !isNearQuota || float64(d.Size) >= quotaWarn*float64(quota) {
		return nil
	}
	if d.disk != nil && int64(d.disk.Free) < quota-d.Size { // a full disk stops etcd, while a full quota only stops writes
		return nil
	}
	raise := checks.Remedy{
		Title: "raise etcd's quota to " + checks.Bytes(quota),
		When:  effect.RoomForQuota,
		Risk:  checks.Disruptive, Where: effect.EachEtcdNode, Effect: effect.RestartMember,
		Cost: effect.Cost{Restarts: "each etcd member in turn"},
	}
	if d.members < 3 {
		raise.Cost.Restarts = "etcd, and the Kubernetes API is down meanwhile"
	}
	if d.isStaticPod {
		raise.Cost.Undo = effect.Journal
		raise.Action = &edit.File{
			Kind: edit.Manifest, Name: "etcd", SingleMember: d.members < 3,
			Changes: []edit.Change{{Op: edit.SetFlag, Name: "quota-backend-bytes", Value: strconv.FormatInt(quota, 10)}},
		}
	} else {
		raise.Title += fmt.Sprintf("; set --quota-backend-bytes=%d", quota)
		raise.Command = "{flags etcd --quota-backend-bytes}"
	}
	if !d.alarm {
		return []checks.Remedy{raise}
	}
	disarm := DisarmAlarm
	disarm.Then = true
	return []checks.Remedy{raise, disarm}
}

// shrinking returns the steps that give the space of old revisions back.
func (d filling) shrinking() []checks.Remedy {
	switch {
	case d.alarm:
		return []checks.Remedy{clearAlarm}
	case !d.direct: // as on a managed cluster
		return []checks.Remedy{{
			Title: "ask whoever runs etcd to compact and defragment it; managed clusters do that automatically",
			Risk:  checks.Disruptive,
		}}
	}
	return d.compactAndDefragment()
}

func (d filling) compactAndDefragment() []checks.Remedy {
	// The default rule would skip a member unless the compaction has freed nearly half of its file.
	options := edit.RecipeOptions{Rule: "free>=16*MiB"}
	reclaim := defragment
	reclaim.Then = true
	reclaim.Title = "defragment one member at a time"
	if d.members > 0 && d.members < 3 {
		reclaim.Title += "; etcd is unavailable meanwhile"
		options.AllowSmall = true
	}
	reclaim.Action = command.RecipeWith(edit.Defragment, options)
	return []checks.Remedy{compactAll, reclaim}
}

// endHistory returns what keeps the history from growing back.
func (d filling) endHistory() []checks.Remedy {
	if d.compactionOff {
		return []checks.Remedy{enableCompaction}
	}
	h, ok := d.hotObject()
	if !ok {
		return nil
	}
	who := "the client"
	if h.Manager != "" {
		who = h.Manager + ", the client"
	}
	return []checks.Remedy{{
		Title: fmt.Sprintf("slow down or stop %s that rewrites %s, or the history grows back",
			who, subject.OfResource(h.Resource, h.Namespace, h.Name)),
		Risk: checks.Disruptive, Then: true,
	}}
}

// deletion returns a command only for objects that no workload needs: old Helm revisions, Events, finished Jobs and reports.
func (d filling) deletion() checks.Remedy {
	top := d.Resources[0]
	if h, ok := d.helm(); ok && h.obsolete() > 0 && culprit.Plain(h.resource, "x"+h.namespace, "x"+h.release) {
		return h.prune()
	}
	namespace, _ := d.fullestNamespace()
	if !culprit.Plain(namespace) {
		namespace = ""
	}
	if d.holdsEvents() {
		title := "save and delete the Events that last occurred over 10 minutes ago"
		options := edit.RecipeOptions{OlderThan: edit.Duration(10 * time.Minute)}
		if namespace != "" {
			title += " in namespace " + namespace
			options.Namespaces = []string{namespace}
		}
		return checks.Remedy{Title: title, Action: command.RecipeWith(edit.PruneEvents, options), Risk: checks.Disruptive}
	}
	if r, canPrune := d.pruning(namespace); canPrune {
		return r
	}
	what := top.Resource
	if f, ok := d.family(); ok {
		what += " " + f.Origin.String()
		if f.Manager != "" {
			what += " (created by " + f.Manager + ")"
		}
	} else if namespace != "" {
		what += " in namespace " + namespace
	}
	r := checks.Remedy{
		Title: "delete the " + what + " that are no longer needed",
		Risk:  checks.Disruptive, Role: checks.Repair,
	}
	if d.alarm {
		r.Title += "; during the alarm only objects without finalizers or a grace period can be deleted"
	}
	if load.ValidResource(top.Resource) {
		r.Title += "; the command lists the first 50"
		r.Command = "{sample " + strings.TrimSpace(top.Resource+" 50 "+namespace) + `} | jq -r '.items[].metadata | "\(.namespace) \(.name)"'`
	}
	return r
}

// pruning returns the deletion of one family's finished Jobs, or of a scanner's reports in a namespace or in all.
func (d filling) pruning(namespace string) (_ checks.Remedy, canPrune bool) {
	resource := d.Resources[0].Resource
	r := checks.Remedy{Risk: checks.Dangerous, Effect: effect.DeleteObjects}
	isDerived := func(f load.Holding) bool { return f.Owner != "" }
	switch f, isOneFamily := d.family(); {
	case resource == edit.JobsResource && isOneFamily && (f.Owner == "" || f.OwnerKind == "CronJob") && culprit.Plain(f.Namespace, f.Owner+f.Prefix):
		r.Title = fmt.Sprintf("delete the finished Jobs %s, except the newest %d", f.Origin, edit.KeptJobs)
		r.Action = &edit.Pruning{Resource: resource, Namespace: f.Namespace, Prefix: f.Prefix, CronJob: f.Owner}
		r.Cost.GivesUp = "the status of those Jobs, and their pods with the logs"
	case edit.IsReportResource(resource) && load.ValidResource(resource) && slices.ContainsFunc(d.Families, isDerived):
		r.Title = "delete the " + resource + " in all namespaces"
		if namespace != "" {
			r.Title = "delete the " + resource + " in namespace " + namespace
		}
		r.Action = &edit.Pruning{Resource: resource, Namespace: namespace}
		r.Cost.GivesUp = "the results in those reports, until their controller reports again"
	}
	return r, r.Action != nil
}

func (h helmHistory) prune() checks.Remedy {
	frees := ""
	if h.bytes > 0 && !h.partial {
		frees = " to free up to " + checks.Bytes(h.bytes/h.revisions*h.obsolete())
	}
	return checks.Remedy{
		Title: fmt.Sprintf("delete the old revisions of %s%s; use helm upgrade --history-max from now on; "+
			"the newest %d revisions, the deployed one and the workloads stay", h.scope(), frees, edit.KeptRevisions),
		Action: &edit.HelmHistory{Namespace: h.namespace, Release: h.release, InConfigMaps: h.resource == "configmaps"},
		Cost:   effect.Cost{GivesUp: "the ability to roll back to those revisions with Helm"},
		Risk:   checks.Dangerous, Effect: effect.DeleteObjects,
	}
}

// obsolete estimates how many revisions ktriage fix helm-history deletes.
func (h helmHistory) obsolete() int64 { return h.revisions - edit.KeptRevisions*h.releases }
