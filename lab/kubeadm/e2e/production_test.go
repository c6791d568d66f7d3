//go:build kubeadm

package e2e

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/lab/kubeadm"
	"github.com/ktriage/ktriage/lab/matrix"
)

var (
	overSSH   = view{"ssh", false, []string{"--ssh"}}
	withProbe = view{"probe", true, []string{"--probe"}}
)

// TestProduction wants no difference from kubeadm's defaults reported or blamed, and no secret kept.
func TestProduction(t *testing.T) {
	long(t)
	lab := up(t, kubeadm.Options{Nodes: 1, Production: true})
	// kubectl apply copies the value into an annotation.
	must(t, lab.Nodes[0].Run(t.Context(), `openssl rand -hex 20 | tr -d '\n' >planted
		kubectl -n kube-system create secret generic planted --from-file=value=planted --dry-run=client -o yaml | kubectl apply -f -`))
	if !t.Run("in effect", func(t *testing.T) { testCustomisations(t, lab) }) {
		return
	}
	t.Run("healthy", func(t *testing.T) {
		const name, doc = "healthy-production", "A kubeadm cluster that is customised as production ones are."
		testViews(t, lab, name, doc, node, hostOnly, workstation)
		testViews(t, lab, name, doc, overSSH)
		testViews(t, lab, name, doc, withProbe)
	})
	t.Run("remembered", func(t *testing.T) { testRemembered(t, lab) })
	t.Run("mistyped audit policy", func(t *testing.T) { testMistypedPolicy(t, lab) })
}

// testCustomisations observes what each customisation does, without ktriage.
func testCustomisations(t *testing.T, lab *kubeadm.Lab) {
	const helpers = `set -o pipefail
		status() { curl --noproxy '*' -ks -o /dev/null -w '%{http_code}' "$@"; }
		admin() { kubectl config view --raw -o json | jq -r ".users[0].user[\"client-$1-data\"]" | base64 -d; }
		`
	token, err := lab.Workstation.Output(t.Context(), "bash oidc/token.sh")
	must(t, err)
	const api = "https://" + kubeadm.VirtualIP + ":6443"
	for _, c := range []struct{ name, script, want string }{
		{
			"an ID token authenticates",
			"KUBECONFIG=/dev/null kubectl -s " + api + " --certificate-authority /etc/kubernetes/pki/ca.crt --token " + token + " auth whoami",
			`oidc:ops@example\.com\s+Groups +\[oidc:operators`,
		},
		{"a static token authenticates", `status -H "Authorization: Bearer $(cut -d, -f1 /etc/kubernetes/secrets/tokens.csv)" ` + api + "/readyz", `^200$`},
		{"anonymous requests are refused", "status " + api + "/readyz", `^401$`},
		{"requests are audited", `grep -m1 '"resource":"secrets".*"name":"planted"' /var/log/kubernetes/audit.log`, `"level":"Metadata"`},
		{
			"Secrets are encrypted",
			localEtcdctl + `etcdctl get /registry/secrets/kube-system/planted --print-value-only >stored
			if grep -qFf planted stored; then echo plain; fi; head -c 23 stored`,
			`^k8s:enc:aescbc:v1:key1:$`,
		},
		{
			"profiling is off",
			`for port in 6443 10257 10259; do status --cert <(admin certificate) --key <(admin key) https://127.0.0.1:$port/debug/pprof/; done`,
			`^(404){3}$`,
		},
		{
			"every server refuses other ciphers",
			`cd /etc/kubernetes/pki
			for port in 2379 6443 10250 10257 10259; do for cipher in AESGCM CHACHA20; do
				openssl s_client -connect 127.0.0.1:$port -tls1_2 -cipher $cipher -cert etcd/peer.crt -key etcd/peer.key </dev/null &>/dev/null &&
					printf yes, || printf no,
			done; done`,
			`^(yes,no,){5}$`,
		},
		{"pods must be restricted", "kubectl run plain --image=none --dry-run=server 2>&1 || true", `violates PodSecurity "restricted`},
		{
			"the kubelet serves with a certificate of the cluster's CA",
			"openssl s_client -connect 127.0.0.1:10250 -CAfile /etc/kubernetes/pki/ca.crt </dev/null 2>&1 | grep -m1 Verification; kubectl get --raw /api/v1/nodes/cp-1/proxy/healthz",
			`^Verification: OK\nok$`,
		},
		{"containers get a seccomp filter", "grep Seccomp: /proc/$(pgrep -xo coredns)/status", `\s2$`},
		{"etcd owns its data directory", "stat -c '%U %a' /var/lib/etcd", `^etcd 700$`},
		{"CoreDNS has another name, and kube-proxy is absent", "kubectl get deployments,daemonsets -A -o name", `^deployment.apps/` + kubeadm.ProductionDNS + `$`},
		{"the DNS Service answers", "busybox nslookup -type=a kubernetes.default.svc.cluster.local 10.96.0.10", `Address: 10\.96\.0\.1\b`},
		{"the kubernetes Service answers", "kubectl -s https://10.96.0.1 get --raw /readyz", `^ok$`},
		{
			"keepalived holds the endpoint",
			"kubectl -n kube-system logs keepalived-cp-1; ip -brief address show eth0; grep server: /etc/kubernetes/kubelet.conf .kube/config",
			`(?s)Entering MASTER STATE.*` + kubeadm.VirtualIP + `/32.*` + api,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			// Some, such as the OIDC authenticator, start in the background.
			got, err := lab.Nodes[0].Output(t.Context(), helpers+c.script)
			for deadline := time.Now().Add(30 * time.Second); err != nil && time.Now().Before(deadline); time.Sleep(time.Second) {
				got, err = lab.Nodes[0].Output(t.Context(), helpers+c.script)
			}
			must(t, err)
			if !regexp.MustCompile(c.want).MatchString(got) {
				t.Errorf("got %q, want a match of %s", got, c.want)
			}
		})
	}
}

