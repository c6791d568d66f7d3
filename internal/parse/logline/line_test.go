package logline

import (
	"encoding/json"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/ktriage/ktriage/internal/dev/fuzzseed"
)

const (
	klogLine = `E0506 07:08:09.000000       1 run.go:72] "command failed" err="bad \"flag\""`
	zapLine  = `{"level":"warn","ts":"2025-05-06T09:08:09.000+0200","caller":"wal/wal.go:1","msg":"slow fdatasync"}`
	dated    = "2025-05-06T07:08:09Z"
	yearless = "0000-05-06T07:08:09Z"
)

var formats = []struct {
	line   string
	format Format
	level  Level
	at     string
}{
	{klogLine, Klog, Error, yearless},
	{zapLine, Zap, Warning, dated},
	{zapLine[:len(zapLine)-6], Zap, Warning, dated},
	{`{"ts":1746515289000.1,"caller":"a.go:1","msg":"x","v":0}`, Klog, Info, dated},
	{`{"ts":1746515289.0,"caller":"a.go:1","msg":"x","err":"y"}`, Klog, Error, dated},
	{`2025-05-06 07:08:09.000000 C | etcdmain: x`, Capnslog, Fatal, dated},
	{`time="2025-05-06T07:08:09Z" level=fatal msg="x"`, Logrus, Fatal, dated},
	{`ERRO[0094] x`, Logrus, Error, ""},
	{`{"level":"ERROR","time":"2025-05-06T07:08:09Z","message":"x","error":"y"}`, Structured, Error, dated},
}

// envelopes hold a line as text (%s) or as a JSON string (%q).
var envelopes = []struct{ form, emitter, instance, at string }{
	{"\ufeff  \x1b[31m%s\x1b[0m\r", "", "", yearless},
	{"[31m%s[0m", "", "", yearless},
	{dated + " stderr F %s", "", "", dated},
	{"[pod/etcd-a/etcd] " + dated + " %s", "etcd", "etcd-a", dated},
	{"kube-system etcd-a etcd %s", "etcd", "etcd-a", yearless},
	{"etcd_1  | %s", "etcd", "etcd_1", yearless},
	{"May  6 07:08:09 a k3s[1]: %s", "k3s", "a", yearless},
	{"5月 06 07:08:09 a kubelet: %s", "kubelet", "a", yearless},
	{"Mai 06 07:08:09.000001 a kubelet[2]: %s", "kubelet", "a", yearless},
	{"2025-05-06T08:08:09+0100 a rke2[1]: %s", "rke2", "a", dated},
	{"Tue 2025-05-06 07:08:09 UTC a kubelet.service[1]: %s", "kubelet", "a", dated},
	{"1746515289.000000 a kubelet[1]: %s", "kubelet", "a", dated},
	{"[  12.000001] a kubelet[1]: %s", "kubelet", "a", yearless},
	{"[   12.000001 <    0.000100 >] a kubelet[1]: %s", "kubelet", "a", yearless},
	{"[   12.000001 <  310.000100*>] a kubelet[1]: %s", "kubelet", "a", yearless},
	{"[   12.000001                ] a kubelet[1]: %s", "kubelet", "a", yearless},
	{"/var/log/syslog:May  6 07:08:09 a k3s[1]: %s", "k3s", "a", yearless},
	{"logs/etcd.log:12:%s", "etcd", "", yearless},
	{"<30>1 " + dated + " a k3s 812 - - %s", "k3s", "a", dated},
	{"<30>1 " + dated + ` a kubelet - - [b c="d"] %s`, "kubelet", "a", dated},
	{"<30>May  6 07:08:09 a k3s[1]: %s", "k3s", "a", yearless},
	{"EVENTS\t38\tetcd-a\t%s\t1746515289000", "etcd", "etcd-a", yearless},
	{"12-%s", "", "", yearless},
	{"192.0.2.1: %s", "", "192.0.2.1", yearless},
	{dated + " kube-scheduler-0f %s", "kube-scheduler", "kube-scheduler-0f", dated},
	{dated + ` {container="c", pod="p"} %s`, "c", "p", dated},
	{"1746515289000\t" + dated + "\t%s", "", "", dated},
	{`time="2025-05-06 07:08:09" level=info msg=%q component=etcd stream=stderr`, "etcd", "", dated},
	{`{"log":%q,"stream":"stderr","time":"` + dated + `"}`, "", "", dated},
	{`{"MESSAGE":%q,"__REALTIME_TIMESTAMP":"1746515289000000","SYSLOG_IDENTIFIER":"k3s"}`, "k3s", "", dated},
	{`{"category":"c","properties":{"log":%q,"pod":"p"},"time":"` + dated + `"}`, "c", "p", dated},
	{`{"textPayload": %q, "resource": {"labels": {"component_name": "scheduler"}}}`, "kube-scheduler", "", yearless},
	{`kube.a.log: [1746515289.000000000, {"log":%q,"kubernetes":{"pod_name":"p","host":"a"}}]`, "", "p", dated},
	{`[0] kube.a.log: [1746515289.000000000, {"log"=>"%s"}]`, "", "", dated},
	{`[12] a: [[1746515289.000000000, {}], {"_p"=>"F", "log"=>"%s", "n"=>1, "kubernetes"=>{"pod_name"=>"p", "container_name"=>"c"}}]`, "c", "p", dated},
	{`[0] a: [[1746515289.000000000, {}], {"log"=>"%s`, "", "", dated},
	{`{"log":%q,"log_processed":{"message":"x","error":"y"}}`, "", "", yearless},
	{`{"SYSLOG_IDENTIFIER":"k3s","host":"a","message":%q,"source_type":"journald","timestamp":"` + dated + `"}`, "k3s", "a", dated},
	{`{"host":"collector","message":%q,"timestamp":"` + dated + `"}`, "", "", dated},
	{"time=" + dated + " stream=stderr log=%q", "", "", dated},
	{"kubernetes.container_name=c kubernetes.pod_name=p message=%q stream=stderr timestamp=" + dated, "c", "p", dated},
}

