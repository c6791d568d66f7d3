package run

// A step revises a result. It has no context, as it collects nothing.
type step struct {
	revise    func(Spec, Result) Result
	diagnosis bool // it reads Result.Diagnosis
	oneView   bool // it uses what a viewpoint collected, and is not repeated when viewpoints are combined
}

// judging decides which findings count and what state they are in. It runs once, in this order.
var judging = []step{
	{revise: Spec.excuseUnsampled, oneView: true},
	{revise: Spec.nameLocalLogs, oneView: true},
	{revise: Spec.admitFollowUp, oneView: true},
	{revise: Spec.nameAddressedNodes},
	{revise: Spec.dropEarlierEffects, diagnosis: true, oneView: true},
	{revise: Spec.admitProxies, diagnosis: true, oneView: true},
	{revise: Spec.refute},
	{revise: Spec.compareRoutes},
	{revise: Spec.locateDelay},
	{revise: Spec.endEffects, diagnosis: true},
	{revise: Spec.explainSpace, oneView: true},
	{revise: Spec.isolate},
	{revise: Spec.listChanges},
	{revise: Spec.groupPending, oneView: true},
	{revise: Spec.askOwners, diagnosis: true, oneView: true},
}

// describing adds evidence, remedies and origins to the problems, and changes none of them.
var describing = []step{
	{revise: Spec.rewordReached},
	{revise: Spec.nameUsers, diagnosis: true},
	{revise: Spec.nameThresholds, diagnosis: true},
	{revise: Spec.lendSteps, oneView: true},
	{revise: Spec.offerUndo, diagnosis: true},
	{revise: Spec.describeSuspects, diagnosis: true},
	{revise: Spec.nameRelatedChanges, diagnosis: true},
	{revise: Spec.mergeActivities},
}

// judge takes a result through steps, and diagnoses it.
func (s Spec) judge(r Result, steps []step) Result {
	for _, x := range steps {
		if x.oneView && r.Views != nil {
			continue
		}
		if x.diagnosis {
			r = s.diagnosed(r)
		}
		r = x.revise(s, r)
	}
	return s.diagnosed(r)
}
