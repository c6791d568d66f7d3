package segment

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

const klog = "E0102 03:04:05.000000 1 a.go:1] "

var long = klog + strings.Repeat("abcdefghij", 15)

// scan lists the log lines and documents of a text with their line numbers.
func scan(r io.Reader) []string {
	var out []string
	s := NewScanner(r, func(l logline.Line) { out = append(out, fmt.Sprintf("%d %s|%s", l.Number, l.Emitter, l.Text)) })
	for d := s.Next(); d != nil; d = s.Next() {
		text, _ := io.ReadAll(d)
		out = append(out, document(d.Line, d.Kind, string(text)))
	}
	return out
}

func document(line int, k Kind, text string) string {
	return fmt.Sprintf("%d kind %d: %s", line, k, text)
}

var cases = []struct {
	name, text string
	want       []string
}{
	{"a prompt names the emitter up to a blank line", "$ journalctl -u kubelet | grep etcd\na\n\nb", []string{"2 kubelet|a", "4 |b"}},
	{"a client is an emitter, except in a script's trace", "$ helm list\na\n+ helm list\nb", []string{"2 tool|a", "4 |b"}},
	{"a fence shares a line with the text", "```" + klog + "a```", []string{"1 |" + klog + "a"}},
	{"klog's multi-line value is joined", klog + "err=<\n\ta\n\tb\n > k=1\nc", []string{"1 |" + klog + "err=< a b > k=1", "5 |c"}},
	{"a repeated key starts a document", "kind: A\nb: 1\nkind: C\nerror: d",
		[]string{document(1, YAML, "kind: A\nb: 1\n"), document(3, YAML, "kind: C\n"), "4 |error: d"}},
	{"a file's header ends a description", "Name: a\nNamespace: n\n\n==> b <==\nName: b\nNamespace: n",
		[]string{document(1, Describe, "Name: a\nNamespace: n\n\n"), "4 |==> b <==", document(5, Describe, "Name: b\nNamespace: n\n")}},
	{"markup in a YAML value stays", "kind: A\nb: |\n  > $ c\n", []string{document(1, YAML, "kind: A\nb: |\n  > $ c\n")}},
	{"standard error interrupts metrics", "a_b 1\n" + klog + "x\nc_d 2",
		[]string{"2 |" + klog + "x", document(1, Metrics, "a_b 1\n\nc_d 2\n")}},
	{"brackets in strings do not count", "{\n \"a\": \"}\"\n}\nb", []string{document(1, JSON, "{\n \"a\": \"}\"\n}\n"), "4 |b"}},
	{"a logged health check is no report", klog + "x\n[-]etcd failed: y", []string{"1 |" + klog + "x", "2 |[-]etcd failed: y"}},
	{"a terminal's line breaks are undone", long[:80] + "\n" + long[80:160] + "\n" + long[160:] + "\nb", []string{"1 |" + long, "4 |b"}},
	{"a mail program's too", klog + `err="the first part of a long` + "\n" + `message"`,
		[]string{"1 |" + klog + `err="the first part of a long message"`}},
	{"a forum's quotation marks are restored", "secret “a” doesn’t &lt;b&gt;", []string{`1 |secret "a" doesn't <b>`}},
	{"lines that ran together are split", klog + "a " + klog + "b: " + klog + "c", []string{"1 |" + klog + "a", "1 |" + klog + "b: " + klog + "c"}},
	{"the runtime's pieces are joined", "2026-01-02T03:04:05Z stderr P ab\n2026-01-02T03:04:05Z stderr F cd", []string{"1 |abcd"}},
	{"an error chain is joined", "I get this error:\nError:\n  call a:\nx509: b\nc", []string{"1 |I get this error:", "2 |Error: call a: x509: b", "5 |c"}},
	{"indented lines continue an error", "Warning  FailedCreate  Error creating: pods \"web-0\" is forbidden: exceeded\n  quota: compute\nb",
		[]string{`1 |Warning  FailedCreate  Error creating: pods "web-0" is forbidden: exceeded quota: compute`, "3 |b"}},
	{"a list below an error does not", "Error: the release could not be installed, for these reasons\n  - a\n  Docs: b",
		[]string{"1 |Error: the release could not be installed, for these reasons", "2 |  - a", "3 |  Docs: b"}},
	{"a run of NULs is dropped", strings.Repeat("\x00", 2*MaxLine) + klog + "a", []string{"1 |" + klog + "a"}},
	{"line numbers are a margin", " 9\tkind: A\n10\tb:\n11\t  c: 1", []string{document(1, YAML, "kind: A\nb:\n  c: 1\n")}},
	{"a margin is learnt from a later line", "a-1: b\na-1: Error: c\nd", []string{"1 |b", "2 |Error: c", "3 |d"}},
	{"the lines of two hosts are sorted", "a: kind: A\nb: kind: B\na: c: 1\nb: c: 2\ne",
		[]string{document(1, YAML, "kind: A\n\nc: 1\n\n"), document(2, YAML, "kind: B\nc: 2\n"), "5 |e"}},
	{"a common start of sentences is no margin", "note: a b\nnote: c d", []string{"1 |note: a b", "2 |note: c d"}},
	{"a repeated message is no margin", strings.Repeat("pull (a=b) failed: "+klog+"a\n", 2), []string{"1 |pull (a=b) failed: " + klog + "a", "2 |pull (a=b) failed: " + klog + "a"}},
	{"nor is a panic", "panic: Error: a\npanic: Error: a", []string{"1 |panic: Error: a", "2 |panic: Error: a"}},
	{"nor a link of a chain", "sync: x509: a\nsync: x509: b", []string{"1 |sync: x509: a", "2 |sync: x509: b"}},
	{"one line makes no margin", "output was: Error: a\nb", []string{"1 |output was: Error: a", "2 |b"}},
	{"a box is removed, and its text joined", "│ Error: " + long[40:100] + " │\n│ a │\n│ b\n│\n│ c",
		[]string{"1 |Error: " + long[40:100] + " a b", "5 |c"}},
	{"prose with numbers is no metric", "first_revision 17 at 14:09", []string{"1 |first_revision 17 at 14:09"}},
}

