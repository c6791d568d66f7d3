package generate

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/lab/kubeadm"

	"github.com/ktriage/ktriage/lab/trial"
)

const (
	// stopLimit is how long a container has to exit. An API server with open watches would use its 30 s.
	stopLimit = 5 * time.Second
	// objectDelay lets the API servers' caches of policies and roles follow. That of policies is refreshed each second.
	objectDelay = 2 * time.Second
	// redeployLimit is how long an API server has to come back.
	redeployLimit = 15 * time.Second
	// healthLimit is how long a cluster has to recover. A new one takes about as long.
	healthLimit = 100 * time.Second
)

// apply makes the change, and returns once whatever has to read it has been stopped.
func (b *Bench) apply(ctx context.Context, c Change) error {
	if c.fault != nil {
		return b.shell(c.fault).run(ctx, c.fault.Run)
	}
	for _, e := range c.Objects {
		if err := b.setObject(ctx, e, e.After); err != nil {
			return err
		}
	}
	if len(c.Objects) > 0 {
		if err := trial.Sleep(ctx, objectDelay); err != nil {
			return err
		}
	}
	if err := b.recreate(ctx, c.Recreate); err != nil {
		return err
	}
	if err := b.onNodes(c.Nodes, func(m kubeadm.Machine) error { return runScript(ctx, m, c.applyScript(m.Name)) }); err != nil {
		return err
	}
	if c.Redeploy {
		_ = repeat(ctx, redeployLimit, func() error { return b.prober.redeploy(ctx) }) // the change may have stopped the API server
	}
	return nil
}

// restarted splits the programs to restart into containers and systemd services.
func (c Change) restarted() (containers, services []string) {
	isService := func(program string) bool { return slices.Contains(c.services, program) }
	containers = slices.DeleteFunc(slices.Clone(c.Restart), isService)
	return containers, slices.DeleteFunc(slices.Clone(c.services), func(s string) bool { return !slices.Contains(c.Restart, s) })
}

// restartScript restarts services. An API server with open watches takes a minute to stop, and a change may keep any from starting.
func restartScript(services []string) string {
	var s strings.Builder
	for _, name := range services {
		fmt.Fprintf(&s, "timeout %.0f systemctl stop %[2]s || systemctl kill --kill-whom=main --signal=KILL %[2]s || true\n", stopLimit.Seconds(), name)
		fmt.Fprintf(&s, "timeout %.0f systemctl start %s || true\n", stopLimit.Seconds(), name)
	}
	return s.String()
}

func (c Change) applyScript(node string) string {
	var s strings.Builder
	containers, services := c.restarted()
	fmt.Fprintf(&s, "old=$(crictl ps --quiet --name '^(%s)$')\n", strings.Join(containers, "|"))
	for _, e := range c.Files {
		if e.Node == node {
			s.WriteString(fileScript(e.Path, e.After))
		}
	}
	for _, e := range c.Ports {
		switch {
		case e.Node != node:
		case e.Taken: // it gets the port as soon as the program lets go of it
			fmt.Fprintf(&s, "systemd-run --quiet --collect --unit=metrics-agent sh -c 'until busybox httpd -f -p %d -h /var/tmp 2>/dev/null; do sleep 0.05; done'\n", e.Port)
		default:
			fmt.Fprintf(&s, "iptables --wait --insert INPUT --protocol tcp --dport %d --jump DROP\n", e.Port)
		}
	}
	for _, e := range c.Scripts {
		if e.Node == node {
			s.WriteString(e.Do + "\n")
		}
	}
	if len(services) > 0 {
		s.WriteString("systemctl daemon-reload\n" + restartScript(services))
	}
	// The kubelet needs a moment to notice a new manifest, and may have removed the containers by then.
	fmt.Fprintf(&s, "[ -z \"$old\" ] || { sleep 1; crictl stop --timeout %.0f $old || true; }\n", stopLimit.Seconds())
	return s.String()
}

// fileScript replaces or removes a file. The kubelet ignores the temporary one for its leading dot.
func fileScript(path string, f *NodeFile) string {
	if f == nil {
		return "rm " + quote(path) + "\n"
	}
	s := fmt.Sprintf("new=$(dirname %s)/.new; mkdir -p ${new%%/*}; printf %%s %s >$new; chmod %o $new; chown %d:%d $new\n",
		quote(path), quote(f.Content), f.Mode, f.UID, f.GID)
	if !f.ModTime.IsZero() {
		s += fmt.Sprintf("touch --date=@%d $new\n", f.ModTime.Unix())
	}
	return s + "mv --no-target-directory $new " + quote(path) + "\n"
}

