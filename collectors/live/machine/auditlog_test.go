package machine

import (
	"bytes"
	"compress/gzip"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/parse/audit"
)

func auditEvents(n int, age time.Duration) string {
	var b strings.Builder
	for range n {
		fmt.Fprintf(&b, `{"kind":"Event","apiVersion":"audit.k8s.io/v1","auditID":%q,`+
			`"stage":"ResponseComplete","verb":"get","requestObject":{"a":%q},"stageTimestamp":%q}`+"\n",
			rand.Text(), strings.Repeat("s3cret", 20), time.Now().Add(-age).UTC().Format(time.RFC3339))
	}
	return b.String()
}

func gzipped(s string) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	z.Write([]byte(s))
	z.Close()
	return b.String()
}

func auditedNode(t *testing.T, flag string, files map[string]string) *Source {
	root := t.TempDir()
	files["etc/kubernetes/manifests/kube-apiserver.yaml"] = `{apiVersion: v1, kind: Pod, metadata: {name: a}, spec: {
  volumes: [{name: log, hostPath: {path: /srv}}], containers: [{name: a, image: a,
  command: [kube-apiserver, "--audit-log-path=` + flag + `"], volumeMounts: [{name: log, mountPath: /audit}]}]}}`
	for name, text := range files {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return newSource(Config{Root: root}, nil)
}

func TestAuditLogIsFoundByFlag(t *testing.T) {
	type files = map[string]string
	const pod, at = "var/log/pods/kube-system_kube-apiserver-a_1/kube-apiserver/", "2026-01-02T03:04:05.6Z "
	one := auditEvents(1, 0)
	split := func(event string) string {
		return at + "stdout P " + event[:140] + "\n" + at + "stderr F a message\n" +
			at + "stdout P " + event[140:180] + "\n" + at + "stdout F " + event[180:]
	}
	for _, c := range []struct {
		name, flag string
		files      files
		requests   int64
		unread     string
	}{
		{"mounted and rotated", "/audit/audit.log", files{
			"srv/audit.log": auditEvents(100, time.Hour) + one + one[:150],
			"srv/audit-2026-01-02T03-04-05.000.log.gz": gzipped(auditEvents(2, 0)),
			"srv/audit.log.1":                          auditEvents(4, 0),
			"srv/audit.log.1.gz":                       gzipped(auditEvents(4, 0)),
			"srv/audit-oauth.log":                      auditEvents(8, 0),
		}, 7, ""},
		{"stdout", "-", files{pod + "0.log": split(one), pod + "0.log.20260102-030405": split(auditEvents(1, 0))}, 2, ""},
		{"inside the container", "/tmp/a", files{
			"proc/7/cmdline": "kube-apiserver\x00--audit-log-path=/tmp/a", "proc/7/root/tmp/a": one,
			"proc/7/stat": "7 (kube-apiserver) S" + strings.Repeat(" 0", 20),
		}, 1, ""},
		{"a long event", "/audit/a", files{"srv/a": strings.ReplaceAll(one, "s3cret", strings.Repeat("x", 9999))}, 1, ""},
		{"missing", "/audit/a", files{}, 0, "no such file"},
		{"legacy format", "/audit/a", files{"srv/a": at + `AUDIT: id="1"`}, 0, "no JSON audit event"},
		{"damaged backup", "/audit/a", files{"srv/a": one, "srv/a.1.gz": "x"}, 1, "a.1.gz"},
	} {
		s := auditedNode(t, c.flag, c.files)
		got := s.auditLog(t.Context()).Audit
		if got == nil || got.Requests != c.requests || !strings.Contains(got.Unread, c.unread) {
			t.Errorf("%s: got %+v, want %d requests and %q", c.name, got, c.requests, c.unread)
		}
		if c.flag != "-" {
			continue
		}
		kept, _ := json.Marshal([]any{got, s.tails(), s.signatures()})
		if bytes.Contains(kept, []byte("s3cret")) || !bytes.Contains(kept, []byte(`["a message"]`)) {
			t.Errorf("want the API server's own line only, got %s", kept)
		}
	}
	if got := auditedNode(t, "", files{}).auditLog(t.Context()).Audit; got != nil {
		t.Errorf("without the flag: got %+v", got)
	}
}

func TestOnlyTheTailOfAnAuditLogIsRead(t *testing.T) {
	ten := auditEvents(10, 0)
	s := auditedNode(t, "", map[string]string{"a": ten, "a.gz": gzipped(ten)})
	for _, name := range []string{"/a", "/a.gz"} {
		var tally audit.Tally
		if _, err := tallyTail(&tally, s.at(name), int64(len(ten)/4)); err != nil || tally.Summary().Requests != 2 {
			t.Errorf("%s: got %+v, %v; want 2 requests", name, tally.Summary(), err)
		}
	}
}
