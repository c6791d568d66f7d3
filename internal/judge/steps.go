package judge

import (
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/internal/judge/ending"
)

// A step revises the findings of a result.
type step struct {
	apply          func(Judge, Result) Result
	needsDiagnosis bool // it reads Result.Diagnosis
	oneView        bool // it uses what one viewpoint collected, and is not repeated when viewpoints are combined
}

// steps decide which findings count and what state they are in. They run once, in this order.
var steps = []step{
	// Reconcile.
	{apply: Judge.excuseUnsampled, oneView: true},
	{apply: Judge.nameLocalLogs, oneView: true},
	{apply: Judge.refuteDataLoss},
	{apply: Judge.admitFollowUp, oneView: true},
	{apply: Judge.nameAddressedNodes},
	{apply: Judge.dropEarlierEffects, needsDiagnosis: true, oneView: true},
	{apply: Judge.admitProxies, needsDiagnosis: true, oneView: true},

	// End what is over, and weigh what is slow.
	{apply: Judge.distrustSilence},
	{apply: Judge.endByState},
	{apply: Judge.weighUndated},
	{apply: Judge.compareRoutes},
	{apply: Judge.locateDelay},
	{apply: Judge.endByCause, needsDiagnosis: true},

	// Add the possible causes that no single check can see.
	{apply: Judge.explainSpace},
	{apply: Judge.isolate},
	{apply: Judge.blameServer},
	{apply: Judge.explainEtcdReconnect, needsDiagnosis: true},
	{apply: Judge.listChanges},
	{apply: Judge.endRestartsByChange},
	{apply: Judge.askOwners, needsDiagnosis: true, oneView: true},

	// Grade by how far each cause reaches.
	{apply: Judge.acceptThrottled, needsDiagnosis: true},
	{apply: Judge.awaitReconnect, needsDiagnosis: true},
	{apply: Judge.extendReach, needsDiagnosis: true},
}

// endByState ends the messages that the run's measurements and objects rule out.
func (j Judge) endByState(r Result) Result {
	evidence := ending.Evidence{Start: j.start()}
	if lacking, gap := controllers.Lacking.One(r.Snapshot); gap == nil && !j.Loose { // files settle their own Events
		evidence.HasAllPods = lacking.Complete
	}
	r.Findings = evidence.ByState(r.Findings)
	return r
}

// endByCause ends the messages that stopped with their cause.
func (Judge) endByCause(r Result) Result {
	r.Findings = ending.ByCause(r.Findings, r.Diagnosis.Problems)
	return r
}