func quote(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// runScript keeps the script, which may hold keys, out of the process list and of errors.
func runScript(ctx context.Context, m kubeadm.Machine, script string) error {
	cmd := m.Command(ctx, "bash", "-e")
	cmd.Stdin = strings.NewReader("{\n" + script + "\n} </dev/null")
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("on %s: %w: %s", m.Name, err, out)
	}
	return nil
}

// undoScript restores a node. It removes pods of kube-system with their logs: all, or those that the change restarted and
// those with an exited container. Under a new kubelet they start without a back-off.
func (c Change) undoScript(node string, all bool) string {
	var s strings.Builder
	if c.repaired {
		s.WriteString("set +e\n")
	}
	hasKubelet := slices.Contains(c.services, kubelet) // that of k0s is its child
	if hasKubelet {
		s.WriteString("systemctl stop kubelet\n")
	}
	for _, e := range c.Scripts {
		if e.Node == node {
			s.WriteString(e.Undo + "\n")
		}
	}
	for _, e := range c.Files {
		if e.Node == node {
			s.WriteString(fileScript(e.Path, e.Before))
		}
	}
	for _, e := range c.Ports {
		switch {
		case e.Node != node:
		case e.Taken:
			s.WriteString("systemctl stop metrics-agent\n")
		default:
			fmt.Fprintf(&s, "iptables --wait --delete INPUT --protocol tcp --dport %d --jump DROP\n", e.Port)
		}
	}
	containers, services := c.restarted()
	isKubelet := func(name string) bool { return name == kubelet }
	s.WriteString("systemctl daemon-reload; systemctl reset-failed\n" + restartScript(slices.DeleteFunc(services, isKubelet)))
	fmt.Fprintf(&s, "systemctl start %s\n", strings.Join(slices.DeleteFunc(slices.Clone(c.services), isKubelet), " "))
	if !hasKubelet {
		return s.String()
	}
	which := "--state exited"
	if all {
		which = "--all"
	}
	fmt.Fprintf(&s, `pods=$(crictl ps %s --output json | jq -r '.containers[].labels |
		select(."io.kubernetes.pod.namespace" == "kube-system") | ."io.kubernetes.pod.name"')
	for pod in $({ echo "$pods"; for program in %s; do echo $program-%s; done; } | sort -u); do
		{ crictl pods --quiet --name "^$pod$" | xargs -r crictl rmp --force; rm -rf /var/log/pods/kube-system_${pod}_*; } &
	done
	wait
	systemctl start kubelet
	`, which, strings.Join(containers, " "), node)
	return s.String()
}

// undo reverts the change, and waits until the probes pass.
func (b *Bench) undo(ctx context.Context, c Change, t Trial) error {
	ctx, cancel := context.WithTimeout(ctx, healthLimit)
	defer cancel()
	troubled := t.Breaking() || t.Transient
	// New pods are ready sooner than old ones that have backed off, or have seen another database.
	nodes, all := c.Nodes, troubled && len(c.Objects) == 0
	restore := func() error {
		for _, e := range slices.Backward(c.Objects) {
			if err := b.setObject(ctx, e, e.Before); err != nil {
				return err
			}
		}
		return nil
	}
	if len(c.Objects) > 0 {
		if err := errors.Join(repeat(ctx, healthLimit, restore), trial.Sleep(ctx, objectDelay)); err != nil {
			return err
		}
	}
	if len(nodes) == 0 && t.Failures[stepSomeInstance] != "" { // a change of objects has crashed a static pod
		for _, m := range b.lab.Nodes {
			nodes = append(nodes, m.Name)
		}
	}
	if err := b.onNodes(nodes, func(m kubeadm.Machine) error { return runScript(ctx, m, c.undoScript(m.Name, all)) }); err != nil {
		return err
	}
	since := time.Now()
	if err := repeat(ctx, healthLimit, func() error { return b.recreate(ctx, c.Recreate) }); err != nil {
		return err
	}
	if t.Failures[stepDeployment] != "" { // its pod or its ReplicaSet may have backed off
		if err := repeat(ctx, healthLimit, func() error { return b.prober.rollOut(ctx) }); err != nil {
			return err
		}
	}
	// What a restart leaves broken must not be blamed on the next edit through ktriage fix.
	probeAll := troubled || b.Plan.ThroughFix
	if len(nodes) == 0 && len(c.Recreate) == 0 && !probeAll { // every probe has just passed, with the change
		return repeat(ctx, healthLimit, func() error { return b.prober.sweep(ctx) })
	}
	restarted := c.Restart
	if all {
		restarted = b.prober.programs
	}
	b.prober.settle(ctx, since, healthLimit, nodes, append(slices.Clone(restarted), kubelet))
	return b.prober.awaitHealth(ctx, probeAll)
}

