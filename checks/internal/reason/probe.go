package reason

import (
	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
)

// AnonymousOff explains probes that get a 401 from a server with --anonymous-auth=false.
func AnonymousOff(v *checks.Verdict) {
	v.Note(checks.NoteReason, "the kubelet's probes have no credentials, and --anonymous-auth=false rejects them").
		WithEffect("the kubelet keeps restarting the server").With(condition.FlagName, "anonymous-auth")
	v.Observation.Says = condition.NamesCause
	v.Blames(condition.ConfigInvalid).Flag(condition.Failure).Remedy(checks.Remedy{
		// Source: k8s.io/kubernetes, pkg/kubeapiserver/options/authentication.go.
		Title: "remove --anonymous-auth=false; from 1.32, a mounted --authentication-config file can then limit anonymous " +
			"requests to /livez and /readyz (the server does not start with both)",
		Command: "{flags kube-apiserver --anonymous-auth}", Risk: checks.Disruptive, Where: effect.Node, Effect: effect.EditManifest,
	})
}
