//go:build !noetcd

package fileedit

import (
	"context"
	"net/url"
	"os"
	"regexp"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"

	"github.com/ktriage/ktriage/internal/dev/testport"
	"github.com/ktriage/ktriage/internal/dev/tier"
)

func freeURL(t *testing.T) url.URL {
	address, err := testport.Addr()
	if err != nil {
		t.Fatal(err)
	}
	return url.URL{Scheme: "http", Host: address}
}

// startEtcd returns two URLs of a member that has the given keys and values, written in their order.
func startEtcd(t *testing.T, pairs ...string) (first, second string) {
	_, first, second = startEtcdIn(t, t.TempDir(), pairs...)
	return first, second
}

func startEtcdIn(t *testing.T, dir string, pairs ...string) (member *embed.Etcd, first, second string) {
	config := embed.NewConfig()
	config.Dir, config.LogLevel, config.UnsafeNoFsync = dir, "fatal", true
	config.ListenClientUrls, config.ListenPeerUrls = []url.URL{freeURL(t), freeURL(t)}, []url.URL{freeURL(t)}
	config.AdvertiseClientUrls, config.AdvertisePeerUrls = config.ListenClientUrls, config.ListenPeerUrls
	config.InitialCluster = config.InitialClusterFromName(config.Name)
	member, err := embed.StartEtcd(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(member.Close)
	<-member.Server.ReadyNotify()
	first, second = config.ListenClientUrls[0].String(), config.ListenClientUrls[1].String()
	client, err := clientv3.NewFromURL(first)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for i := 0; i < len(pairs); i += 2 {
		if _, err := client.Put(t.Context(), pairs[i], pairs[i+1]); err != nil {
			t.Fatal(err)
		}
	}
	return member, first, second
}

func (r *rig) storeIn(servers string, flags ...string) {
	r.hasRealEtcd = true
	manifest := regexp.MustCompile(`--etcd-servers=\S+`).ReplaceAllString(r.Manifest("kube-apiserver", flags...), "--etcd-servers="+servers)
	r.must(r.Write(manifests+"kube-apiserver.yaml", manifest))
}

func TestAnAPIServerKeepsItsObjects(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Etcd)
	const lease = "/registry/leases/kube-node-lease/cp-1"
	snapshot := []string{"/registry/deployments/shop/web", "spec", "/registry/minions/cp-1", "node", "/registry/pods/shop/web", "uid: web-uid", lease, "1"}
	current, alias := startEtcd(t, append(snapshot, lease, "2", "/typo/namespaces/kube-system", "new")...)
	restored, _ := startEtcd(t, snapshot...)
	other, _ := startEtcd(t, "/registry/minions/cp-1", "node", "/registry/pods/shop/web", "uid: other")
	closed := "http://" + freeURL(t).Host
	for _, c := range []struct{ name, servers, flag, change, refusal string }{
		{"another prefix", current, "--v=1", "--set-flag etcd-prefix=/kubernetes", "it lacks /kubernetes/leases/kube-node-lease/cp-1"},
		{"an empty prefix", current, "--v=1", "--append spec.containers[0].command=--etcd-prefix=", "it lacks /leases/"},
		{"the same prefix", current, "--v=1", "--set-flag etcd-prefix=registry/", ""},
		{"another address of the member", current, "--v=1", "--set-flag etcd-servers=" + alias, ""},
		{"a restored copy", current, "--v=1", "--set-flag etcd-servers=" + restored, lease + " differs"},
		{"a stranger in the list", current, "--v=1", "--set-flag etcd-servers=" + current + "," + other, other + " does not hold"},
		{"a server that does not answer", current, "--v=1", "--set-flag etcd-servers=" + closed, "could not be read"},
		{"the repair of a prefix", current, "--etcd-prefix=/typo", "--remove-flag etcd-prefix", ""},
		{"a second wrong prefix", current, "--etcd-prefix=/typo", "--set-flag etcd-prefix=/wrong", "it lacks /wrong/minions/cp-1"},
		{"the repair of a port", closed, "--crash", "--set-flag etcd-servers=" + current, ""},
		{"a repair with another cluster", closed, "--crash", "--set-flag etcd-servers=" + other, "/registry/pods/shop/web differs"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			r := newRig(t)
			r.storeIn(c.servers, c.flag)
			r.previews("manifest kube-apiserver "+c.change, c.refusal)
		})
	}
	t.Run("a repair does not start it on a wrong prefix", func(t *testing.T) {
		r := newRig(t)
		r.storeIn(current, "--etcd-prefix=/typo", "--crash")
		r.previews("manifest kube-apiserver --remove-flag crash", "it lacks /typo/minions/cp-1")
		r.previews("manifest kube-apiserver --remove-flag crash --remove-flag etcd-prefix", "")
	})
	t.Run("a repair is not rolled back to the wrong prefix", func(t *testing.T) {
		r := newRig(t)
		r.storeIn(current, "--etcd-prefix=/typo")
		r.fails(r.fix("manifest kube-apiserver --remove-flag etcd-prefix --set-flag authorization-mode=RBAC"), "NOT restored: with this change of --etcd-prefix")
		r.fails(r.undo(), "it lacks /typo/leases")
	})
}

