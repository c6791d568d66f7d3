package logs

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestWhatIsKeptIsBounded(t *testing.T) {
	r := NewReader("a.log")
	const n = 2000
	for i := range n {
		name := strings.Map(func(c rune) rune { return c - '0' + 'a' }, fmt.Sprint(i))
		header := time.Unix(int64(i)*3600, 0).UTC().Format("E0102 15:04:05.000000") + " 1 a.go:1] "
		r.Add([]byte(header + `failed calling webhook "` + name + `": EOF`))
		r.Add([]byte(header + "rare " + name))
		r.Add(fmt.Appendf(nil, "%scommon trouble with pod-%d", header, i))
	}
	l, lines := r.Log(), 0
	for _, h := range l.Hits {
		if lines += h.Count; len(h.Episodes) > maxEpisodes {
			t.Errorf("%d episodes", len(h.Episodes))
		}
	}
	if lines != n || len(l.Hits) > maxVariants+1 || len(r.repeated) > maxTemplates {
		t.Errorf("%d lines in %d hits, %d templates", lines, len(l.Hits), len(r.repeated))
	}
	if g := l.Repeated[0]; g.Count != n || g.Line != 3 {
		t.Errorf("the most frequent template is %+v", g)
	}
}

func TestTimesWithAndWithoutAYear(t *testing.T) {
	r := NewReader("k3s.log")
	r.Add([]byte("I1231 23:59:00.000000 1 a.go:1] a"))
	r.Add([]byte(`time="2020-01-01T00:00:00Z" level=info msg=b`))
	r.Add([]byte("I0101 00:01:00.000000 1 a.go:1] c"))
	if l := r.Log(); l.First.Year() != 2019 || l.Last.Sub(l.First) != 2*time.Minute {
		t.Errorf("the log runs from %s to %s", l.First, l.Last)
	}
}

func TestAReplyAtItsByteLimitIsTruncated(t *testing.T) {
	const request = "kube:/api/v1/namespaces/a/pods/b/log?limitBytes=100"
	if reachedLimit(request, 99) || !reachedLimit(request, 100) {
		t.Error("only a reply of limitBytes is truncated")
	}
}

func TestSyslogInLocalTime(t *testing.T) {
	r := NewReader("journal")
	r.Add([]byte("Mar  4 15:30:00 a systemd[1]: Starting k3s"))
	r.Add([]byte(`Mar  4 15:30:01 a k3s[7]: time="2025-03-04T15:30:01+05:30" level=info msg=b`))
	r.Add([]byte("Mar  4 15:30:02 a k3s[7]: I0304 15:30:02.000000 7 a.go:1] c"))
	first := time.Date(2025, 3, 4, 10, 0, 0, 0, time.UTC)
	if l := r.Log(); !l.First.Equal(first) || l.Last.Sub(first) != 2*time.Second {
		t.Errorf("the log runs from %s to %s", l.First, l.Last)
	}
}

func TestANetworkPluginIsNoApplication(t *testing.T) {
	for namespace, want := range map[string]bool{"calico-system": true, "kube-system": true, "openshift-console": true, "shop": false} {
		if got := (Container{Namespace: namespace}).System(); got != want {
			t.Errorf("%s: got %t, want %t", namespace, got, want)
		}
	}
}
