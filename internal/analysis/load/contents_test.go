package load

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/keyspace"
)

type storedKey struct {
	Key     []byte `json:"key"`
	Bytes   int64  `json:"bytes"`
	Version int64  `json:"version"`
	Mod     int64  `json:"mod_revision"`
}

// A store is an etcd behind an API server that forbids everything.
type store struct {
	keys []storedKey
	read int64
}

func (s *store) add(format string, n int, size, version int64) {
	for i := range n {
		s.keys = append(s.keys, storedKey{fmt.Appendf(nil, "/registry/"+format, i), size, version, 9000})
	}
	slices.SortFunc(s.keys, func(a, b storedKey) int { return slices.Compare(a.Key, b.Key) })
}

func (s *store) Fetch(_ context.Context, r collectors.Request) (*collectors.Reply, error) {
	u, _ := url.Parse(r.URL)
	if u.Scheme != "etcd" {
		return nil, collectors.Gapf(collectors.Forbidden, "%s", r.URL)
	}
	q := u.Query()
	in := slices.DeleteFunc(slices.Clone(s.keys), func(k storedKey) bool {
		return string(k.Key) < q.Get("key") || q.Get("end") != "\x00" && string(k.Key) >= q.Get("end")
	})
	limit, _ := strconv.Atoi(q.Get("limit"))
	page := in[:min(len(in), limit)]
	for _, k := range page {
		s.read += k.Bytes
	}
	body, err := json.Marshal(map[string]any{"header": map[string]int{"revision": 9000}, "kvs": page, "more": len(in) > limit, "count": len(in)})
	return &collectors.Reply{Body: io.NopCloser(strings.NewReader(string(body)))}, err
}

func TestWeighFindsLargeObjectsBehindSmallOnesFromASample(t *testing.T) {
	var s store
	s.add("configmaps/shop/state%d", 1, 500<<10, 300)
	s.add("pods/shop/web-%d", 3000, 8<<10, 1)
	s.add("secrets/apps/token-%d", 1000, 1<<10, 1)
	s.add("secrets/shop/sh.helm.release.v1.web-2.v%d", 4000, 400<<10, 1)
	c := Weigh(t.Context(), &collectors.Snapshot{}, &s, keyspace.Options{
		Addr: "etcd://member", Wait: func(context.Context, time.Duration) error { return nil },
	})
	if r := c.Resources[0]; r.Resource != "secrets" || r.Count != 5000 || r.Bytes>>20 != 1563 || !r.Estimated || !c.Complete {
		t.Errorf("got %+v, complete: %t", r, c.Complete)
	}
	if f := c.Families[0]; f.HelmRelease() != "web-2" || f.Namespace != "shop" || f.Count != 4000 {
		t.Errorf("got the family %+v", f)
	}
	if len(c.Rewritten) != 1 || c.Rewritten[0].Name != "state0" || c.Rewritten[0].Count != 300 {
		t.Errorf("got the rewritten objects %+v", c.Rewritten)
	}
	if s.read > 100<<20 {
		t.Errorf("read %d MiB of 1587", s.read>>20)
	}
}

func TestWeighLearnsNothingWithoutAccess(t *testing.T) {
	if c := Weigh(t.Context(), &collectors.Snapshot{}, &store{}, keyspace.Options{}); c.Complete || len(c.Resources) > 0 {
		t.Errorf("got %+v", c)
	}
}