// testRemembered has each machine record a run. Every view must then be healthy when it compares with that.
func testRemembered(t *testing.T, lab *kubeadm.Lab) {
	secrets := plantedSecrets(t, lab)
	healthy := func(t *testing.T, v view) (compared bool) {
		r := doctorRemembering(t, lab, v)
		for deadline := time.Now().Add(*patience); onlyLoad(r.Report) && time.Now().Before(deadline); {
			r = doctorRemembering(t, lab, v)
		}
		if r.Exit != matrix.ExitOK {
			t.Errorf("%s: got exit code %d, want 0:\n%s", v.name, r.Exit, r.Report)
		}
		secrets.wantAbsent(t, "the capture of "+v.name, r.capture)
		return r.compared
	}
	healthy(t, node)
	healthy(t, overSSH)
	for _, v := range []view{node, hostOnly, workstation, overSSH, withProbe} {
		if !healthy(t, v) {
			t.Errorf("%s: the run was not compared with a healthy one", v.name)
		}
	}
	for _, m := range []kubeadm.Machine{lab.Nodes[0], lab.Workstation} {
		records, err := m.Output(t.Context(), "cat /var/lib/ktriage/healthy/*.json")
		must(t, err)
		secrets.wantAbsent(t, "the record on "+m.Name, []byte(records))
	}
}

// testMistypedPolicy breaks one customisation. With and without a record, no other may be blamed or undone.
func testMistypedPolicy(t *testing.T, lab *kubeadm.Lab) {
	const manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml"
	ctx, first := t.Context(), lab.Nodes[0]
	secrets := plantedSecrets(t, lab)
	wantSame := remember(t, first, "cat "+manifest)
	must(t, lab.Inject(ctx, kubeadm.Fault{
		Name:   "audit-policy-path",
		Inject: `edit kube-apiserver 's|policies/audit.yaml|policies/audti.yaml|'`,
		Effect: `says kube-apiserver 'audti.yaml: no such file'; down kube-apiserver`,
	}))
	remembered := doctorRemembering(t, lab, node)
	secrets.wantAbsent(t, "the capture", remembered.capture)
	forgetful := doctor(t, lab, node)

	others := regexp.MustCompile(`(?i)oidc|encryption|token|anonymous|cipher|tls-min|profiling|admission|nessProbe|startupProbe|audit-log|` +
		`request-timeout|service-account|kubelet-certificate|keepalived|kube-proxy|` + kubeadm.ProductionDNS)
	for name, report := range map[string]matrix.Report{"with a record": remembered.Report, "without a record": forgetful} {
		if len(report.Problems) == 0 {
			t.Fatalf("%s: got no problem:\n%s", name, report)
		}
		if got := claims(report.Problems[0]); !strings.Contains(got, "--audit-policy-file") || !strings.Contains(got, "audti.yaml") {
			t.Errorf("%s: got %q first, want the flag and its file", name, got)
		}
		for _, p := range report.Problems {
			t.Logf("%s: %s", name, claims(p))
			if got := claims(p); others.MatchString(got) {
				t.Errorf("%s: another customisation is blamed: %s", name, got)
			}
		}
		for _, step := range repairs(report.Problems[0]) {
			t.Logf("%s: repair: %s", name, step.Command)
			if strings.Contains(step.Command, "kubeadm ") || strings.Contains(step.Command, "encryption-provider-config") {
				t.Errorf("%s: the repair endangers --encryption-provider-config, which kubeadm does not know of", name)
			}
		}
	}

	steps := repairs(remembered.Problems[0])
	if len(steps) == 0 || !strings.HasPrefix(steps[0].Command, "ktriage fix manifest ") {
		t.Fatalf("got %+v, want an edit by ktriage fix", steps)
	}
	must(t, first.Run(ctx, steps[0].Command+" --yes")) // the operator confirms that the path is mistyped
	wantSame()
	must(t, first.Await(ctx, "kubectl -n kube-system get secret planted -o jsonpath='{.data.value}' | base64 -d | cmp - planted"))
}

// claims is what a problem says is wrong, and where that comes from.
func claims(p matrix.Problem) string {
	lines := []string{p.Summary}
	for _, origin := range p.Origins {
		lines = append(lines, origin.Summary)
	}
	return strings.Join(lines, "\n")
}

// A rememberingRun has used the record of the last healthy run, which the lab otherwise turns off.
type rememberingRun struct {
	matrix.Report
	compared bool
	capture  []byte
}

func doctorRemembering(t *testing.T, lab *kubeadm.Lab, v view) (r rememberingRun) {
	t.Helper()
	m, file := v.machine(lab), "remembering-"+v.name+".tar.gz"
	must(t, os.RemoveAll(lab.Shared(file)))
	args := []string{"env", "-u", matrix.HealthyEnv, "ktriage", "doctor", "--output=json", "--record=/shared/" + file}
	var stderr strings.Builder
	cmd := m.Command(t.Context(), append(args, v.flags...)...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	r.Report, err = matrix.ParseReport(out, stderr.String(), cmd.ProcessState.ExitCode())
	must(t, err)
	var memory struct{ LastHealthy struct{ At time.Time } }
	must(t, json.Unmarshal(out, &memory))
	r.compared = !memory.LastHealthy.At.IsZero()
	r.capture, err = os.ReadFile(lab.Shared(file))
	must(t, err)
	return r
}
