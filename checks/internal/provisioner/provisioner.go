// Package provisioner ties a finding about a claim to the provisioner that the claim waits for.
package provisioner

import (
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors/controllers"
	"github.com/ktriage/ktriage/collectors/namespaces"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/interpret"
)

// localPath is in the name of the provisioner that starts pods with a hostPath volume, which the level baseline rejects.
// That is rancher.io/local-path, or cluster.local/local-path-provisioner if Helm has installed it.
const localPath = "local-path"

// Follow records the provisioner of a claim, given as NAMESPACE/NAME, and its Deployment. message is the provisioner's error,
// and may be empty. A tenant can write that Event, so the claim's StorageClass alone says who the provisioner is.
// The check needs [controllers.UnboundClaims], [addon.Deployments] and [namespaces.PodSecurity].
func Follow(p *checks.Pass, v *checks.Verdict, claim, message string) {
	claims, _ := checks.One(p, controllers.UnboundClaims) // without it, the finding stays with the claim
	deployments, _ := checks.One(p, addon.Deployments)    // without it, only a Lease leads to the provisioner
	provisioner := claims[claim].Provisioner
	deployment := deployments.OfProvisioner(provisioner)
	v.With(addon.Provisioner, provisioner).With(addon.Deployment, deployment)
	_, rejection := interpret.Classify(message, controllers.ByPodSecurity) // a PodSecurityPolicy has that class too, but no level
	if rejection["level"] == "" || !strings.Contains(provisioner, localPath) {
		return
	}
	levels, _ := checks.One(p, namespaces.PodSecurity) // without them, nothing proves the rejection
	namespace, _, _ := strings.Cut(deployment, "/")
	if level := levels[namespace]; level == "baseline" || level == "restricted" {
		blamePodSecurity(v, deployment, level)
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
	v.OnlyRemedy(repairs(namespace, name, level)...)
}

// repairs relaxes a namespace as the first choice only if it is that of the provisioner's manifest. Any other may be shared,
// or a tenant's own: where namespaces are self-service, a tenant can name both it and a Deployment after the provisioner.
func repairs(namespace, name, level string) (out []checks.Remedy) {
	isDedicated := namespace == "local-path-storage"
	if !isDedicated {
		title := "move Deployment " + namespace + "/" + name + " to a namespace of its own that allows privileged pods"
		out = append(out, checks.Remedy{Title: title, Risk: checks.Disruptive})
	}
	return append(out, checks.Remedy{
		Title: "allow privileged pods in namespace " + namespace,
		If:    "that namespace has only workloads that you trust, such as this provisioner",
		Action: &edit.Object{Resource: "namespace", Name: namespace, IsNarrowest: isDedicated, Changes: []edit.Change{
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
