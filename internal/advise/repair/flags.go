package repair

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/cluster"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/lifecycle"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/spelling"
)

// weighty matches the flags without which a component may start with weaker security, or on other data.
var weighty = lazyregexp.New(`encr|auth|admi|account|etcd|cert|key|ca-|tls|data|dir|initial|oidc|token|audit|cidr|range|url|config|anon|elect|name|` +
	`addr|bind|listen|cipher|crl|polic|webhook|storage|prefix|quota`)

// drastic matches the flags that turn a verification off, or lead to other data.
var drastic = lazyregexp.New(`skip|insecure|auto-tls|always-allow|^etcd-prefix|overrides|^config-file|^discovery|cluster-token|^wal-dir`)

// unknownFlag corrects a mistyped or renamed flag, or removes one that the component can do without.
func (p faultyPod) unknownFlag(name string) checks.Remedy {
	if !plain(name) {
		return checks.Remedy{}
	}
	hasSpace := func(written string) bool {
		return strings.HasPrefix(written, name+" ") && strings.Count(written, " ") == 1
	}
	if slices.ContainsFunc(p.flagNames(), hasSpace) && slices.Contains(p.accepted(), name) {
		return p.joinFlags()
	}
	if _, set := p.flags[name]; !set { // the mirror pod is from before the edit, which may have replaced any flag
		p.flags = nil
	}
	if r, renamed := p.renamed(name); renamed {
		return r
	}
	if meant := p.meant(name); meant != "" && !strings.HasPrefix(meant, "unsafe-") && !strings.HasPrefix(meant, "force-") {
		r := p.edit(fmt.Sprintf("correct --%s to --%s", name, meant), edit.Change{Op: edit.RenameFlag, Name: name, Value: meant})
		if drastic().MatchString(meant) {
			r.If = "--" + meant + " is meant to take effect"
			if p.component == string(cluster.RoleEtcd) { // ktriage fix does not change a member's data or cluster
				r.Action = nil
			}
		}
		return p.introducing(meant, r)
	}
	r := p.edit("remove --"+name, removeFlag(name))
	// A replica proves that the rest suffices if it has no other flags.
	same := slices.ContainsFunc(p.replicas, func(q pod) bool {
		return len(q.flags) > 0 && !slices.ContainsFunc(q.flagNames(), func(x string) bool { _, set := p.flags[x]; return !set || x == name })
	})
	if weighty().MatchString(name) && !same {
		r.If = "no other flag has to be set in place of the removed one"
	}
	return r
}

// joinFlags corrects every flag that has a space before its value. The component names only the first.
func (p faultyPod) joinFlags() checks.Remedy {
	var names []string
	for _, written := range p.flagNames() {
		if name, _, hasSpace := strings.Cut(written, " "); hasSpace {
			names = append(names, name)
		}
	}
	mayBeRefused := func(name string) bool {
		row, _ := setup.Lookup(condition.Program(p.component), name)
		return row.Hazard.IsAlwaysRefused()
	}
	if !plain(names...) || slices.ContainsFunc(names, mayBeRefused) {
		return checks.Remedy{}
	}
	r := p.edit("put = in place of the space after --"+strings.Join(names, " and --"), edit.Change{Op: edit.JoinFlags})
	for _, name := range names {
		r = p.introducing(name, r)
	}
	return r
}

// introducing makes an edit a decision if it puts a flag into effect that the replicas must have too. The first API server
// to encrypt writes objects that the others cannot read.
func (p faultyPod) introducing(name string, r checks.Remedy) checks.Remedy {
	if stateful(name) && slices.ContainsFunc(p.replicas, func(q pod) bool { _, set := q.flags[name]; return !set }) {
		r.If = "the other replicas, which lack --" + name + ", can read what this replica will write or issue"
	}
	return r
}

// borrowing makes an edit a decision if it replaces a value that stored data or credentials may depend on.
func borrowing(name string, r checks.Remedy) checks.Remedy {
	if stateful(name) {
		r.Unless = "stored data or issued credentials depend on the flag's value"
	}
	return r
}

