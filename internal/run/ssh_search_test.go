package run

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"fmt"
	"io"
	"log"
	"math/big"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/capture"
	"github.com/ktriage/ktriage/collectors/certificates"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/live/sshnode"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/answer"
)

// sign makes a certificate. Without a CA, it is a CA itself.
func sign(t *testing.T, ca *tls.Certificate, subject string, until time.Duration, sans ...string) *tls.Certificate {
	t.Helper()
	public, key, _ := ed25519.GenerateKey(nil)
	c := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: subject}, NotBefore: time.Now().Add(-48 * time.Hour), NotAfter: time.Now().Add(until),
		IsCA: ca == nil, BasicConstraintsValid: true,
	}
	for _, san := range sans {
		if ip := net.ParseIP(san); ip != nil {
			c.IPAddresses = append(c.IPAddresses, ip)
		} else {
			c.DNSNames = append(c.DNSNames, san)
		}
	}
	if ca == nil {
		ca = &tls.Certificate{Leaf: c, PrivateKey: key}
	}
	der, err := x509.CreateCertificate(rand.Reader, c, ca.Leaf, public, ca.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}
}

// failingServer starts an API server that answers 503. Without a certificate, it closes each connection as a load balancer does.
func failingServer(t *testing.T, serving *tls.Certificate) (url string) {
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }))
	t.Cleanup(s.Close)
	if serving != nil {
		s.Config.ErrorLog, s.TLS = log.New(io.Discard, "", 0), &tls.Config{Certificates: []tls.Certificate{*serving}}
		s.StartTLS()
		return s.URL
	}
	go func() {
		for c, err := s.Listener.Accept(); err == nil; c, err = s.Listener.Accept() {
			c.Close()
		}
	}()
	return "https://" + s.Listener.Addr().String()
}

// diagnoseOutage runs doctor with an ssh that reaches no host, and returns the hosts that it was called for.
func diagnoseOutage(t *testing.T, server string, ca *tls.Certificate, record *healthy.Record, ssh SSHOptions) (*report.Report, string) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("the stand-in for ssh is a shell script")
	}
	dir := t.TempDir()
	for name, text := range map[string]string{
		"ssh": "#!/bin/sh\nwhile [ \"$1\" != -- ]; do shift; done\necho \"$2\" >>" + dir + "/calls\nprintf 'ssh: Could not resolve hostname\\r\\n' >&2\nexit 255\n",
		"kubeconfig": fmt.Sprintf("# YAML\n{current-context: a, contexts: [{name: a, context: {cluster: a}}], clusters: [{name: a, cluster: {server: '%s', certificate-authority-data: %s}}]}",
			server, base64.StdEncoding.EncodeToString(certificates.Write([]*x509.Certificate{ca.Leaf}))),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o700); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", dir)
	env := testEnv()
	opts := Options{Kube: Kubeconfig{File: filepath.Join(dir, "kubeconfig")}, HostRoot: dir, Window: time.Second, Timeout: time.Minute, QPS: 1000, MaxInFlight: 16}
	o, err := env.OpenWithNode(t.Context(), opts, NodeOptions{Never: true, SSH: ssh})
	if err != nil {
		t.Fatal(err)
	}
	defer o.Close()
	rep, _ := env.Diagnose(t.Context(), o, Job{Checks: AtDepth(suite.All(), false), Healthy: record})
	calls, _ := os.ReadFile(filepath.Join(dir, "calls"))
	return rep, strings.Join(slices.Sorted(strings.FieldsSeq(string(calls))), " ")
}

func rowText(rep *report.Report, topic answer.Topic) (text string) {
	for _, line := range answer.Of(rep, answer.Brief).Rows[topic] {
		text += line.Text + " " + line.Command + "\n"
	}
	return text
}

