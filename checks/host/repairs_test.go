package host

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/command/commandtest"
)

func TestARepairNeedsItsEvidence(t *testing.T) {
	const (
		pki    = "/etc/kubernetes/pki/"
		server = `{"path":"/etc/kubernetes/manifests/kube-apiserver.yaml","role":"kube-apiserver","args":["kube-apiserver",` +
			`"--etcd-servers=https://127.0.0.1:2379","--advertise-address=%s","--secure-port=%d"]}`
	)
	node := func(etcd, advertised string, port int) string {
		return fmt.Sprintf("-- get host:/node --\n"+`{"name":"cp-1","inits":true,"addresses":["127.0.0.1","10.0.0.1"],"manifests":[`+server+
			`,{"path":"/etc/kubernetes/manifests/etcd.yaml","role":"etcd","args":["etcd","--listen-peer-urls=https://%s:2380"]}]}`+"\n", advertised, port, etcd)
	}
	files := func(named ...string) string {
		return "-- get host:/files --\n" + `{"named":[` + strings.Join(named, ",") + "]}\n"
	}
	cert := func(role, flag, name, spec string) string {
		return fmt.Sprintf(`{"role":%q,"flag":%q,"path":%q,"certs":"{{certjson %s}}"}`, role, flag, pki+name, spec)
	}
	etcd := func(name, issuer string) string {
		return cert("etcd", map[string]string{"server": "cert-file", "peer": "peer-cert-file"}[name], "etcd/"+name+".crt", "cn=cp-1 by="+issuer)
	}
	client, trusted := cert("kube-apiserver", "etcd-certfile", "apiserver-etcd-client.crt", "cn=a by=old"), cert("etcd", "trusted-ca-file", "etcd/ca.crt", "cn=new")
	keys := func(modified string) string {
		return node("10.0.0.1", "10.0.0.1", 6443) + "-- get host:/peers --\n[]\n-- get host:/token-keys --\n" +
			`{"file":"sa.pub","modified":"2025-12-31T03:00:00Z","trusted":["new"],"pods":{"old":3}}` + "\n" +
			files(`{"role":"kube-apiserver","flag":"service-account-signing-key-file","path":"sa.key","modified":"`+modified+`"}`)
	}
	for advertised, want := range map[string]bool{"10.0.0.7": true, "10.0.0.1": false} { // the address changed, or one is mistyped
		r := remedyWith(t, AddressMissing, node("10.0.0.7", advertised, 6443), "ip address add")
		if (r.Command != "") != want || want && (!stepOf(r).NeedsDecision() || !strings.HasPrefix(r.If, "no DHCP server")) {
			t.Errorf("advertising %s: got %+v", advertised, r)
		}
	}
	for name, c := range map[string]struct {
		check   *checks.Check
		replies string
		command string
		offered bool // to be run as it is
	}{
		"one foreign certificate": {CertRefused, files(client, trusted, etcd("server", "new"), etcd("peer", "new")), "renew-certs", true},
		"a replaced CA":           {CertRefused, files(client, trusted, etcd("server", "new"), etcd("peer", "old")), "renew-certs", false},
		"a flag names the wrong CA": {CertRefused, files(etcd("server", "etcd"), cert("kube-apiserver", "etcd-cafile", "ca.crt", "cn=kubernetes"),
			cert("kube-apiserver", "tls-cert-file", "apiserver.crt", "cn=a by=kubernetes")), "renew-certs", false},
		"a new key pair":        {SigningKeyChanged, keys("2025-12-31T03:00:01Z"), "rollout restart", true},
		"only a new public key": {SigningKeyChanged, keys("2025-06-01T00:00:00Z"), "rollout restart", false},
	} {
		t.Run(name, func(t *testing.T) {
			found, offered := false, false
			for _, f := range checktest.Findings(t, "base: node\n"+c.replies, c.check) {
				found = found || f.Status == checks.Critical
				for _, r := range f.Remedies {
					offered = offered || len(stepOf(r).Needs) == 0 && strings.Contains(r.Command, c.command)
				}
			}
			if !found || offered != c.offered {
				t.Errorf("found the fault: %t; offers %q: %t", found, c.command, offered)
			}
		})
	}
}

// remedyWith returns the first of a failing finding's own remedies whose title or command has the text.
func remedyWith(t *testing.T, c *checks.Check, replies, text string) checks.Remedy {
	t.Helper()
	failed := false
	for _, f := range checktest.Findings(t, "base: node\n"+replies, c) {
		failed = failed || f.Status.Bad()
		for _, r := range f.Remedies {
			if strings.Contains(r.Title+r.Command, text) {
				return r
			}
		}
	}
	if !failed {
		t.Errorf("%s finds no fault", c.ID)
	}
	return checks.Remedy{}
}

func TestAnonymousAuthIsReplacedNotCombined(t *testing.T) {
	text, err := os.ReadFile("testdata/host-component-unhealthy/probe_rejected.txtar")
	if err != nil {
		t.Fatal(err)
	}
	_, replies, _ := strings.Cut(string(text), "base: node\n")
	if r := remedyWith(t, ComponentUnhealthy, replies, "--authentication-config"); !strings.Contains(r.Title, "does not start with both") {
		t.Errorf("got %q", r.Title)
	}
}

func TestASysctlThatCanCutTrafficIsManual(t *testing.T) {
	for name, warning := range map[string]string{host.ForwardIPv4: "", host.ForwardIPv6: "accept_ra=2", host.BridgeFilters: "FORWARD"} {
		r := remedyWith(t, PodNetwork, "-- get host:/network --\n"+`{"pods":{"veths":4,"off":[{"name":"`+name+`"}]}}`+"\n", "sysctl -w "+name+"=1")
		if safe := warning == ""; stepOf(r).NeedsDecision() == safe || (r.Risk == checks.Safe) != safe || !strings.Contains(r.Unless, warning) {
			t.Errorf("%s: got %+v", name, r)
		}
	}
}