// meant returns the only flag that the pod lacks and that a rejected name resembles, or "". Those of kubeadm and the
// replicas come before the others of its release.
func (p faultyPod) meant(name string) string {
	if _, ok := lifecycle.LookupFlag(lifecycle.Program(p.component), name); ok {
		return "" // it is spelled as another release has it
	}
	usual := slices.Collect(maps.Keys(defaultFiles(p.component)))
	for _, q := range p.replicas {
		usual = append(usual, q.flagNames()...)
	}
	slices.Sort(usual)
	for _, known := range [][]string{slices.Compact(usual), p.accepted()} {
		known = slices.DeleteFunc(known, func(x string) bool {
			return !plain(x) || x == name || "experimental-"+x != name && !typo(name, x) || opposite(name, x)
		})
		if len(known) == 0 {
			continue
		}
		if known = slices.DeleteFunc(known, func(x string) bool { _, set := p.flags[x]; return set }); len(known) == 1 {
			return known[0]
		}
		break
	}
	return ""
}

// opposite reports whether two flags differ in that one sets a minimum and the other a maximum.
func opposite(a, b string) bool {
	swap := strings.NewReplacer("min", "max", "max", "min")
	return a != b && swap.Replace(a) == b
}

// typo reports whether a name or a path is a slip of the right one. Short names differ by little on purpose, as sa.key
// and ca.key do.
func typo(got, right string) bool {
	const short = 8
	most := 2
	if len(got) != len(right) { // two more letters make insecure-port of secure-port
		most = 1
	}
	return len(path.Base(right)) > short && path.Ext(got) == path.Ext(right) && spelling.Distance(got, right) <= most
}

// dropGate takes a feature gate out of --feature-gates, which leaves it at its default.
func (p faultyPod) dropGate(gate string) checks.Remedy {
	if !plain(gate) || !strings.Contains(p.flags["feature-gates"], gate+"=") {
		return checks.Remedy{}
	}
	return p.edit("remove "+gate+" from --feature-gates", edit.Change{Op: edit.RemoveGate, Name: gate})
}

// invalidValue corrects the spelling of a rejected value, which keeps what the operator meant. Failing that, it restores the flag.
func (p faultyPod) invalidValue(name, errors string) checks.Remedy {
	program := condition.Program(p.component)
	meant := setup.MeantValue(program, name, p.flags[name], errors)
	change := setup.Change{Setting: "--" + name, To: meant}
	// A switch such as --leader-elect=no can do harm that the verification of an edit does not see.
	isRiskySwitch := (meant == "true" || meant == "false") && !setup.IsRoutine(program, change)
	if meant == "" || !plain(name, meant) || stateful(name) || isRiskySwitch || setup.HazardOf(program, change).IsAlwaysRefused() {
		return p.restoreFlag(name, errors)
	}
	return p.edit(fmt.Sprintf("correct the value of --%s to %s", name, meant), setFlag(name, meant))
}

// restoreFlag gives a flag with an invalid value the one that the healthy replicas have. errors are those of the pod.
func (p faultyPod) restoreFlag(name, errors string) checks.Remedy {
	value := agreed(p.replicas, func(q pod) string { return q.flags[name] })
	if old, set := p.flags[name]; !set || old == value || !plain(name, value) || ownValue().MatchString(name) {
		return checks.Remedy{}
	}
	return borrowing(name, p.likeReplicas(name, value, errors, fmt.Sprintf("set --%s=%s, as on %s", name, value, p.replicas[0].node)))
}