func TestSSHFindsNodesInAnOutage(t *testing.T) {
	const label = "label node-role.kubernetes.io/control-plane"
	record := &healthy.Record{Version: healthy.Version, At: time.Now().Add(-time.Hour), Setup: healthy.Setup{Parts: []healthy.Part{
		{Kind: "Node", Name: "m-a", Values: map[string]string{label: "set"}},
		{Kind: "Node", Name: "m-b", Values: map[string]string{label: "set"}},
		{Kind: "Node", Name: "root@m-c", Values: map[string]string{label: "set"}},
		{Kind: "Node", Name: "worker"},
		{Kind: "kube-apiserver", Name: "m-a", Aspect: "flags", Values: map[string]string{"--advertise-address": "192.0.2.5"}},
		{Kind: "etcd", Name: "retired", Aspect: "flags", Seen: time.Now().Add(-48 * time.Hour)},
	}}}
	ca, otherCA := sign(t, nil, "kubernetes", time.Hour), sign(t, nil, "kubernetes", time.Hour)
	sans := []string{
		"m-x", "kubernetes", "kubernetes.default.svc", "localhost", "*.example.com", "root@m-y", "m-z:22", "-oProxyCommand",
		"10.96.0.1", "192.0.2.7", "127.0.0.1", "::1", "169.254.0.7",
	}
	const none = "Name the control-plane nodes: ktriage doctor --ssh=HOST,USER@HOST"
	for _, tt := range []struct {
		name        string
		serving     *tls.Certificate
		record      *healthy.Record
		calls, says string
	}{
		{"the record", nil, record, "192.0.2.5 m-a m-b", "tried m-a and m-b from the last healthy run"},
		{"the record before the certificate", sign(t, ca, "kube-apiserver", time.Hour, sans...), record, "192.0.2.5 m-a m-b", "from the last healthy run"},
		{"the certificate", sign(t, ca, "kube-apiserver", time.Hour, sans...), nil, "192.0.2.7 m-x", "tried 192.0.2.7 and m-x from the API server's certificate"},
		{"an expired certificate", sign(t, ca, "kube-apiserver", -time.Hour, sans...), nil, "192.0.2.7 m-x", "from the API server's certificate"},
		{"a certificate of another CA", sign(t, otherCA, "kube-apiserver", time.Hour, sans...), nil, "", none},
		{"a kubelet's certificate", sign(t, ca, "system:node:worker", time.Hour, sans...), nil, "", none},
		{"a provider's certificate", sign(t, ca, "kube-apiserver", time.Hour, append(sans, "a.eks.amazonaws.com")...), nil, "", none},
		{"nothing", nil, nil, "", none},
	} {
		t.Run(tt.name, func(t *testing.T) {
			rep, calls := diagnoseOutage(t, failingServer(t, tt.serving), ca, tt.record, SSHOptions{On: true})
			if calls != tt.calls {
				t.Errorf("ssh was called for %q, want %q", calls, tt.calls)
			}
			text := rowText(rep, answer.Note) + rowText(rep, answer.Unknown)
			if !strings.Contains(text, tt.says) || (calls != "" && !strings.Contains(text, "Name the hosts as ssh knows them")) {
				t.Errorf("got %q, want %q and the reason for each failure", text, tt.says)
			}
		})
	}
	t.Run("without --ssh, the first step names the recorded nodes", func(t *testing.T) {
		rep, calls := diagnoseOutage(t, failingServer(t, nil), ca, record, SSHOptions{})
		if got := rep.Problems[0].Steps()[0].Command; got != "ktriage doctor --ssh=m-a,m-b" || calls != "" {
			t.Errorf("got %q and the calls %q", got, calls)
		}
	})
	t.Run("a named node falls back to its recorded address", func(t *testing.T) {
		if _, calls := diagnoseOutage(t, failingServer(t, nil), ca, record, SSHOptions{On: true, Hosts: []string{"m-a"}}); calls != "192.0.2.5 m-a" {
			t.Errorf("got the calls %q", calls)
		}
	})
}

