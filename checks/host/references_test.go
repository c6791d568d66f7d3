package host

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/graph"
)

func TestTheRepairOfAFileLosesNothing(t *testing.T) {
	const (
		changed = `,"modified":"2026-01-02T03:00:00Z"`
		gone    = `,"missing":true`
		stopped = "-- get host:/node --\n" + `{"name":"cp-1","inits":true,"manifests":[{"role":"etcd","args":["etcd"]}]}` + "\n"
		api     = "kube-apiserver"
	)
	file := func(role, flag, name, rest string) string {
		return fmt.Sprintf(`{"role":%q,"flag":%q,"path":"/etc/kubernetes/%s"%s}`, role, flag, name, rest)
	}
	cert := func(spec string) string { return `,"certs":"{{certjson ` + spec + `}}"` }
	client := file(api, "etcd-certfile", "pki/apiserver-etcd-client.crt", cert("cn=a by=old"))
	server := file("etcd", "cert-file", "pki/etcd/server.crt", cert("cn=cp-1 by=new"))
	ca := func(rest string) string {
		return file("etcd", "trusted-ca-file", "pki/etcd/ca.crt", cert("cn=new")+rest)
	}
	for _, c := range []struct {
		name  string
		check *checks.Check
		node  string
		files []string
		want  string // the repairs: their commands, or the first words of their titles
	}{
		{"a deleted encryption configuration", FileMissing, "", []string{file(api, "encryption-provider-config", "enc.yaml", gone)}, "restore /etc/kubernetes/enc.yaml"},
		{"the same under a stopped API server", FileMissing, stopped, []string{file(api, "encryption-provider-config", "enc.yaml", gone)}, "vi {manifest}"},
		{
			"a deleted signing key", FileMissing, "", []string{file(api, "service-account-signing-key-file", "pki/sa.key", gone)},
			"scp -p {other-node}:{file} {file}; restore /etc/kubernetes/pki/sa.key",
		},
		{"a CA flag names the signing key", FileMissing, stopped, []string{file("kube-controller-manager", "root-ca-file", "pki/sa.key", `,"lacks":"certificate"`)}, "vi {manifest}"},
		{"a kubeconfig flag names a certificate", FileMissing, stopped, []string{file("kube-scheduler", "kubeconfig", "pki/apiserver.crt", `,"lacks":"cluster"`)}, "vi {manifest}"},
		{"an empty CA", FileMissing, stopped, []string{file(api, "client-ca-file", "pki/ca.crt", `,"empty":true`)}, "scp -p {other-node}:{file} {file}; vi {manifest}"},
		{"etcd's CA was replaced under it", CertRefused, "", []string{client, server, ca(changed)}, "restore /etc/kubernetes/pki/etcd/ca.crt"},
		{
			"the API server's CA for etcd was", CertRefused, "", []string{server, file(api, "etcd-cafile", "pki/etcd/ca.crt", cert("cn=other")+changed)},
			"restore /etc/kubernetes/pki/etcd/ca.crt",
		},
		{"a foreign certificate", CertRefused, "", []string{client, server, ca("")}, "{renew-certs}; {renew-certs}"},
		{"the same with an external CA", CertRefused, "", []string{client, server, ca(`,"keyless":true`)}, "correct the"},
	} {
		var got []string
		text := "base: node\n" + c.node + "-- get host:/files --\n" + `{"named":[` + strings.Join(c.files, ",") + "]}\n"
		for _, f := range checktest.Findings(t, text, c.check) {
			for _, r := range c.check.RemediesFor(f) {
				switch {
				case !f.Status.Bad() || r.Risk == checks.ReadOnly:
				case r.Command != "":
					got = append(got, r.Command)
				default:
					got = append(got, strings.Join(strings.Fields(strings.ReplaceAll(r.Title, "{file}", f.Values(condition.File)[0]))[:2], " "))
				}
			}
		}
		if got := strings.Join(got, "; "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestNothingStopsIfAnExternalCARenewedNothing(t *testing.T) {
	const tools = `crictl() { echo id; }; xargs() { echo stopped; }; `
	for kubeadm, want := range map[string]bool{"touch etc/kubernetes/scheduler.conf": true, "true": false} {
		out, err := paste(t, checks.Remedy{Title: "renew", Command: "{renew-certs}", Risk: checks.Disruptive}, t.TempDir(),
			tools+"kubeadm() { "+kubeadm+"; }", map[string]string{"etc/kubernetes/scheduler.conf": ""})
		if strings.Contains(out, "stopped") != want || (err == nil) != want {
			t.Errorf("if kubeadm does %s: got %q, %v", kubeadm, out, err)
		}
	}
}

func TestAMistypedPathIsNoLostFile(t *testing.T) {
	for modified, want := range map[string]bool{"2026-01-02T03:03:00Z": false, "2025-01-01T00:00:00Z": true} {
		text := "base: node\n-- get host:/files --\n" +
			`{"kubelet":[{"role":"kubelet","flag":"authentication.x509.clientCAFile","path":"/etc/ca.crtt","missing":true}],` +
			`"configs":[{"role":"kubelet","path":"/var/lib/kubelet/config.yaml","modified":"` + modified + `","settings":{"port":"10250"}}]}` + "\n"
		f := checktest.Findings(t, text, FileMissing)[0]
		if program, _ := graph.StaleOf(f); f.Status != checks.Warning || (program != "") != want {
			t.Errorf("with a configuration of %s: got %s %q, held by %q", modified, f.Status, f.Summary, program)
		}
	}
}
