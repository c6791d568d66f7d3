package segment

import (
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func withoutTimePrefix(t *testing.T, text string) string {
	t.Helper()
	prefix, ok := FindTimePrefix([]byte(text))
	if !ok {
		return text
	}
	b, err := io.ReadAll(iotest.HalfReader(prefix.Remove(strings.NewReader(text))))
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func TestATimePrefixIsRemoved(t *testing.T) {
	prefixes := []string{
		"17:45:01 ", "17:45:01  ", "00:00:01.000123 ", "[2027-01-09T17:45:01.123Z] ", "[2027-01-09 17:45:01] ",
		"2027-01-09T17:45:01.1234567Z ", "deploy\tRun kubectl\t2027-01-09T17:45:01.1234567Z ", "2027-01-09T17:45:01.123456Z 01O ",
		"[17:45:01] ", "[17:45:01]W:\t [Step 1/2] ", "[17:45:01] :\t [Step 1/2] ", "[17:45:01][Step 1/2] ",
		"Jan 09 17:45:01 ", "2027-01-09 17:45:01 ",
	}
	for name, text := range map[string]string{
		"YAML":        "apiVersion: v1\nkind: Node\nmetadata:\n  name: a\n\n",
		"JSON":        "{\r\n  \"kind\": \"Node\"\r\n}",
		"a table":     "NAME   STATUS   ROLES   AGE   VERSION\na      Ready    <none>  9d    v1.34.3\n",
		"a long line": "# TYPE up gauge\nup{a=\"" + strings.Repeat("17:45:01 ", 20_000) + "\"} 1\n",
		"klog":        klog + "panic\n\tmain.go:1\n",
		"etcd's log":  `{"level":"warn","ts":"2026-01-02T03:04:05.000Z","caller":"a.go:1","msg":"slow"}` + "\n",
		"a journal":   "Jan 02 03:04:05 cp-1 systemd[1]: Started kubelet.\n",
		"a command":   "+ kubectl get nodes\nUnable to connect to the server: EOF\n",
	} {
		for _, prefix := range prefixes {
			var job strings.Builder
			for line := range strings.Lines(text) {
				job.WriteString(prefix + line)
			}
			if got := withoutTimePrefix(t, job.String()); got != text {
				t.Errorf("%s after %q: got %.200q", name, prefix, got)
			}
		}
	}
}

func TestAJobsOtherLines(t *testing.T) {
	for _, test := range []struct{ name, job, want string }{
		{"Jenkins' own lines", "[Pipeline] sh\n17:45:01  a:\n17:45:01    b\n17:45:01\n[Pipeline] }\n", "[Pipeline] sh\na:\n  b\n\n[Pipeline] }\n"},
		{"a byte order mark", "\ufeff2027-01-09T17:45:01.1234567Z a\n", "a\n"},
		{"a line that GitLab has split", "2027-01-09T17:45:01.123456Z 01O a\n2027-01-09T17:45:01.123457Z 01O+ b\n", "a b\n"},
	} {
		if got := withoutTimePrefix(t, test.job); got != test.want {
			t.Errorf("%s: got %q, want %q", test.name, got, test.want)
		}
	}
}

func TestALogKeepsItsOwnTime(t *testing.T) {
	for _, line := range []string{
		"[2027-01-09T17:45:01.123Z] ERROR connection refused",
		"2027-01-09 17:45:01 Error: context deadline exceeded",
		"2027-01-09 17:45:01.000000 W | wal: sync duration of 2s",
		"2027-01-09T17:45:01.123456789Z Error: unknown flag: --a",
		"2027-01-09T17:45:01.123456789Z stderr F " + klog,
		"Jan 09 17:45:01 cp-1 systemd[1]: Started kubelet.",
		"Jan 09 17:45:01 cp-1 setup.sh[1]: # kubectl get nodes",
		"Jan 09 17:45:01 cp-1 kubelet[1]: " + klog + "relayed late",
		"2027-01-02 04:04:05 " + klog + "only the prefix has the year",
	} {
		log := strings.Repeat(line+"\n", 3)
		if got := withoutTimePrefix(t, log); got != log {
			t.Errorf("got %q, want %q", got, log)
		}
	}
}
