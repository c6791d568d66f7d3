package setup

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/collectors/rights"
	"github.com/ktriage/ktriage/internal/analysis/defaults"
	"github.com/ktriage/ktriage/internal/analysis/graph"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/parse/phrase"
)

//go:embed rbac_defaults.md
var rbacDefaultsDoc string

// RBACDefaults compares the default roles and bindings with those of Kubernetes and kubeadm.
var RBACDefaults = &checks.Check{
	ID:        "setup-rbac-defaults",
	Component: collectors.Cluster,
	Title:     "the default roles and bindings grant all that they were created with",
	Doc:       rbacDefaultsDoc,
	Observes:  condition.ConfigChanged,
	Needs:     []collectors.Any{defaults.Policy, defaults.RBAC, defaults.Addons, cluster.Version, cluster.NodeSummary, cluster.Clock, healthy.Since},
	Remedies: []checks.Remedy{{
		Title: "list the default roles and bindings", Risk: checks.ReadOnly,
		Command: "kubectl get clusterroles,clusterrolebindings -l kubernetes.io/bootstrapping=rbac-defaults",
	}},
	Run: rbacDefaults,
}

func rbacDefaults(p *checks.Pass) {
	policy, policyGap := checks.One(p, defaults.Policy)
	have, gap := checks.One(p, defaults.RBAC)
	kinds := []string{"ClusterRole", "ClusterRoleBinding", "Role", "RoleBinding"}
	if gap = cmp.Or(gap, policyGap); gap != nil || len(have.Refs(kinds...)) == 0 {
		notCompared(p, "", cmp.Or(gap, have.Gap(kinds...), &collectors.Gap{Detail: "the cluster has no default role, so it does not use RBAC"}))
		return
	}
	addons, _ := checks.One(p, defaults.Addons) // without them, no identity is known to be in use
	nodes, _ := checks.One(p, cluster.NodeSummary)
	g := graph.Objects{Addons: addons, RBAC: have, HasNodes: nodes.Count > 0}
	var differences []difference
	version, _ := checks.One(p, cluster.Version) // the policy is derived from it
	hasAccount := func(name string) bool { return addons.Get(defaults.InSystem("ServiceAccount", name)) != nil }
	for _, want := range have.WithGated(policy, defaults.GatedRoles(version.Minor), hasAccount) {
		if have.Gap(want.Kind) != nil {
			continue
		}
		if d := compareRBAC(want, have, policy); d.text != "" {
			d.dangling = d.Needed && withoutRole(g, want, policy)
			d.isNeverMeant = d.Needed && d.object == nil && d.hold == "" && !mayBeWithdrawn(want, policy)
			differences = append(differences, d)
		}
	}
	history, _ := checks.One(p, healthy.Since)
	restoreTogether(differences, history)
	for _, kind := range kinds {
		reportKind(p, kind, policy, have, differences)
	}
}

// reportKind reports the differences of one kind of roles or bindings, or that there are none.
func reportKind(p *checks.Pass, kind string, policy []defaults.Default, have defaults.Objects, all []difference) {
	t := collectors.Target{Component: collectors.Cluster, Name: strings.ToLower(kind) + "s"}
	if gap := have.Gap(kind); gap != nil {
		notCompared(p, t.Name, gap)
		return
	}
	differences := slices.DeleteFunc(slices.Clone(all), func(d difference) bool { return d.ref.Kind != kind })
	for _, d := range differences {
		d.report(p)
	}
	if len(differences) == 0 {
		compared := slices.DeleteFunc(slices.Clone(policy), func(d defaults.Default) bool { return d.Kind != kind })
		p.OK(t, "nothing is missing from %s", checks.Count(len(compared), "default "+kind))
	}
}

// A use is the function that the holders of a role serve.
type use struct {
	serves  condition.Kind
	program condition.Program
	needed  bool
}