func TestAnUnstartedVoterIsNoReasonToRestore(t *testing.T) {
	const health = "-- get host:/health --\n" + `[{"role":"etcd","url":"http://127.0.0.1:2381/health","status":503,"body":"RAFT NO LEADER"}]` + "\n"
	for name, restores := range map[string]bool{"": false, "cp-2": true} {
		replies := health + "-- get host:/peers --\n" + `[{"name":"` + name + `","addr":"10.0.0.2:2380","failed":"no answer"}]` + "\n"
		f := checktest.Findings(t, "base: node\n"+replies, EtcdNoLeader)[0]
		starts := remedyWith(t, EtcdNoLeader, replies, "--initial-cluster-state=existing").Title != ""
		// The member may have started without quorum, and then serves no snapshot.
		ownData := remedyWith(t, EtcdNoLeader, replies, "{restore-survivor-file cp-1}")
		// It never completes the start of the added member, so that the planner asks for evidence before it offers it.
		if ownData.Title == "" || ownData.Then || starts == restores {
			t.Errorf("peer %q: got %+v", name, f.Remedies)
		}
	}
}

func TestAMemberWithoutALeaderLooksAtItsLostPeerFirst(t *testing.T) {
	replies := "-- get host:/health --\n" + `[{"role":"etcd","url":"http://127.0.0.1:2381/health","status":503,"body":"RAFT NO LEADER"}]` +
		"\n-- get host:/peers --\n" + `[{"name":"cp-2","addr":"10.0.0.2:2380","failed":"connection refused"}]` + "\n"
	if look := remedyWith(t, EtcdNoLeader, replies, "doctor --node"); look.On != "cp-2" {
		t.Errorf("got %+v", look)
	}
}

func TestOneRepairStartsTheRuntimeAndTheKubelet(t *testing.T) {
	stopped := func(role, unit string) string {
		const form = `{"role":%q,"unit":{"role":%[1]q,"name":"%[2]s.service"},"path":"/var/log/journal/1/system.journal",` +
			`"last":"2026-01-02T03:04:00Z","lines":["Stopping %[2]s.service...","%[2]s.service: Deactivated successfully.","Stopped %[2]s.service."]}`
		return fmt.Sprintf(form, role, unit)
	}
	replies := "-- get host:/containers --\n" + `{"socket":"/run/containerd/containerd.sock","failed":"no such file or directory"}` +
		"\n-- get host:/tails --\n" + `{"logs":[` + stopped("container-runtime", "containerd") + "," + stopped("kubelet", "kubelet") + "]}\n"
	down, err := os.ReadFile("testdata/host-kubelet-down/down.txtar")
	if err != nil {
		t.Fatal(err)
	}
	withoutKubelet := string(down[bytes.Index(down, []byte("-- get host:/node")):bytes.Index(down, []byte("-- want"))])
	for node, startsKubelet := range map[string]bool{withoutKubelet: true, "": false} {
		if got := remedyWith(t, RuntimeDown, replies+node, "{start-kubelet}").Then; got != startsKubelet {
			t.Errorf("got a step for the kubelet: %v, want %v", got, startsKubelet)
		}
	}
}

// paste runs a remedy in a directory of files that stands for the node's root. Shell functions stand for its tools.
func paste(t *testing.T, r checks.Remedy, root, tools string, files map[string]string) (string, error) {
	t.Helper()
	if err := commandtest.LintEverywhere(r); err != nil {
		t.Error(err)
	}
	for name, text := range files {
		file, old := filepath.Join(root, name), time.Now().Add(-time.Hour)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600), os.Chtimes(file, old, old)); err != nil {
			t.Fatal(err)
		}
	}
	line, _ := command.Place{OnNode: true}.Write(strings.ReplaceAll(r.Command, "{file}", "pods"))
	cmd := exec.Command("sh", "-c", tools+"\n"+strings.NewReplacer(" /etc/", " ./etc/", " /root/", ` "$ROOT"/root/`).Replace(line))
	cmd.Dir, cmd.Env = root, append(os.Environ(), "ROOT="+root)
	out, err := cmd.Output()
	return string(out), err
}

func TestAFailedReissueKeepsThePeerCertificate(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs GNU mv, as on a node")
	}
	const (
		dir     = "etc/kubernetes/pki/etcd/"
		openssl = `openssl() { [ "$5 $6" = "-verify_ip $(cat peer.crt)" ]; }; `
	)
	for kubeadm, want := range map[string]string{
		"printf 10.0.0.1 | tee peer.crt >peer.key": "10.0.0.1",
		"printf 10.9.9.9 | tee peer.crt >peer.key": "old", // the default route is on another interface
		"false": "old",
	} {
		root := t.TempDir()
		_, err := paste(t, reissuePeer("10.0.0.1"), root, openssl+"kubeadm() { "+kubeadm+"; }",
			map[string]string{dir + "ca.key": "", dir + "peer.crt": "old", dir + "peer.key": "old", "root/.profile": ""})
		for _, name := range []string{"peer.crt", "peer.key"} {
			if got, _ := os.ReadFile(filepath.Join(root, dir, name)); string(got) != want || (err != nil) != (want == "old") {
				t.Errorf("kubeadm does %q: %s holds %q, error %v", kubeadm, name, got, err)
			}
		}
	}
}

// stepOf returns a remedy as a run on cp-1 shows it.
func stepOf(r checks.Remedy) advice.Step {
	s, _ := advice.Build(command.Place{Known: map[string]string{"node": "cp-1", "address": "10.0.0.7", "file": "/f"}}, r)
	return s
}
