// Package provisioner ties a finding about a claim to the provisioner that the claim waits for.
package provisioner

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/addon"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// rejectedPod matches the error of Pod Security admission. Source: k8s.io/pod-security-admission, admission/admission.go.
var rejectedPod = lazyregexp.New(`is forbidden: violates PodSecurity "(baseline|restricted):`)

// Follow records the provisioner and its Deployment. message is the provisioner's error, and may be empty.
// The check needs [addon.Deployments].
func Follow(p *checks.Pass, v *checks.Verdict, provisioner, message string) {
	deployments, _ := checks.One(p, addon.Deployments) // without it, only a Lease leads to the provisioner
	deployment := deployments.OfProvisioner(provisioner)
	v.With(addon.Provisioner, provisioner).With(addon.Deployment, deployment)
	if m := rejectedPod().FindStringSubmatch(message); m != nil && deployment != "" {
		blamePodSecurity(v, deployment, m[1])
	}
}

// blamePodSecurity handles a provisioner that starts a pod in its own namespace to create each volume.
// Such a pod needs a hostPath volume, so it cannot be made to comply.
func blamePodSecurity(v *checks.Verdict, deployment, level string) {
	namespace, name, _ := strings.Cut(deployment, "/")
	v.WithEffect("%s", "its claims stay Pending").
		WithCause("enforces the Pod Security level %s, which rejects the pods that Deployment %s starts to create volumes", level, name).
		SaidOf(condition.Ref{Kind: "Namespace", Name: namespace}).
		With(addon.Faulty, "Deployment "+deployment)
	v.Remedies = nil
	v.OnlyRemedy(checks.Remedy{
		Title: "allow privileged pods in namespace " + namespace,
		If:    "that namespace has only workloads that you trust, such as this provisioner",
		Action: &edit.Object{Resource: "namespace", Name: namespace, Changes: []edit.Change{
			{Op: edit.Set, Name: `metadata.labels["pod-security.kubernetes.io/enforce"]`, Value: "privileged"},
		}},
		Risk: checks.Disruptive,
		Cost: effect.Cost{Undo: effect.Journal, GivesUp: "the Pod Security level " + level + " in namespace " + namespace},
	}, checks.Remedy{
		Title:  "restart the provisioner, so that it retries at once",
		Action: &edit.Rollout{Resource: "deployment", Namespace: namespace, Name: name},
		Then:   true,
		Risk:   checks.Disruptive,
		Cost:   effect.Harmless,
	})
}
