package kubeadm

import (
	"context"
	"fmt"
	"slices"

	"github.com/ktriage/ktriage/lab/faults"
	"github.com/ktriage/ktriage/lab/matrix"
)

// Fault breaks the first node the way an administrator's mistake or an accident would.
// Its scripts work on kubeadm's manifests and on customised ones. Only a repair undoes it.
type Fault struct {
	Name string
	Doc  string
	// Layout is the one that it needs.
	Layout Layout
	// NoCNI is set if the fault needs a cluster that never had a network plugin.
	NoCNI bool
	// Inject is a script that breaks the node. Effect is one that succeeds once the fault shows.
	Inject, Effect string
	// Gone is a script that fails only while the fault is there. It is for faults that the other [Lab.Probes] miss.
	Gone string

	// Cause is the problem that must come first.
	Cause faults.Problem
	// NodeOnly is set if the API does not show the cause. From the workstation, a symptom or nothing is then accepted.
	NodeOnly bool
	// Symptoms are the true findings that follow from the cause.
	Symptoms []faults.Problem
	// Pending is set for faults of workloads, which "ktriage pending" explains and doctor leaves alone.
	// It lists what that command must name, in place of Cause.
	Pending []string
	// KnownMiss says how ktriage falls short of the cause on the node, while it does.
	KnownMiss string
}

// Score grades a report of the fault.
func (f Fault) Score(r matrix.Report) matrix.Score {
	return matrix.ScoreOf(r, []faults.Problem{f.Cause}, f.Symptoms)
}

// FindFault returns the fault with that name.
func FindFault(name string) (Fault, error) {
	for _, f := range slices.Concat(Faults(), LayoutFaults(), []Fault{DiskHog}) {
		if f.Name == name {
			return f, nil
		}
	}
	return Fault{}, fmt.Errorf("no fault %q: lab kubeadm fault lists them", name)
}

// faultHelpers are available to the scripts of faults.
const faultHelpers = `[ ! -d /etc/kubernetes/manifests ] || cd /etc/kubernetes/manifests
k() { kubectl --request-timeout=10s "$@"; }
# sed -i would leave its temporary file where the kubelet reads it.
edit() { sed -E "$2" $1.yaml >../edited; ! cmp -s ../edited $1.yaml || return 1; mv ../edited $1.yaml; }
add() { edit $1 "s/^    - $1\$/&\n    - $2/"; }
containers() { crictl ps --quiet --name "^($1)$"; }
running() { [ -n "$(containers $1)" ]; }
stop() { containers "$1" | xargs crictl stop; }
logged() { grep -qsE "$2" /var/log/pods/kube-system_$1-*/*/*.log; }
# says reads only the newest container, and so nothing of an earlier fault.
says() { crictl logs "$(crictl ps --all --quiet --name "^$1$" | head -n1)" 2>&1 | grep -qiE -e "$2"; }
# replaced runs a command, and waits for the container that follows from it.
replaced() {
	local old=$(containers $1); "${@:2}"
	for _ in $(seq 120); do running $1 && [ "$(containers $1)" != "$old" ] && return; sleep 1; done; return 1
}
crashlooping() { journalctl -u kubelet | grep -qE "back-off ([24]0s|[0-9]m[0-9]+s) restarting failed container=$1 "; }
down() { crashlooping $1 && ! running $1; }
condition() { k get $1 -n kube-system -o jsonpath='{.status.conditions[?(@.type=="Ready")]}' | grep -q "$2"; }
`

// Inject applies the fault and waits for its effect.
func (l *Lab) Inject(ctx context.Context, f Fault) error {
	if (f.NoCNI && !l.Options.NoCNI) || (f.Layout != Stacked && f.Layout != l.Options.Layout) {
		return fmt.Errorf("%[1]s needs a new cluster: lab kubeadm up -fault %[1]s", f.Name)
	}
	if err := l.Nodes[0].Run(ctx, faultHelpers+f.Inject); err != nil {
		return fmt.Errorf("inject %s: %w", f.Name, err)
	}
	if err := l.Nodes[0].Await(ctx, faultHelpers+f.Effect); err != nil {
		return fmt.Errorf("wait for the effect of %s: %w", f.Name, err)
	}
	return nil
}