func TestScanner(t *testing.T) {
	for _, c := range cases {
		if diff := cmp.Diff(c.want, scan(strings.NewReader(c.text))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", c.name, diff)
		}
	}
}

func TestBareErrors(t *testing.T) {
	for line, want := range map[string]bool{
		"Unable to sync the widget": true, "sync widget: frob failed: no sprocket": true,
		"I get the following error:": false, "failureThreshold: 3 # the default": false,
	} {
		if got := isBareError(line); got != want {
			t.Errorf("isBareError(%q) = %v", line, got)
		}
	}
}

func TestPrompts(t *testing.T) {
	for line, want := range map[string]Command{
		"me@box:~$ k -n a describe pod/b":            {Emitter: "kubectl", Namespace: "a", Resource: "pod", Name: "b", Host: "box", Filtered: true},
		"➜  ~ git:(main) kubectl get pvc c -nd":      {Emitter: "kubectl", Namespace: "d", Resource: "pvc", Name: "c", Filtered: true},
		"kubectl describe po $POD --namespace=e":     {Emitter: "kubectl", Namespace: "e", Resource: "po", Filtered: true},
		"$ kubectl get sc -l a=b":                    {Emitter: "kubectl", Resource: "sc", Filtered: true},
		"$ kubectl get sc | head":                    {Emitter: "kubectl", Resource: "sc", Filtered: true},
		"# kubectl logs -n etcd kube-scheduler-cp-1": {Emitter: "kube-scheduler", Namespace: "etcd", LogOf: "kube-scheduler-cp-1"},
		"$ kubectl --context f get no":               {Emitter: "kubectl", Resource: "no", Cluster: "f"},
		"[root@box ~]# sudo kubeadm init":            {Emitter: "kubeadm", Host: "box"},
	} {
		got, ok := parsePrompt(line)
		if want.Text = got.Text; !ok || got != want || got.Text == "" || !strings.HasSuffix(line, got.Text) {
			t.Errorf("%s: got %+v, %v; want %+v", line, got, ok, want)
		}
	}
}

// FuzzScanner checks that the result does not depend on how the input is buffered.
func FuzzScanner(f *testing.F) {
	fuzzseed.Add(f)
	for _, c := range cases {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if diff := cmp.Diff(scan(strings.NewReader(text)), scan(iotest.OneByteReader(strings.NewReader(text)))); diff != "" {
			t.Error(diff)
		}
	})
}
