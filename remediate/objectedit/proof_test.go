package objectedit

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/canary"
)

func TestWhatACompleteRolloutProves(t *testing.T) {
	const container = "spec.template.spec.containers[0]."
	for change, want := range map[string]string{
		"set " + container + "image=new":                   "is verified",
		"set " + container + "resources.limits.memory=2Gi": "is verified",
		"set spec.template.metadata.labels.further=a":      "is verified",
		"remove " + container + "readinessProbe":           "not verified: container web has no readiness probe",
		"set spec.replicas=0":                              "not verified: it now runs no pod",
		"set " + container + "resources.limits.memory=9Mi": "depends on spec.template.spec.containers.resources.limits.memory",
		"set " + container + "livenessProbe.grpc.port=1":   "depends on spec.template.spec.containers.livenessProbe",
		"set spec.template.metadata.labels.tier=b":         "depends on spec.template.metadata.labels.tier",
	} {
		s := newServer(t)
		s.runner.Timeout = time.Minute
		s.change(web, "status.replicas", int64(0))
		s.change(web, "spec.template", parse(t, `{metadata: {labels: {tier: a}},
			spec: {containers: [{name: web, readinessProbe: {grpc: {port: 80}}, resources: {limits: {memory: 1Gi}}}]}}`))
		s.stored = func(document) { s.pod("new", "True") }
		s.want(s.fix("deploy/web", change), "", want)
	}
}

func TestADaemonSetThatLeavesANodeIsNotVerified(t *testing.T) {
	s := newProxyServer(t, func(int) canary.Outcome { return canary.Done })
	s.change(shopPods+"old", "spec.nodeName", "left")
	s.change(shopPods+"old", "metadata.ownerReferences", parse(t, "{"+controlled+"}")["ownerReferences"])
	s.stored = func(document) { delete(s.objects, shopPods+"old"); s.pod("new", "True") }
	s.want(s.fix("daemonset/proxy", "set spec.template.spec.nodeSelector.pool=a"), "", "not verified: it no longer runs on node left")
}
