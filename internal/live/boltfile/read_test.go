//go:build !noetcd

package boltfile

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/ktriage/ktriage/collectors/keyspace"
	"github.com/ktriage/ktriage/internal/dev/tier"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
)

const password, hotKey = "correct-horse", "/registry/widgets.example.com/widgets/shop/hot"

// written runs etcd, and returns a snapshot and the database that it leaves behind.
func written(t *testing.T) (snapshot, db []byte) {
	tier.Need(t, tier.Etcd)
	c, local := embed.NewConfig(), []url.URL{{Scheme: "http", Host: "127.0.0.1:0"}}
	c.Name, c.Dir, c.LogLevel, c.UnsafeNoFsync = "cp-1", t.TempDir(), "fatal", true
	c.ListenClientUrls, c.AdvertiseClientUrls, c.ListenPeerUrls, c.AdvertisePeerUrls = local, local, local, local
	c.InitialCluster, c.EnableGRPCGateway = c.InitialClusterFromName(c.Name), false
	e := must(embed.StartEtcd(c))
	<-e.Server.ReadyNotify()
	client, ctx := v3client.New(e.Server), t.Context()
	raw := must((&corev1.Secret{Data: map[string][]byte{"p": []byte(password)}}).Marshal())
	secret := "k8s\x00" + string(must((&runtime.Unknown{TypeMeta: runtime.TypeMeta{Kind: "Secret"}, Raw: raw}).Marshal()))
	for i := range 100 {
		must(client.Put(ctx, fmt.Sprintf("/registry/secrets/ns%d/s%d", i%2, i), secret))
	}
	must(client.Put(ctx, hotKey, "garbage that is overwritten"))
	for range 20 {
		must(client.Put(ctx, hotKey, `{"a":"`+strings.Repeat("x", 4000)+`"}`))
	}
	must(client.Put(ctx, "/registry/secrets/ns0/cut", secret[:len(secret)-9]))
	must(client.Put(ctx, "/registry/secrets/ns0/encrypted", "k8s:enc:aescbc:v1:key1:\xff"))
	must(client.Put(ctx, "/calico/x", "not an object"))
	must(client.Delete(ctx, "/registry/secrets/ns1/s1"))
	must(e.Server.Alarm(ctx, &etcdserverpb.AlarmRequest{
		Action: etcdserverpb.AlarmRequest_ACTIVATE, MemberID: uint64(e.Server.MemberID()), Alarm: etcdserverpb.AlarmType_NOSPACE,
	}))
	snapshot = must(io.ReadAll(must(client.SnapshotWithVersion(ctx)).Snapshot))
	path := filepath.Join(c.Dir, "member", "snap", "db")
	if _, _, err := Read(ctx, must(os.Open(path)), keyspace.Options{}); !errors.Is(err, ErrLocked) {
		t.Errorf("while etcd runs: got %v, want %v", err, ErrLocked)
	}
	e.Close()
	return snapshot, must(os.ReadFile(path))
}

func TestRead(t *testing.T) {
	snapshot, db := written(t)
	path, page := filepath.Join(t.TempDir(), "db"), os.Getpagesize()
	read := func(t *testing.T, b []byte) (etcdfile.Summary, *keyspace.Usage) {
		t.Helper()
		must(0, os.WriteFile(path, b, 0o600))
		s, u, err := Read(t.Context(), must(os.Open(path)), keyspace.Options{Depth: 2})
		if err != nil || !bytes.Equal(must(os.ReadFile(path)), b) || strings.Contains(fmt.Sprint(s, *u), password) {
			t.Fatalf("failed, changed the file or kept a value: %+v, %v", s, err)
		}
		return s, u
	}
	t.Run("intact", func(t *testing.T) {
		for checksum, b := range map[bool][]byte{true: snapshot, false: db} {
			s, u := read(t, b)
			if s.Damage != "" || s.Checksum != checksum {
				t.Fatalf("got %+v", s)
			}
			hot, ns := s.HistoryByKey[0], u.Groups[2]
			got := fmt.Sprintln(s.Revision, s.Keys, s.Objects, s.Encrypted, s.UndecodableKeys, s.Alarms,
				s.History.Count, hot.Name, hot.Count, ns.Namespace, ns.Keys, u.Revised[0].Version)
			want := "126 103 102 1 [/registry/secrets/ns0/cut] [NOSPACE on member cp-1] 22 " + hotKey + " 20 ns1 49 21\n"
			if got != want {
				t.Errorf("got  %swant %s", got, want)
			}
		}
	})
	t.Run("interrupted", func(t *testing.T) {
		read(t, db)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if s, _, err := Read(ctx, must(os.Open(path)), keyspace.Options{}); !errors.Is(err, context.Canceled) || s.Damage != "" {
			t.Errorf("got %+v, %v", s, err)
		}
	})
	t.Run("damaged", func(t *testing.T) {
		cycle := slices.Clone(db)
		for p := range slices.Chunk(cycle, page) {
			if binary.NativeEndian.Uint16(p[8:]) == branchPage {
				copy(p[headerSize+8:], p[:8])
			}
		}
		for want, b := range map[string][]byte{
			"empty":                 nil,
			"no valid bbolt":        db[:100],
			"bbolt header":          slices.Concat(make([]byte, 2*page), db[2*page:]),
			"truncated to":          snapshot[:len(snapshot)/2],
			"truncated or appended": snapshot[:len(snapshot)-1],
			"invalid header":        slices.Concat(db[:2*page], make([]byte, len(db)-2*page)),
			"referenced twice":      cycle,
			"SHA-256":               bytes.Replace(snapshot, []byte("xxxx"), []byte("xxxy"), 1),
		} {
			if s, _ := read(t, b); !strings.Contains(s.Damage, want) {
				t.Errorf("got %q, want %q", s.Damage, want)
			}
		}
	})
	t.Run("any flipped bit of a snapshot is found", func(t *testing.T) {
		r := rand.New(rand.NewPCG(1, 2))
		for range 300 {
			b := slices.Clone(snapshot)
			at := r.IntN(len(b)/page)*page + r.IntN(80) // where the structure is
			b[at] ^= 1 << r.IntN(8)
			if s, _ := read(t, b); s.Damage == "" {
				t.Errorf("byte %d: no damage found", at)
			}
		}
	})
}