func wrap(form, line string) string {
	quoted, _ := json.Marshal(line)
	return strings.NewReplacer("%s", line, "%q", string(quoted)).Replace(form)
}

func stamp(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return t.Format(time.RFC3339)
}

func TestEveryFormatInEveryEnvelope(t *testing.T) {
	for _, f := range formats {
		if got := stamp(Parse(f.line).At); got != f.at {
			t.Errorf("%s: time %q, want %q", f.line, got, f.at)
		}
		for _, e := range envelopes {
			in := wrap(e.form, f.line)
			l := Parse(in)
			if l.Text != f.line || l.Format != f.format || l.Level != f.level || l.Emitter != e.emitter ||
				l.Instance != e.instance || f.line == klogLine && stamp(l.At) != e.at {
				t.Errorf("Parse(%q) = %+v", in, l)
			}
		}
	}
}

func TestLinesWithoutHeader(t *testing.T) {
	for _, c := range []struct {
		line, text string // text is empty if nothing is removed
		format     Format
		level      Level
	}{
		{"[ 12.345678] Out of memory: Killed process 1", "Out of memory: Killed process 1", Kernel, NoLevel},
		{"[Tue May  6 07:08:09 2025] EXT4-fs error", "EXT4-fs error", Kernel, NoLevel},
		{dated + "\tERROR\tcontroller\tx", "ERROR\tcontroller\tx", Structured, Error},
		{dated + "   name: a", "  name: a", Text, NoLevel},
		{dated + " dial tcp: refused", "dial tcp: refused", Text, NoLevel},
		{`[0] a: [[1746515289.0, {}], {"stream"=>"stderr", "log"=>"panic: boom"}]`, "panic: boom", Text, Fatal},
		{`{"date":1746515289.0,"log_processed":` + zapLine + `,"kubernetes":{"pod_name":"p"}}`, zapLine, Zap, Warning},
		{"ts=" + dated + ` message="sync failed" error="timeout"`, "", Text, NoLevel},
		{"buckets: [1746515289.0, 1746515290.0]", "", Text, NoLevel},
		{klogLine[1:], "", Klog, NoLevel},
		{"run.go:72] x", "", Klog, NoLevel},
		{"panic: boom", "", Text, Fatal},
		{"\t[ERROR CRI]: runtime is down: output: " + klogLine, "", Text, Error},
		{"  creationTimestamp: " + dated, "", Text, NoLevel},
		{"current time " + dated + " is after " + dated, "", Text, NoLevel},
		{"Trace[12]: [0ms] END", "", Text, NoLevel},
		{"192.0.2.1:2379 is healthy", "", Text, NoLevel},
		{"  Warning  BackOff  2m  kubelet  x", "", Text, NoLevel},
		{`{"kind":"Event","apiVersion":"v1","message":"x","time":"` + dated + `"}`, "", Text, NoLevel},
	} {
		if c.text == "" {
			c.text = c.line
		}
		if l := Parse(c.line); l.Text != c.text || l.Format != c.format || l.Level != c.level {
			t.Errorf("Parse(%q) = %+v", c.line, l)
		}
	}
}

func TestMessage(t *testing.T) {
	if got, want := Parse(klogLine).Message(), `"command failed" err="bad "flag""`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if l := Parse(klogLine + strings.Repeat("x", 3*MaxLength) + ": the cause"); !strings.HasSuffix(l.Text, "the cause") {
		t.Error("a long line lost its end")
	}
}

func TestCommonLinesDoNotAllocate(t *testing.T) {
	for _, line := range []string{klogLine, zapLine, dated + " stderr F " + zapLine, "May  6 07:08:09 a k3s[1]: " + klogLine} {
		if n := testing.AllocsPerRun(10, func() { Parse(line) }); n > 0 {
			t.Errorf("%v allocations for %s", n, line)
		}
	}
}

func FuzzParse(f *testing.F) {
	fuzzseed.Add(f)
	for i, e := range envelopes {
		f.Add(wrap(e.form, formats[i%len(formats)].line))
	}
	f.Fuzz(func(t *testing.T, s string) {
		l := Parse(s)
		if !utf8.ValidString(l.Text) || len(l.Text) > MaxLength || strings.ContainsAny(l.Message(), "\x00\x1b") {
			t.Errorf("Parse(%q).Text = %q", s, l.Text)
		}
		if _, err := l.At.MarshalJSON(); err != nil {
			t.Errorf("Parse(%q).At: %v", s, err)
		}
	})
}

func TestSource(t *testing.T) {
	for prefix, want := range map[string]Origin{
		"cp-1: ":                     {Instance: "cp-1"},
		"fatal: [cp-2]: FAILED! => ": {Instance: "cp-2"},
		"     12\t":                  {},
		"192.0.2.1 | ":               {Instance: "192.0.2.1"},
		"prod " + dated + " etcd-a ": {At: ParseTime(dated), Emitter: "etcd", Instance: "etcd-a"},
	} {
		if got := Source(prefix); got != want {
			t.Errorf("Source(%q) = %+v, want %+v", prefix, got, want)
		}
	}
}
