package apiserver

import (
	"maps"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/internal/analysis/budget"
)

const blockingSource = "kube-apiserver --audit-webhook-mode"

// isDown also holds for a webhook that has never answered, because the pause between two retries can be longer than the window.
func isDown(h apiserver.WebhookHost) bool {
	failsNow := h.Failed.Window >= fewestSlowCalls && h.Answered.Window == 0
	return failsNow || (h.Failed.Lifetime >= fewestSlowCalls && h.Answered.Lifetime == 0)
}

// reportFailingWebhook reports a host that fails every call, if it must be a webhook that the flags name. The client's metrics
// do not say what a call was for. So the host counts only if no admission or conversion webhook has failed, and if fewer
// hosts answer than there are such flags.
func (s stagedServer) reportFailingWebhook(p *checks.Pass) bool {
	var down []string
	for _, host := range slices.Sorted(maps.Keys(s.own.Webhooks)) {
		if isDown(s.own.Webhooks[host]) {
			down = append(down, host)
		}
	}
	stages := slices.DeleteFunc(slices.Clone(budget.ServerStages), func(x budget.ServerStage) bool { return s.flags[x.WebhookFlag] == "" })
	answering := len(s.own.Webhooks) - len(down)
	isWaitedFor := func(x budget.ServerStage) bool { return x.Flag(s.flags) != "" }
	if len(down) == 0 || s.own.HasFailedAPIWebhook || answering >= len(stages) || !slices.ContainsFunc(stages, isWaitedFor) {
		return false
	}
	var names []string
	for _, x := range stages {
		names = append(names, x.Stage.Label())
	}
	host := s.own.Webhooks[down[0]]
	failed, period := host.Failed.Window, "in "+checks.Span(host.Calls.Elapsed)
	if host.Answered.Lifetime == 0 {
		failed, period = host.Failed.Lifetime, "since the API server started"
	}
	status, source := checks.Warning, stageSource
	isBlockingAudit := len(stages) == 1 && stages[0].Stage == budget.Audit
	if isBlockingAudit {
		status, source = checks.Critical, blockingSource
	}
	v := p.Judge(s.target, status, "the %s webhook at %s fails: all %s failed %s", strings.Join(names, " or "), down[0], checks.Count(failed, "call"), period).
		SawAmount(apiserver.ServerStages, "failed", checks.CountOf(failed), checks.CountOf(fewestSlowCalls), source).
		OnlyRemedy(showWebhookFlags, checks.Remedy{
			Title: "start the webhook at " + down[0] + ", or correct its address and CA in the webhook's kubeconfig", Risk: checks.Disruptive,
		})
	if len(stages) == 1 {
		s.nameFlag(v.Observes(stageTexts[stages[0].Stage].failing), stages[0])
	} else {
		v.Flag(condition.Inferred)
	}
	if isBlockingAudit {
		v.Flag(budget.AtBackend).Remedy(stopBlocking)
	}
	return true
}
