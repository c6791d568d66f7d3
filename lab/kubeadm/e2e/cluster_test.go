//go:build kubeadm

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
	"github.com/ktriage/ktriage/lab/repair"
)

func TestOneNode(t *testing.T) {
	lab := up(t, kubeadm.Options{Nodes: 1})
	t.Run("healthy", func(t *testing.T) { testHealthy(t, lab, "healthy") })
	runLong(t, "probe", func(t *testing.T) { testProbe(t, lab) })
	t.Run("kubelet stopped", func(t *testing.T) {
		f, err := kubeadm.FindFault("kubelet-stopped")
		must(t, err)
		operator := repair.Operator{Wait: 3 * time.Minute, Log: t.Output()}
		r, err := operator.Try(t.Context(), repair.KubeadmCase(f), diagnosed{&repair.Kubeadm{Lab: lab, Fault: f}, t}, "")
		must(t, err)
		must(t, r.Err())
		if r.Outcome != repair.Repaired {
			t.Errorf("got %q, want %q", r.Outcome, repair.Repaired)
		}
	})
	t.Run("verified edit", func(t *testing.T) { testVerified(t, lab, "kubelet-config --set maxPods=120") })
	t.Run("wrong edit", func(t *testing.T) { wrongManifest.testRollback(t, lab) })
	runLong(t, "killed edit", func(t *testing.T) {
		wrongManifest.testKill(t, lab, "verifying")
		wantHealthy(t, lab, kubeadm.Fault{})
	})
}

// testProbe kills one probe. A later one must pass in a restricted namespace, and leave nothing of either.
func testProbe(t *testing.T, lab *kubeadm.Lab) {
	const (
		namespace = "--probe-namespace=sandbox"
		canaries  = "kubectl -n sandbox get deployments,replicasets,pods,services,configmaps -l ktriage.dev/canary -o name"
	)
	ctx, first := t.Context(), lab.Nodes[0]
	must(t, first.Run(ctx, `kubectl create namespace sandbox
		kubectl label namespace sandbox pod-security.kubernetes.io/enforce=restricted
		ktriage doctor --probe `+namespace+` --probe-timeout=3s >/dev/null 2>&1 &
		timeout 30 sh -c 'until kubectl -n sandbox get deployments -o name | grep -q canary; do :; done'
		kill -KILL $!; wait $! || true
		`+canaries+` | grep canary
		sleep 30 # its lifetime, and the allowance for clock skew`))
	probing := view{"probe", true, []string{"--probe", namespace}}
	report := doctor(t, lab, probing)
	for deadline := time.Now().Add(*patience); onlyLoad(report) && time.Now().Before(deadline); {
		report = doctor(t, lab, probing)
	}
	t.Logf("took %.1f seconds", report.Seconds)
	if report.Exit != matrix.ExitOK {
		t.Errorf("got exit code %d, want 0:\n%s", report.Exit, report)
	}
	for _, function := range []string{"write", "authenticate", "admit", "schedule", "reconcile", "start-pods", "services", "dns"} {
		if !slices.ContainsFunc(report.Findings, func(f matrix.Finding) bool { return f.Check == "probe-"+function && f.Status == "ok" }) {
			t.Errorf("probe-%s did not pass:\n%s", function, report.Stderr)
		}
	}
	left, err := first.Output(ctx, canaries+" 2>/dev/null")
	must(t, err)
	if strings.TrimSpace(left) != "" {
		t.Errorf("left behind:\n%s", left)
	}
}

// diagnosed is a cluster whose fault goes through testFault before it is repaired.
type diagnosed struct {
	*repair.Kubeadm
	t *testing.T
}

func (d diagnosed) Inject(context.Context) error {
	testFault(d.t, d.Lab, d.Fault, node, workstation)
	return nil
}

func TestThreeNodes(t *testing.T) {
	lab := up(t, kubeadm.Options{Nodes: 3})
	t.Run("healthy", func(t *testing.T) { testHealthy(t, lab, "healthy-ha") })
	runLong(t, "healthy over ssh", func(t *testing.T) { testSSHHealthy(t, lab) })
	t.Run("defrag", func(t *testing.T) { testDefrag(t, lab, "direct") })
	runLong(t, "defrag from the workstation", func(t *testing.T) { testDefrag(t, lab, "exec") })
	runLong(t, "exec", func(t *testing.T) { testExec(t, lab) })
	runLong(t, "ssh", func(t *testing.T) { testSSHFaults(t, lab) })
	runLong(t, "edits", func(t *testing.T) { testSSHEdits(t, lab) })
	runLong(t, "recovery", func(t *testing.T) { testRecovery(t, lab) })
}