// emptyMachine returns the capture of a machine without Kubernetes.
func emptyMachine(t *testing.T) *capture.Capture {
	env, file := testEnv(), filepath.Join(t.TempDir(), "machine.tar.gz")
	o, err := env.openNode(Options{Timeout: time.Minute}, NodeOptions{Only: true, Root: t.TempDir(), KeepPriority: true})
	if err != nil {
		t.Fatal(err)
	}
	defer o.Close()
	if _, err := env.Record(t.Context(), o, Job{More: []collectors.Any{host.Nodes}}, RecordOptions{File: file}); err != nil {
		t.Fatal(err)
	}
	return openCapture(t, file)
}

func TestSearchGoesFromOneNodeToTheOthers(t *testing.T) {
	captures := map[string]*capture.Capture{"lb.example.com": emptyMachine(t)}
	for _, name := range []string{"cp-1", "cp-2", "cp-3"} {
		captures[name] = openCapture(t, twoDown+name+".tar.gz")
	}
	captures["api.example.com"] = captures["cp-1"]
	workstation, ca := openCapture(t, twoDown+"workstation.tar.gz"), sign(t, nil, "kubernetes", time.Hour)
	for _, tt := range []struct {
		name, server string
		failure      collectors.Kind
		sans         []string
		want         string
	}{
		{
			"a certificate names one node", "lb.example.com", collectors.ResponseTimeout, []string{"cp-1", "lb.example.com", "kubernetes.default.svc", "10.96.0.1", "10.88.0.11"},
			"cp-1 cp-2 cp-3; [{cp-1 serving-certificate} {cp-2 etcd-members} {cp-3 etcd-members}] false",
		},
		{
			"the server is a node", "api.example.com", collectors.ConnRefused, nil,
			"api.example.com cp-2 cp-3; [{api.example.com kubeconfig} {cp-2 etcd-members} {cp-3 etcd-members}] false",
		},
		{"the server turns out to be no node", "lb.example.com", collectors.ConnRefused, nil, "lb.example.com; [{lb.example.com kubeconfig}] true"},
		{"the server behaves like a load balancer", "lb.example.com", collectors.ConnClosed, nil, "; [] true"},
		{"the server is the Service", "10.43.0.1", collectors.ConnRefused, nil, "; [] true"},
	} {
		api := sourceFunc(func(ctx context.Context, r collectors.Request) (*collectors.Reply, error) {
			var body []byte
			switch {
			case r.Verb == collectors.Greet && tt.sans != nil:
				body = certificates.Write([]*x509.Certificate{sign(t, ca, "kube-apiserver", time.Hour, tt.sans...).Leaf})
			case r.URL == "config:/cluster":
				reply, err := workstation.Fetch(ctx, r)
				if err != nil {
					return nil, err
				}
				body, _ = io.ReadAll(reply.Body)
				body = append(bytes.TrimRight(body, "}\n"), `,"server":"https://`+tt.server+`:6443"}`...)
			default:
				return nil, collectors.Gapf(collectors.Unreachable, "down").Of(tt.failure)
			}
			return &collectors.Reply{Status: 200, Body: io.NopCloser(bytes.NewReader(body))}, nil
		})
		var mu sync.Mutex
		var calls []string
		plan := &sshPlan{
			trusted: func() []*x509.Certificate { return []*x509.Certificate{ca.Leaf} },
			capture: func(_ context.Context, host string, _ visitStyle) (sshnode.Capture, *collectors.Gap) {
				mu.Lock()
				defer mu.Unlock()
				if calls = append(calls, host); captures[host] == nil {
					return sshnode.Capture{}, collectors.Gapf(collectors.Unreachable, "no")
				}
				return sshnode.Capture{Capture: captures[host]}, nil
			},
		}
		visits := plan.start(t.Context(), api, nil)
		visits.done.Wait()
		slices.Sort(calls)
		found, none := foundHosts(visits.nodes)
		if got := fmt.Sprintf("%s; %v %t", strings.Join(calls, " "), found, none); got != tt.want {
			t.Errorf("%s:\n got %s\nwant %s", tt.name, got, tt.want)
		}
	}
}