// likeReplicas gives a flag the replicas' value, which is empty if they lack it. A list keeps the entries that are not at fault.
func (p faultyPod) likeReplicas(name, value, errors, title string) checks.Remedy {
	x := drift.Drift{
		Address: drift.Address{Programs: []condition.Program{condition.Program(p.component)}, Setting: "--" + name},
		Present: drift.ValueOf(p.flags[name]), Good: drift.ValueOf(value), Changed: true,
	}
	x.List = setup.RepairOfList(x.Forward(), errors)
	x = restored(x)
	if len(x.List.Undecided) > 0 || setup.Opens(x.Program(), x.Back(), func(flag string) string { return p.flags[flag] }) {
		return checks.Remedy{}
	}
	if len(x.List.Edits) > 0 {
		title = restoringEntries(x)
	}
	change := setFlag(name, x.Good.Text)
	if x.Good.IsAbsent() {
		change = removeFlag(name)
	}
	r := p.edit(title, change)
	r.Cost.GivesUp = lossOf(x)
	return r
}

// ownValue matches the flags whose value belongs to one node.
var ownValue = lazyregexp.New(`address|urls|^name$|^initial-|^etcd-servers|hostname|^(data|wal)-dir$`)

// align undoes the only difference between the flags of a pod that rejects its configuration and those of its
// healthy replicas. It drops no flag that security or stored data may depend on.
func (p faultyPod) align(errors string) checks.Remedy {
	var odd []string
	for _, name := range p.flagNames() {
		same := slices.ContainsFunc(p.replicas, func(q pod) bool { v, set := q.flags[name]; return set && v == p.flags[name] })
		if !same && !ownValue().MatchString(name) {
			odd = append(odd, name)
		}
	}
	if len(p.replicas) == 0 || len(odd) != 1 || !plain(odd[0]) {
		return checks.Remedy{}
	}
	name := odd[0]
	if slices.ContainsFunc(p.replicas, func(q pod) bool { _, set := q.flags[name]; return set }) {
		return p.restoreFlag(name, errors)
	}
	if weighty().MatchString(name) || stateful(name) {
		return checks.Remedy{}
	}
	return p.likeReplicas(name, "", errors, "remove --"+name+", which the healthy replicas do not have")
}

func stateful(name string) bool {
	_, ok := cluster.LookupStatefulFlag(name)
	return ok
}

// defaultQPS holds the defaults of --kube-api-qps.
var defaultQPS = map[string]float64{"kube-controller-manager": 20, "kube-scheduler": 50}

// defaultRate removes a client rate limit that is below the default, and doubles any other.
func (p faultyPod) defaultRate() checks.Remedy {
	qps, err := strconv.ParseFloat(p.flags["kube-api-qps"], 64)
	if err != nil || qps <= 0 || qps >= defaultQPS[p.component] {
		return p.doubleRate()
	}
	title, changes := fmt.Sprintf("remove --kube-api-qps=%g", qps), []edit.Change{removeFlag("kube-api-qps")}
	if _, set := p.flags["kube-api-burst"]; set {
		title, changes = title+" and --kube-api-burst", append(changes, removeFlag("kube-api-burst"))
	}
	return p.edit(fmt.Sprintf("%s, which restores the default of %g", title, defaultQPS[p.component]), changes...)
}

// defaultControllers puts back the * that an override of --controllers dropped. A list that names one of the
// workload controllers was meant to be complete, and one that names any other default controller may have been.
func (p faultyPod) defaultControllers() checks.Remedy {
	list := p.flags["controllers"]
	if !plain(list) || strings.Contains(list, "*") || strings.Contains(list, "deployment") || strings.Contains(list, "replicaset") {
		return checks.Remedy{}
	}
	r := p.edit("add * to --controllers, which turns the default controllers back on", setFlag("controllers", "*,"+list))
	if slices.ContainsFunc(strings.Split(list, ","), func(c string) bool { return !strings.HasPrefix(c, "-") && !slices.Contains(optIn, c) }) {
		r.Unless = "the other controllers run elsewhere or are off on purpose"
	}
	return r
}

// optIn lists the controllers that * does not include. Source: k8s.io/kubernetes, cmd/kube-controller-manager/app.
var optIn = []string{"bootstrapsigner", "bootstrap-signer-controller", "tokencleaner", "token-cleaner-controller", "selinux-warning-controller"}
