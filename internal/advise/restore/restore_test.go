package restore

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/model/unfinished"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func newCA() []byte {
	public, key, _ := ed25519.GenerateKey(nil)
	der, _ := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, public, key)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
}

func peers(names ...string) (out []staticetcd.Peer) {
	for _, name := range names {
		out = append(out, staticetcd.Peer{Name: name, URLs: []string{"https://" + name + ":2380"}})
	}
	return out
}

func records(names ...string) (out []etcdfile.Member) {
	for _, p := range peers(names...) {
		out = append(out, etcdfile.Member{ID: p.Name, Name: p.Name, PeerURLs: p.URLs})
	}
	return out
}

// evidence is node a of the cluster a, b, of which only a snapshot is left.
func evidence() Evidence {
	e := Evidence{Path: "/backup/etcd.db", ClusterCA: newCA()}
	e.Node.Peer, e.Node.DataDir, e.Node.Flags = peers("a")[0], "/var/lib/etcd", map[string]string{"data-dir": "/var/lib/etcd"}
	e.Snapshot.CA, e.Snapshot.Summary = e.ClusterCA, etcdfile.Summary{Keys: 1, Revision: 100, Checksum: true}
	e.OnNode, e.HasAPIServer, e.Snapshot.Members = true, true, records("a", "b")
	return e
}

func TestRunbook(t *testing.T) {
	const cluster = "--initial-cluster a=https://a:2380"
	later := func(e *Evidence, _ *Options) {
		e.Snapshot.UID = "uid"
		e.Views = []recovery.View{{ID: "a", Client: "a:2379", Compared: true, Match: etcd.SameStore, Revision: 3_000_000_100, Members: records("a", "c")}}
	}
	nameless := func(e *Evidence, _ *Options) { e.Snapshot.Members[1].Name, e.Snapshot.Members[1].Learner = "", true }
	unfinishedWith := func(members string) func(*Evidence, *Options) {
		return func(e *Evidence, _ *Options) {
			e.SHA256, e.Node.Unfinished.Kind = "sum", unfinished.Restore
			e.Node.Unfinished.Record = unfinished.Record{Done: unfinished.Switched, Stamp: "20260102T030405.000Z", SHA256: "sum", Members: members, Bump: 77}
		}
	}
	for name, tt := range map[string]struct {
		change func(*Evidence, *Options)
		want   string
	}{
		"nothing left":       {func(*Evidence, *Options) {}, cluster + ",b=https://b:2380 "},
		"members changed":    {later, cluster + ",c=https://c:2380 "},
		"restored before":    {later, "--bump-revision 4000000000 --mark-compacted"},
		"rebuilt cluster":    {func(e *Evidence, _ *Options) { e.ClusterCA = newCA() }, "error: the snapshot is of another cluster"},
		"shared CA":          {func(e *Evidence, _ *Options) { e.Node.Peer = peers("x")[0] }, "error: nothing shows"},
		"accepted anyway":    {func(e *Evidence, o *Options) { e.ClusterCA, o.SkipIdentity = nil, true }, "Identity: NOT VERIFIED"},
		"copied database":    {func(e *Evidence, _ *Options) { e.Snapshot.Checksum = false }, "--skip-hash-check"},
		"alarm":              {func(e *Evidence, _ *Options) { e.Snapshot.Alarms = []etcdfile.Alarm{{}} }, `" ctl alarm disarm`},
		"node gone":          {func(_ *Evidence, o *Options) { o.Members = []string{"a"} }, `"b" (https://b:2380) is not restored`},
		"new node":           {func(_ *Evidence, o *Options) { o.Members = []string{"d=https://d:1", "a"} }, cluster + ",d=https://d:1 "},
		"mistyped member":    {func(_ *Evidence, o *Options) { o.Members = []string{"z"} }, `error: --members: "z"`},
		"repeated member":    {func(_ *Evidence, o *Options) { o.Members = []string{"a", "a"} }, "error: --members repeats"},
		"name with a space":  {func(e *Evidence, _ *Options) { e.Snapshot.Members[1].Name = "b c" }, "host-like name"},
		"in the member data": {func(e *Evidence, _ *Options) { e.Path = e.Node.Database() }, "copy it elsewhere"},
		"restarted empty": {
			func(e *Evidence, _ *Options) {
				e.Snapshot.UID = "uid"
				e.Views = []recovery.View{{ID: "a", Client: "a:2379", Compared: true, Match: etcd.OtherStore, Revision: 500, Members: records("a")}}
			},
			cluster + ",b=https://b:2380 ",
		},
		"nameless record": {nameless, "--members a,b=https://b:2380"},
		"named by the manifest": {
			func(e *Evidence, o *Options) { nameless(e, o); e.Node.Flags["initial-cluster"] = "b=https://b:2380" },
			cluster + ",b=https://b:2380 ",
		},
		"nameless and left out": {func(e *Evidence, o *Options) { nameless(e, o); o.Members = []string{"a"} }, "## 7. Rejoin"},
		"newer local data": {
			func(e *Evidence, _ *Options) {
				e.Files.Store.Summary = etcdfile.Summary{Name: e.Node.Database(), Keys: 1, Revision: 150, Members: e.Snapshot.Members}
			},
			"WARNING: /var/lib/etcd/member/snap/db is 50 revisions ahead of the snapshot",
		},
		"printed again": {unfinishedWith("a=https://a:2380"), cluster + " \\\n    --initial-cluster-token restore-20260102T030405.000Z --bump-revision 77 "},
		"printed for other members": {
			func(e *Evidence, o *Options) {
				unfinishedWith("a=https://a:2380")(e, o)
				o.Members = []string{"a", "b"}
			},
			"start at step 1 on every node",
		},
	} {
		e, o := evidence(), Options{}
		tt.change(&e, &o)
		r, err := New(e, o)
		got := fmt.Sprint("error: ", err, usererr.HintOf(err))
		if err == nil {
			got = r.Markdown()
		}
		if !strings.Contains(got, tt.want) {
			t.Errorf("%s: want %q in\n%s", name, tt.want, got)
		}
	}
}

// TestSecondRestoreRaisesTheRevision restores one backup twice, and has no database left each time.
func TestSecondRestoreRaisesTheRevision(t *testing.T) {
	first := evidence()
	first.At = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	const writesPerSecond = 2000
	held := first.Snapshot.Revision + first.bump() + 3600*writesPerSecond

	second := first
	second.At = first.At.Add(time.Hour)
	if got := second.Snapshot.Revision + second.bump(); got <= held {
		t.Errorf("an hour later: got revision %d, but clients hold %d", got, held)
	}
	second.At, second.Node.Unfinished.Record = time.Unix(60, 0), unfinished.Record{Done: unfinished.Started, Bump: first.bump()}
	if got := second.Snapshot.Revision + second.bump(); got <= held {
		t.Errorf("with a clock that was reset: got revision %d, but clients hold %d", got, held)
	}
}
