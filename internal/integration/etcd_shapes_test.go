package integration

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/ktriage/ktriage/internal/cli"
)

// says runs ktriage and checks its exit code and a phrase of its output.
func (p *patient) says(code int, phrase string, args ...string) {
	p.t.Helper()
	stdout, stderr := p.mustRun(code, args...)
	if !strings.Contains(strings.Join(strings.Fields(stdout+stderr), " "), phrase) {
		p.t.Errorf("ktriage %s does not say %q:\n%s%s", strings.Join(args, " "), phrase, stdout, stderr)
	}
}

func (p *patient) mustPut(key, value string) {
	p.t.Helper()
	if _, err := p.dialOne(p.leader()).Put(within(p.t), key, value); err != nil {
		p.t.Fatal(err)
	}
}

// selectAPIServer points the kubeconfig at an API server that has only kube-system.
func (p *patient) selectAPIServer(uid string) *httptest.Server {
	p.t.Helper()
	mux := http.NewServeMux()
	mux.HandleFunc("/api/v1/namespaces", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"kind":"NamespaceList","apiVersion":"v1","items":[{"metadata":{"name":"kube-system","uid":%q}}]}`, uid)
	})
	srv := httptest.NewServer(mux)
	p.t.Cleanup(srv.Close)
	conf := fmt.Sprintf("current-context: c\ncontexts: [{name: c, context: {cluster: c}}]\nclusters: [{name: c, cluster: {server: %q}}]", srv.URL)
	if err := os.WriteFile(filepath.Join(p.home, "kubeconfig"), []byte(conf), 0o600); err != nil {
		p.t.Fatal(err)
	}
	return srv
}

var (
	fixNoSpace   = []string{"fix", "etcd-nospace", "--yes", "--max-stall", "1m"}
	checkMembers = []string{"doctor", "--window", "1s", "--only", "etcd-member-unreachable,etcd-split-brain"}
)

func TestEtcdOfAnotherClusterIsRefused(t *testing.T) {
	p := newEtcdCluster(t, 1, 8<<20).patient()
	p.mustPut("/custom/namespaces/kube-system", "uid-a")
	p.fill()
	plan := filepath.Join(p.home, "plan.json")
	p.selectAPIServer("uid-a")
	p.mustRun(0, "plan", "etcd-nospace", "-o", plan)

	p.selectAPIServer("uid-b")
	const wrong = "belongs to another cluster"
	p.says(cli.ExitUnknown, wrong, checkMembers...)
	p.says(cli.ExitUnknown, wrong, "etcd", "status")
	p.says(cli.ExitUnknown, wrong, "etcd", "top")
	p.says(cli.ExitRefused, wrong, "fix", "etcd-snapshot", "--yes")
	p.says(cli.ExitRefused, wrong, fixNoSpace...)
	p.says(cli.ExitRefused, wrong, "apply", plan)
	if got := p.journal(); len(got) > 0 {
		t.Errorf("something was started: %q", got)
	}

	// With its own API server, recovery finishes even if that dies on the way.
	srv := p.selectAPIServer("uid-a")
	p.each = func(all string) {
		if strings.Contains(all, "step 2 of") {
			srv.Close()
		}
	}
	p.mustRun(0, "apply", plan)
	p.mustPut("/custom/x", "")
}

func TestTwoClustersBehindOneEndpointList(t *testing.T) {
	p := newEtcdCluster(t, 1, 0).patient()
	p.given = append(p.endpoints(), newEtcdCluster(t, 1, 0).endpoints()...)
	p.says(cli.ExitCritical, "split brain", checkMembers...)
	p.says(cli.ExitCritical, "split brain", "etcd", "status")
	p.says(cli.ExitRefused, "split brain", "fix", "etcd-compact", "--aggressive", "--yes")
}

func TestRecoveryWithMembersDown(t *testing.T) {
	p := newEtcdCluster(t, 3, 24<<20).patient()
	p.fill()
	p.kill(p.followers()[0])
	p.says(cli.ExitRefused, "--allow-down proceeds", fixNoSpace...)
	p.says(0, "reads may pause", append(fixNoSpace, "--allow-down")...)
	p.mustPut("/registry/x", "")

	p.kill(p.leader()) // quorum is lost
	file := filepath.Join(p.home, "survivor.db")
	p.mustRun(0, "fix", "etcd-snapshot", "--yes", "--file", file)
	isSnapshot(t, file)
}

func TestStoppedFixIsResumedByItsHint(t *testing.T) {
	p := newEtcdCluster(t, 1, 8<<20).patient()
	p.fill()
	var once sync.Once
	cmd, stderr := p.spawn(func(all string, k *os.Process) {
		if strings.Contains(all, "step 2 of") {
			once.Do(func() { k.Signal(syscall.SIGTERM) })
		}
	}, fixNoSpace...)
	cmd.Wait()
	hint := regexp.MustCompile(`ktriage apply .*--resume (\S+)`).FindStringSubmatch(stderr.String())
	if hint == nil {
		t.Fatalf("no hint:\n%s", stderr)
	}
	p.mustRun(0, "apply", "--resume", hint[1])
	p.mustPut("/registry/x", "")
}

// In each shape a healthy cluster passes, NOSPACE is fixed, and a dead member is named.
func TestEtcdShapes(t *testing.T) {
	for name, shape := range map[string]func(*etcdCluster, *etcdProc){
		"gRPC-only client port": func(c *etcdCluster, m *etcdProc) { m.HTTP = freeAddr(c.t) },
		"tunnelled endpoints":   func(c *etcdCluster, m *etcdProc) { m.Advertise = freeAddr(c.t) },
	} {
		t.Run(name, func(t *testing.T) {
			p := newEtcdCluster(t, 3, 24<<20, shape).patient()
			p.says(0, "3/3 up", append(checkMembers, "--only", "etcd-fd-exhaustion")...)
			p.fill()
			p.mustRun(0, fixNoSpace...)
			p.mustPut("/registry/x", "")
			dead := p.followers()[0]
			p.kill(dead)
			p.says(cli.ExitCritical, "etcd "+dead.Name+" is down", checkMembers...)
		})
	}
}

// On k0s, every member advertises the same loopback address.
func TestMembersThatShareAClientAddress(t *testing.T) {
	p := newEtcdCluster(t, 3, 0, func(c *etcdCluster, m *etcdProc) { m.Advertise = c.members[0].Client }).patient()
	p.says(0, "Defragment cp-3", "plan", "etcd-defrag", "--rule", "true")
	p.given = p.endpoints()[:1]
	p.mustRun(0, checkMembers...)
	p.says(cli.ExitRefused, "open a tunnel to each member", "plan", "etcd-defrag", "--rule", "true")
	dead := p.followers0(p.members[0])
	p.kill(dead)
	p.says(cli.ExitCritical, "etcd "+dead.Name+" is down", checkMembers...)
}