// testHealthy wants exit code 0 from every view. The pod prints text, so it is repeated after any warning.
func testHealthy(t *testing.T, lab *kubeadm.Lab, name string) {
	must(t, lab.Deploy(t.Context(), "base"))
	testViews(t, lab, name, "A new kubeadm cluster.", node, hostOnly, workstation)
	t.Run("pod", func(t *testing.T) {
		const exitWarning = 1
		run := func(flags ...string) int {
			// The CronJob's own --fail-on=never would make every run exit 0.
			out, err := lab.RunJob(t.Context(), "ktriage", append(flags, "--fail-on=warning")...)
			must(t, err)
			t.Log(out.Stdout)
			keep(t, lab, out.Stdout)
			return out.Exit
		}
		exit := run()
		for deadline := time.Now().Add(*patience); exit == exitWarning && time.Now().Before(deadline); {
			exit = run()
		}
		if exit == exitWarning && isHostOverloaded(t) {
			exit = run("--wait=1s", despiteLoad(doctor(t, lab, workstation)))
		}
		if exit != matrix.ExitOK {
			t.Errorf("got exit code %d, want 0; the workstation sees:\n%s", exit, doctor(t, lab, workstation))
		}
	})
}

// testViews wants exit code 0 from each view. A run that found the host overloaded is repeated, for a while;
// any other finding fails at once. If the load lasts, the kernel must confirm it. The views take turns, as several runs at once overload two cores.
func testViews(t *testing.T, lab *kubeadm.Lab, name, doc string, views ...view) {
	deadline := time.Now().Add(*patience)
	for _, v := range views {
		t.Run(v.name, func(t *testing.T) {
			report := doctor(t, lab, v)
			for onlyLoad(report) && time.Now().Before(deadline) {
				t.Logf("waiting for the host to settle: %s", report.Problems[0])
				report = doctor(t, lab, v)
			}
			save(t, lab, v, name, matrix.Expectation{Doc: doc})
			if report.Exit != matrix.ExitOK && !(onlyLoad(report) && isHostOverloaded(t)) {
				t.Errorf("got exit code %d, want 0:\n%s", report.Exit, report)
			}
			for _, component := range []string{"etcd", "apiserver"} {
				if !slices.ContainsFunc(report.Findings, func(f matrix.Finding) bool {
					return f.Status == "ok" && strings.Contains(f.Target, component)
				}) {
					t.Errorf("no check of %s passed", component)
				}
			}
		})
	}
}

const etcdctl = `etcdctl() {
	pki=/etc/kubernetes/pki/etcd
	kubectl -n kube-system exec -i etcd-cp-1 -- etcdctl --command-timeout=30s \
		--cacert=$pki/ca.crt --cert=$pki/server.crt --key=$pki/server.key "$@"
}
`

func testDefrag(t *testing.T, lab *kubeadm.Lab, via string) {
	const garbageMB = 16
	ctx, first := t.Context(), lab.Nodes[0]
	must(t, first.Run(ctx, etcdctl+fmt.Sprintf(`kubectl create configmap witness --from-literal=state=intact
		for i in $(seq %d); do yes | head -c 1000000 | etcdctl put /garbage; done
		etcdctl put /garbage ''
		etcdctl compact --physical "$(etcdctl del /garbage -w json | jq .header.revision)"`, garbageMB)))
	// Pages count as free after the next commits.
	must(t, first.Await(ctx, etcdctl+`etcdctl endpoint status --cluster -w json |
		jq -e 'all(.Status.dbSizeInUse < .Status.dbSize / 2)'`))
	before := databaseSizes(t, lab)

	from := first
	if via == "exec" {
		from = lab.Workstation
	}
	out, err := from.Ktriage(ctx, "fix", "etcd-defrag", "--etcd-via="+via,
		"--yes", "--max-stall=10s", "--rule=free >= 8*MiB")
	must(t, err)
	t.Log(out.Stdout, out.Stderr)
	if out.Exit != 0 {
		t.Fatalf("got exit code %d, want 0", out.Exit)
	}
	for endpoint, size := range databaseSizes(t, lab) {
		if before[endpoint] < garbageMB*1e6 || size > before[endpoint]/2 {
			t.Errorf("%s: the database went from %d to %d bytes", endpoint, before[endpoint], size)
		}
	}
	must(t, lab.Workstation.Run(ctx, "kubectl get configmap witness -o yaml | grep intact; kubectl delete configmap witness"))
}

// databaseSizes asks etcdctl, not ktriage, for the size of each member's database.
func databaseSizes(t *testing.T, lab *kubeadm.Lab) (sizes map[string]int) {
	t.Helper()
	out, err := lab.Nodes[0].Output(t.Context(),
		etcdctl+`etcdctl endpoint status --cluster -w json | jq 'map({(.Endpoint): .Status.dbSize}) | add'`)
	must(t, err)
	must(t, json.Unmarshal([]byte(out), &sizes))
	if len(sizes) != len(lab.Nodes) {
		t.Fatalf("got members %v, want %d", sizes, len(lab.Nodes))
	}
	return sizes
}