// settle waits until the restarts are over and the reading probes pass. It returns their last findings.
func (p *prober) settle(ctx context.Context, since time.Time, limit time.Duration, nodes, restarted []string) findings {
	for end := time.Now().Add(limit); ; {
		waiting := p.caughtUp(ctx, since, nodes, restarted)
		last := !time.Now().Before(end) || ctx.Err() != nil
		if waiting == nil || last {
			if found := p.look(ctx); last || !found.verdict().Breaking() {
				return found
			}
		}
		_ = trial.Sleep(ctx, time.Second) // the next turn is then the last
	}
}

// awaitHealth repeats the probes until they pass: all of them, or those that only read.
func (p *prober) awaitHealth(ctx context.Context, all bool) error {
	probe := p.look
	if all {
		probe = p.exercise
	}
	var last error
	return repeat(ctx, healthLimit, func() error {
		v := probe(ctx).verdict()
		if !v.Breaking() {
			return p.sweep(ctx)
		}
		if last == nil || ctx.Err() == nil {
			last = fmt.Errorf("the cluster is not healthy: %v", v.Failures)
		}
		return last
	})
}

// setObject replaces, creates or, if to is nil, deletes an object.
func (b *Bench) setObject(ctx context.Context, e ObjectEdit, to any) error {
	api := b.prober.root.CoreV1().RESTClient()
	if to == nil {
		return unlessGone(api.Delete().AbsPath(e.Collection, e.Name).Do(ctx).Error())
	}
	body, err := json.Marshal(to)
	if err != nil {
		return err
	}
	if e.Patch {
		return api.Patch(types.MergePatchType).AbsPath(e.Collection, e.Name).Body(body).Do(ctx).Error()
	}
	if err = api.Get().AbsPath(e.Collection, e.Name).Do(ctx).Error(); err != nil && !apierrors.IsNotFound(err) {
		return err
	}
	request := api.Put().AbsPath(e.Collection, e.Name)
	if err != nil {
		request = api.Post().AbsPath(e.Collection)
	}
	if err := request.SetHeader("Content-Type", "application/json").Body(body).Do(ctx).Error(); err != nil {
		return fmt.Errorf("write %s/%s: %w", e.Collection, e.Name, err)
	}
	return nil
}

// recreate deletes pods in kube-system, and waits until they are gone.
func (b *Bench) recreate(ctx context.Context, selectors []string) error {
	pods, second := b.prober.root.CoreV1().Pods(metav1.NamespaceSystem), int64(1)
	for _, selector := range selectors {
		if err := pods.DeleteCollection(ctx, metav1.DeleteOptions{GracePeriodSeconds: &second}, metav1.ListOptions{LabelSelector: selector}); err != nil {
			return err
		}
	}
	if len(selectors) == 0 {
		return nil
	}
	return repeat(ctx, 6*stopLimit, func() error {
		all, err := pods.List(ctx, metav1.ListOptions{LabelSelector: "tier!=control-plane"})
		if err != nil {
			return err
		}
		for _, pod := range all.Items {
			if pod.DeletionTimestamp != nil {
				return fmt.Errorf("%s is still terminating", pod.Name)
			}
		}
		return nil
	})
}

func (b *Bench) onNodes(names []string, do func(kubeadm.Machine) error) error {
	errs := make([]error, len(b.lab.Nodes))
	var wg sync.WaitGroup
	for i, m := range b.lab.Nodes {
		if slices.Contains(names, m.Name) {
			wg.Go(func() { errs[i] = do(m) })
		}
	}
	wg.Wait()
	return errors.Join(errs...)
}