// uses has the roles without defaults.ControllerPrefix.
// Any other controller serves reconcile, which can work without it.
var uses = map[string]use{
	"system:kube-scheduler":                          {condition.ScheduleFails, condition.Scheduler, true},
	"system:volume-scheduler":                        {condition.ScheduleFails, condition.Scheduler, true},
	"system::leader-locking-kube-scheduler":          {condition.ScheduleFails, condition.Scheduler, false},
	"system:kube-controller-manager":                 {condition.ReconcileFails, condition.Controllers, true},
	"system::leader-locking-kube-controller-manager": {condition.ReconcileFails, condition.Controllers, false},
	"extension-apiserver-authentication-reader":      {condition.ReconcileFails, condition.Controllers, false},
	"system:discovery":                               {condition.ReconcileFails, "", true}, // of the garbage collector and the namespace controller
	"system:node-proxier":                            {condition.ServicesFail, condition.KubeProxy, true},
	"system:coredns":                                 {condition.ClusterDNSFails, "", true},
	"system:kubelet-api-admin":                       {condition.ReachKubeletsFails, "", true},
	"deployment-controller":                          {condition.ReconcileFails, condition.Controllers, true},
	"replicaset-controller":                          {condition.ReconcileFails, condition.Controllers, true},
	"daemon-set-controller":                          {condition.ReconcileFails, condition.Controllers, true},
	"statefulset-controller":                         {condition.ReconcileFails, condition.Controllers, true},
	"job-controller":                                 {condition.ReconcileFails, condition.Controllers, true},
	"generic-garbage-collector":                      {condition.ReconcileFails, condition.Controllers, true},
	"namespace-controller":                           {condition.ReconcileFails, condition.Controllers, true},
	"service-account-controller":                     {condition.StartPodsFails, condition.Controllers, true},
	"root-ca-cert-publisher":                         {condition.StartPodsFails, condition.Controllers, true},
	"endpointslice-controller":                       {condition.ServicesFail, condition.Controllers, true},
	"endpoint-controller":                            {condition.ServicesFail, condition.Controllers, false},
	"endpointslicemirroring-controller":              {condition.ServicesFail, condition.Controllers, false},
}

func useOf(want defaults.Default) use {
	name, controller := strings.CutPrefix(want.Role.Name, defaults.ControllerPrefix)
	u, known := uses[name]
	switch {
	case controller && !known:
		return use{condition.ReconcileFails, condition.Controllers, false}
	case want.Binding() && want.Name == "system:node-proxier": // for a user that most installers replace with a ServiceAccount
		return use{}
	}
	return u
}

// deleters are the roles of the controllers that delete objects in bulk.
var deleters = []string{defaults.ControllerPrefix + "generic-garbage-collector", defaults.ControllerPrefix + "namespace-controller"}

// mayBeWithdrawn reports whether there is a reason to delete a default that a function needs: to halt a mass deletion,
// or to take a permission from a group of users.
func mayBeWithdrawn(want defaults.Default, policy []defaults.Default) bool {
	isGroup := func(s objects.Ref) bool { return s.Kind == rbacv1.GroupKind }
	grantsToGroup := func(b defaults.Default) bool { return b.Role == want.Role && slices.ContainsFunc(b.Subjects, isGroup) }
	return slices.Contains(deleters, want.Role.Name) || slices.ContainsFunc(policy, grantsToGroup)
}

// withoutRole reports whether a ServiceAccount in use has lost a default: its binding leads to no role, or it has no binding at all.
// The controller manager creates a controller's ServiceAccount only if it uses it.
func withoutRole(g graph.Objects, want defaults.Default, policy []defaults.Default) bool {
	for _, b := range policy {
		for _, s := range b.Subjects {
			used := g.RunsAs(s) || strings.HasPrefix(b.Name, defaults.ControllerPrefix) && g.Addons.Get(s) != nil
			switch {
			case !used:
			case b.Ref == want.Ref && b.Kind == "ClusterRoleBinding" && !g.Bound(s, policy):
				return true
			case b.Role == want.Ref && g.RBAC.Get(b.Role) == nil && g.RBAC.Get(b.Ref) != nil:
				return true
			}
		}
	}
	return false
}

// compareRBAC returns a difference without text if there is none.
func compareRBAC(want defaults.Default, have defaults.Objects, policy []defaults.Default) difference {
	u := useOf(want)
	d := difference{ref: want.Ref, object: have.Get(want.Ref), program: u.program, isDefaultRBAC: true}
	d.hold = have.HoldOn(want)
	if d.Needed = u.needed; u.serves != "" {
		d.Serves = []condition.Kind{u.serves}
	}
	whose := "upstream"
	if want.Kubeadm {
		whose = "kubeadm"
	}
	d.Source = whose
	if want.Binding() {
		d.compareBinding(want, have.Unbound(want), whose)
		return d
	}
	var holders []objects.Ref
	for _, b := range policy {
		if b.Role == want.Ref {
			holders = append(holders, b.Subjects...)
		}
	}
	d.compareRole(want, holders, whose)
	return d
}