func TestAnAPIServerIsNotStartedOnUnknownData(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Etcd)
	const repair = "manifest kube-apiserver --remove-flag crash"
	// The API server's address is closed, so only the node's own member or its file can answer.
	withMember := func(t *testing.T, flags ...string) (*rig, *embed.Etcd, string) {
		t.Parallel()
		r := newRig(t)
		r.must(os.RemoveAll(r.Root + "/var/lib/etcd"))
		member, server, _ := startEtcdIn(t, r.Root+"/var/lib/etcd", "/registry/minions/cp-1", "node")
		member.Server.Backend().ForceCommit()
		r.storeIn("http://"+freeURL(t).Host, append(flags, "--crash")...)
		return r, member, server
	}
	t.Run("the member answers", func(t *testing.T) {
		r, _, server := withMember(t)
		r.must(os.Remove(r.Root + "/var/lib/etcd/member/snap/db"))
		r.must(r.Write(manifests+"etcd.yaml", regexp.MustCompile(`--listen-client-urls=\S+`).ReplaceAllString(r.Manifest("etcd"), "--listen-client-urls="+server)))
		r.previews(repair, "")
	})
	t.Run("its locked file has the Node", func(t *testing.T) {
		r, _, _ := withMember(t)
		r.previews(repair, "")
	})
	t.Run("its file shows a wrong prefix", func(t *testing.T) {
		r, member, _ := withMember(t, "--etcd-prefix=/typo")
		member.Server.Stop()
		r.must(r.Write(manifests+"etcd.yaml", r.Manifest("etcd", "--crash")))
		r.previews(repair, "it lacks /typo/minions/cp-1")
	})
	t.Run("nothing answers", func(t *testing.T) {
		t.Parallel()
		r := newRig(t)
		r.must(os.Remove(r.Root + manifests + "etcd.yaml"))
		r.storeIn("http://"+freeURL(t).Host, "--crash")
		r.previews(repair, "whether etcd holds this cluster's objects is unknown")
	})
}

func TestWhatLastRanIsReadFromEtcd(t *testing.T) {
	t.Parallel()
	tier.Need(t, tier.Etcd)
	const pod = "/registry/pods/kube-system/a"
	server, _ := startEtcd(t, pod, "old", pod, "new", "/registry/secrets/b", "old", "/registry/secrets/a", "new")
	s := store{servers: []string{server}, prefix: "/registry"}
	if got, err := s.value(t.Context(), "secrets/"); string(got) != "new" {
		t.Errorf("got the Secret %q (%v), want new", got, err)
	}
	if got := string(s.lastValue(t.Context(), "pods/kube-system/a")); got != "new" {
		t.Errorf("got the pod %q, want new", got)
	}
	err := s.read(t.Context(), func(ctx context.Context, client *clientv3.Client) error {
		deleted, err := client.Delete(ctx, pod)
		if err == nil {
			_, err = client.Compact(ctx, deleted.Header.Revision-1, clientv3.WithCompactPhysical())
		}
		return err
	})
	if got := string(s.lastValue(t.Context(), "pods/kube-system/a")); err != nil || got != "new" {
		t.Errorf("got the deleted pod %q (%v), want new", got, err)
	}
}
