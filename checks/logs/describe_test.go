package logs

import (
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/logs"
)

func problemOf(t *testing.T, check checks.ID, l logs.Log) checks.Finding {
	t.Helper()
	for _, f := range findings(t, l) {
		if f.Check == check && f.Status.Bad() {
			return f
		}
	}
	t.Fatalf("%s found no problem", check)
	return checks.Finding{}
}

func TestAnExitIsDescribedInFields(t *testing.T) {
	const message = "mkdir /var/lib/kubelet/a: no space left on device; giving up"
	l := read(logs.NewReader("kubelet"), klog("I", "fine", 0)+klog("F", message, 1, 11))
	l.Node = "w-1"
	f := problemOf(t, "log-system-error", l)
	if want := (condition.Ref{Kind: condition.RefProcess, Program: condition.Kubelet, Node: "w-1"}); f.Subject != want {
		t.Errorf("got the subject %+v, want %+v", f.Subject, want)
	}
	if !strings.HasPrefix(f.Cause, "disk is full") || strings.Contains(f.Cause, "mkdir") || f.Effect != "kubelet exits with the quoted error" {
		t.Errorf("got the cause %q and the effect %q", f.Cause, f.Effect)
	}
	if want := []checks.Quote{{Text: message, Count: 2}}; !slices.Equal(f.Quotes, want) {
		t.Errorf("got the quotes %+v, want %+v", f.Quotes, want)
	}
	if want := []checks.Note{{Role: checks.NoteTime, Text: "the quoted message appears in 2 lines"}}; !slices.Equal(f.Notes, want) {
		t.Errorf("got the notes %+v, want %+v", f.Notes, want)
	}
}

func TestTheWriterIsNamedOnlyIfItIsNotTheSubject(t *testing.T) {
	for _, c := range []struct {
		hit     logs.Hit
		target  collectors.Target
		subject condition.Ref
		writer  string
	}{
		{logs.Hit{Emitter: "etcd"}, collectors.Target{Component: collectors.Etcd, Name: "cp-1"}, condition.Ref{}, ""},
		{logs.Hit{Emitter: "kubelet"}, collectors.Target{Component: collectors.Host, Name: "k3s"}, condition.Ref{}, "kubelet"},
		{logs.Hit{Emitter: "kubelet", Sample: `"Error" pod="shop/web"`}, collectors.Target{Component: collectors.Pods, Name: "shop/web"},
			condition.Ref{Kind: "Pod", Namespace: "shop", Name: "web"}, "kubelet"},
		{logs.Hit{Emitter: "events", Object: "replicaset/shop/web"}, collectors.Target{Component: collectors.Controllers, Name: "replicaset/shop/web"},
			condition.Ref{Kind: "ReplicaSet", Namespace: "shop", Name: "web"}, ""},
	} {
		r := reading{log: &logs.Log{}, hit: c.hit}
		subject := r.subjectRef(c.target)
		if writer := r.otherWriter(c.target, subject); subject != c.subject || writer != c.writer {
			t.Errorf("%s: got %+v and %q, want %+v and %q", c.target, subject, writer, c.subject, c.writer)
		}
	}
}

func TestOnlyTheInnermostErrorSaysHowARequestFailed(t *testing.T) {
	for inner, want := range map[string]condition.Flag{
		`no endpoints available for service "hook"`:           "",
		"context deadline exceeded":                           condition.TimedOut,
		"dial tcp 192.0.2.1:443: i/o timeout":                 condition.DialTimeout,
		"dial tcp 192.0.2.1:443: connect: connection refused": condition.Refused,
	} {
		for _, name := range []string{"policy", "request-timeout", "connection-refused", "forbidden", "x509"} {
			message := `failed calling webhook "` + name + `.example.com": failed to call webhook: Post "https://hook.tools.svc:443/v?timeout=10s": ` + inner
			f := problemOf(t, "apiserver-log-webhook-closed", read(logs.NewReader("a"), klog("E", message, 0)))
			for _, flag := range []condition.Flag{condition.TimedOut, condition.DialTimeout, condition.Refused, condition.Denied, condition.BadCertificate} {
				if got := f.Has(flag); got != (flag == want) {
					t.Errorf("%s: %s is %t", message, flag, got)
				}
			}
		}
	}
}

func TestAQuotationFromAFileHasItsPlace(t *testing.T) {
	const message = "mkdir /var/lib/kubelet/a: no space left on device"
	f := problemOf(t, "log-system-error", read(logs.NewReader("kubelet.log"), klog("I", "fine", 0)+klog("F", message, 1)))
	if want := []checks.Quote{{Text: message, File: "kubelet.log", Line: 2, Count: 1}}; !slices.Equal(f.Quotes, want) {
		t.Errorf("got the quotes %+v, want %+v", f.Quotes, want)
	}
}
