package remediate

import (
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/edit"
)

// A symptom is trouble that would stop a recipe, unless the recipe declares that it tolerates it. A recipe tolerates what it
// treats and what follows from that, as far as its steps stay safe. Symptoms combine with |.
//
// Plans do not store symptoms. Like the guards, they come from the code, by the recipe's ID.
type symptom uint

const (
	// noSpaceAlarm is NOSPACE. No other alarm is ever tolerated.
	noSpaceAlarm symptom = 1 << iota
	// rejectedWrites means that Leases are late, that an upgrade cannot finish, and that a pause costs only reads.
	rejectedWrites
	// slowLeader is the slow reads and lag of the leader at planning, and the delay of the members and API servers that wait for it.
	slowLeader
	// memberDown leaves it to the recipe's own guards to decide which members must answer.
	memberDown
	// apiServerDown is an API server that does not answer.
	apiServerDown
	// unfinishedUpgrade is a cluster version that differs from that of the members.
	unfinishedUpgrade
	// failingWebhook is an admission webhook that cannot be called, and so rejects writes.
	failingWebhook
)

// SlowMemberTimeout is how long a member with a slow disk may take to answer. Its status waits for the backend commit in
// progress, and etcdctl starts slowly on its node.
const SlowMemberTimeout = 20 * time.Second

// RelievesSlowMember reports whether the recipe has to wait for a slow member. Its guards still need that member's answer.
func (r *Recipe) RelievesSlowMember() bool { return tolerated[r.ID]&slowLeader != 0 }

// RunsUnderNoSpace reports whether the plan must go ahead although etcd rejects writes for lack of space.
func (p *Plan) RunsUnderNoSpace() bool { return p.tolerates(noSpaceAlarm) }

// RunsUnderFailingWebhook reports whether the plan must go ahead although a webhook that cannot be called rejects writes.
func (p *Plan) RunsUnderFailingWebhook() bool { return p.tolerates(failingWebhook) }

func (p *Plan) tolerates(s symptom) bool {
	if s == slowLeader && !p.State.hasSpareMember() {
		return false // the election and every later write would wait for the slow member
	}
	return tolerated[p.Recipe]&s != 0
}

// tolerated declares the symptoms of every recipe.
var tolerated = map[edit.RecipeID]symptom{
	// Both add load or pause a member, which is unsafe while etcd is slow. Neither ends NOSPACE, as etcd-nospace does.
	edit.Defragment: 0,
	edit.Compact:    0,

	edit.EndNoSpace:    noSpaceAlarm | rejectedWrites | apiServerDown,
	edit.Disarm:        noSpaceAlarm | rejectedWrites | apiServerDown,
	edit.MoveLeader:    slowLeader,
	edit.SaveSnapshot:  noSpaceAlarm | memberDown | apiServerDown | unfinishedUpgrade,
	edit.ReplaceMember: noSpaceAlarm | memberDown | apiServerDown | unfinishedUpgrade,
	edit.RemoveMember:  noSpaceAlarm | memberDown | apiServerDown | unfinishedUpgrade,

	edit.OpenWebhook: failingWebhook,
	edit.PruneEvents: noSpaceAlarm, // not an overloaded API server: deletions add to its load

	// Their guards require the fault, and check nothing that it breaks.
	edit.RemoveAPIService: 0,
	edit.RestartLeader:    0,
}

// warnUnless stops the step for trouble that is not tolerated.
func warnUnless(p *checks.Pass, isTolerated bool, t collectors.Target, format string, a ...any) {
	if isTolerated {
		p.Info(t, format, a...)
	} else {
		p.Warn(t, format, a...)
	}
}
