package live

import (
	"encoding/json"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/internal/dev/frametest"
)

func TestEtcdIsIdentifiedByItsData(t *testing.T) {
	addr, flags := startEtcd(t, nil)
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{addr}})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	put := func(key, value string) int64 {
		resp, err := client.Put(t.Context(), key, value)
		if err != nil {
			t.Fatal(err)
		}
		return resp.Header.Revision
	}
	s := newSource(t, Config{Etcd: flags})
	expect := func(name string, want etcd.Match, query string, args ...any) {
		t.Helper()
		u := "etcd://" + addr + "/kv/identify?prefix=/registry&" + fmt.Sprintf(query, args...)
		if _, got, gap := fetch(t, s, collectors.Request{Verb: collectors.Call, URL: u}); got != strconv.Quote(string(want)) {
			t.Errorf("%s: got %s, %v, want %q", name, got, gap, want)
		}
	}
	put("/registry/events/default/e", "")
	expect("an etcd for Events", "", "uid=uid-a")

	ns := put("/registry/namespaces/kube-system", "k8s uid-a")
	a, b := put("/registry/leases/kube-system/a", ""), put("/registry/leases/kube-system/b.io", "")
	const query = "uid=%s&rev=%d&lease=%d.a&lease=%d.b.io"
	expect("its own", etcd.SameStore, query, "uid-a", ns, a, b)
	expect("a twin with equal revisions", etcd.OtherStore, query, "uid-b", ns, a, b)
	expect("a copy that is behind", etcd.DivergedStore, query, "uid-a", ns, a+100, b)
	put("/registry/leases/kube-system/a", "")
	last := put("/registry/leases/kube-system/b.io", "")
	expect("Leases renewed since", etcd.SameStore, query, "uid-a", ns, a, b)
	expect("a copy that is ahead", etcd.DivergedStore, query, "uid-a", ns, b, a)
	if _, err := client.Compact(t.Context(), last); err != nil {
		t.Fatal(err)
	}
	expect("a copy that is far ahead", etcd.DivergedStore, query, "uid-a", ns, a, b)
	expect("its own, fully compacted", etcd.SameStore, query, "uid-a", ns, last-1, last)

	put("/tenants/c/namespaces/kube-system", "uid-c")
	put("/tenants/d/configmaps/default/x", "")
	put("/tenants/d/namespaces/kube-system", "uid-d")
	expect("an unknown prefix in a shared etcd", etcd.SameStore, "uid=uid-d")

	ns = put("/registry/namespaces/kube-system", "k8s:enc:aescbc:v1:key:")
	expect("its own, encrypted", etcd.SameStore, query, "uid-a", ns, last-1, last)
	expect("another, encrypted", etcd.OtherStore, query, "uid-a", ns-1, last-1, last)
}

func TestEtcdIsIdentifiedByACompressedNamespace(t *testing.T) {
	value := frametest.Compressed(strings.Repeat("k8s uid-a ", 50))
	kv := storedValues{values: map[string]string{"/registry/namespaces/kube-system": value}}
	for uid, want := range map[string]etcd.Match{"uid-a": etcd.SameStore, "uid-b": etcd.OtherStore} {
		if got, err := (fingerprint{uid: uid, rev: 7}).compare(t.Context(), kv, "/registry"); got != want || strings.Contains(value, uid) {
			t.Errorf("%s: got %q, %v, want %q", uid, got, err, want)
		}
	}
}

func TestLocalEtcdIsTiedToTheKubeconfigByItsCA(t *testing.T) {
	own, other, root := newAuthority(t, "kubernetes"), newAuthority(t, "kubernetes"), t.TempDir()
	client := own.issue(t)
	write(t, filepath.Join(root, "var/lib/rancher/k3s/server/tls"), map[string][]byte{
		"server-ca.crt": own.pem, "etcd/server-ca.crt": other.pem, "etcd/client.crt": client.cert, "etcd/client.key": client.key,
	})
	server := "https://" + deadAddr(t)
	for name, tt := range map[string]struct {
		conf Kubeconfig
		want bool
	}{
		"this node's cluster":         {kubeconfigFor(server, own), true},
		"another cluster on loopback": {kubeconfigFor(server, other), false},
		"no kubeconfig":               {nil, true},
	} {
		s := newSource(t, Config{Kubeconfig: tt.conf, HostRoot: root})
		_, body, _ := fetch(t, s, collectors.Request{Verb: collectors.Get, URL: "config:/etcd"})
		var a etcd.Access
		if err := json.Unmarshal([]byte(body), &a); err != nil || a.Origin != etcd.FromNode || a.OwnNode != tt.want {
			t.Errorf("%s: got origin %q, own node %t, %v", name, a.Origin, a.OwnNode, err)
		}
	}
}

func TestEarlierEndpointsAreUsedOnlyWithoutPods(t *testing.T) {
	c := Config{Etcd: EtcdFlags{Fallback: []string{"https://10.0.0.11:2379"}}, HostRoot: t.TempDir(), Getenv: noEnv}
	if got := c.findEtcd(url.Values{}).endpoints; !slices.Equal(got, c.Etcd.Fallback) {
		t.Errorf("API server down: got %v", got)
	}
	if got := c.findEtcd(url.Values{"cert": {"/server.crt"}}).endpoints; got != nil {
		t.Errorf("with etcd pods: got %v", got)
	}
}