func (d *difference) compareRole(want defaults.Default, holders []objects.Ref, whose string) {
	role, exists := d.object.(*objects.RBAC)
	if !exists {
		d.text = "does not exist, but is in " + whose + "'s default RBAC policy"
		d.Words = append(denials(holders), []string{"rbac.authorization.k8s.io", want.Name, "not found"})
		d.repair = d.recreated(want, whose)
		return
	}
	var changes []edit.Change
	var said []string
	vital := false
	lacking := defaults.Lacking(defaults.RulesOf(role), want.Rules)
	if last := d.lastWrite(); lacking == nil && last.Manager != "" && !byInstaller(last) {
		lacking, d.Needed = defaults.Lacking(defaults.RulesOf(role), want.Gated), false // their feature gate may be off
	}
	for _, r := range lacking {
		resource := slices.Concat(r.Resources, r.NonResourceURLs)[0]
		changes = append(changes, change(edit.Append, "rules", r))
		said = append(said, strings.Join(r.Verbs, ", ")+" "+rights.WithGroup(resource, strings.Join(r.APIGroups, "")))
		if resource == "events" { // nothing depends on them
			continue
		}
		vital = true
		for _, s := range holders {
			if user := defaults.User(s); user != "" {
				d.Words = append(d.Words, []string{user, resource})
			}
		}
	}
	if changes == nil {
		return
	}
	if !vital {
		d.Serves, d.Needed, d.program = nil, false, ""
	}
	d.Old = strings.Join(said, " and ")
	if len(said) > 3 {
		said = append(said[:3], fmt.Sprintf("%d more", len(said)-3))
	}
	const lacks = "lacks the RBAC rule to %s, which %s's default has"
	d.text, d.stored = fmt.Sprintf(lacks, phrase.And(said), whose), fmt.Sprintf(lacks, strings.Join(said, " and "), whose)
	d.repair = d.edited("grant the missing permissions of "+whose+"'s default again", changes...)
}

func (d *difference) compareBinding(want defaults.Default, unbound []objects.Ref, whose string) {
	if len(unbound) == 0 {
		return
	}
	d.Words = denials(unbound)
	var names []string
	var changes []edit.Change
	for _, s := range unbound {
		names, changes = append(names, s.String()), append(changes, change(edit.Append, "subjects", defaults.Subject(s)))
	}
	subjects := checks.List(names, 3)
	switch b, exists := d.object.(*objects.RBAC); {
	case !exists:
		d.text = "does not exist"
		d.reason = fmt.Sprintf("in %s's default RBAC policy it binds %s to %s", whose, subjects, want.Role)
		d.repair = d.recreated(want, whose)
	case b.RoleRef.Kind != want.Role.Kind || b.RoleRef.Name != want.Role.Name:
		d.text = fmt.Sprintf("refers to the RBAC role %s, but by default it binds %s to %s", b.RoleRef.Name, subjects, want.Role)
		d.stored = fmt.Sprintf("refers to the RBAC role %s, and %s's binds %s to %s", b.RoleRef.Name, whose, subjects, want.Role)
		d.Old, d.New = want.Role.Name, b.RoleRef.Name
		d.repair = d.rebound(want)
	default:
		d.text = fmt.Sprintf("lacks the RBAC subject %s, which %s's default has", subjects, whose)
		d.Old = subjects
		d.repair = d.edited("bind the missing subjects of "+whose+"'s default again", changes...)
	}
}

// denials are the words of any request that is denied to one of the subjects.
func denials(subjects []objects.Ref) (words [][]string) {
	for _, s := range subjects {
		if user := defaults.User(s); user != "" {
			words = append(words, []string{user, "forbidden"}, []string{user, "Forbidden"}, []string{user, "RBAC"})
		}
	}
	return words
}

// recreated is the repair of a deleted role or binding.
func (d *difference) recreated(want defaults.Default, whose string) []checks.Remedy {
	repair := d.edited("create "+want.Ref.String()+" again from "+whose+"'s default RBAC policy", edit.Change{Op: edit.Create, Name: want.Manifest()})
	repair[0].Cost.Confined = true
	return repair
}

// rebound is the repair of a binding that refers to another role. Its roleRef cannot be edited.
func (d *difference) rebound(want defaults.Default) []checks.Remedy {
	if d.hold == "" || d.hold == defaults.Revocable {
		action := &edit.RBACDefaults{Names: []string{edit.RBACName(want.Kind, want.Name)}}
		repair := restoreDefaults("grant "+want.Role.String()+" again in a second binding", action)
		repair.Unless = onPurpose
		return []checks.Remedy{repair}
	}
	return []checks.Remedy{{
		Title:   "replace the binding, as its roleRef cannot be edited",
		Command: "kubectl delete " + bindingArgs(want) + " && " + createBinding(want),
		Risk:    checks.Disruptive,
		Unless:  onPurpose,
		Cost:    effect.Cost{GivesUp: "the binding's present role and subjects"},
	}}
}

// bindingArgs names a binding for kubectl.
func bindingArgs(b defaults.Default) string {
	return strings.ToLower(b.Kind) + " " + b.Name + phrase.Prefixed(" -n ", b.Namespace)
}

func createBinding(b defaults.Default) string {
	line := fmt.Sprintf("kubectl create %s --%s=%s", bindingArgs(b), strings.ToLower(b.Role.Kind), b.Role.Name)
	for _, s := range b.Subjects {
		line += " --" + strings.ToLower(s.Kind) + "=" + strings.TrimPrefix(s.Namespace+":"+s.Name, ":")
	}
	return line
}
