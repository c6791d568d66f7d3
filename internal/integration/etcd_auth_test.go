package integration

import (
	"compress/gzip"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/ktriage/ktriage/internal/cli"
	"github.com/ktriage/ktriage/internal/live/etcdauth"
)

const etcdPassword = "plum:orchard"

// enableAuth adds root, a writer of every key, and a user without permissions.
func (p *patient) enableAuth() {
	must := func(_ any, err error) {
		p.t.Helper()
		if err != nil {
			p.t.Fatal(err)
		}
	}
	c, ctx := p.client, p.t.Context()
	for _, user := range []string{"root", "writer", "nobody"} {
		must(c.UserAdd(ctx, user, etcdPassword))
		must(c.RoleAdd(ctx, user))
		must(c.UserGrantRole(ctx, user, user))
	}
	must(c.RoleGrantPermission(ctx, "writer", "\x00", "\x00", clientv3.PermissionType(clientv3.PermReadWrite)))
	must(c.AuthEnable(ctx))
}

func asUser(user string, args ...string) []string {
	return append(slices.Clone(args), "--etcd-user", user+":"+etcdPassword)
}

func TestEtcdAuthentication(t *testing.T) {
	p := newEtcdCluster(t, 3, 24<<20).patient()
	p.fill()
	p.enableAuth()
	plan := filepath.Join(p.home, "plan.json")

	p.says(cli.ExitUnknown, "--etcd-user", checkMembers...)
	p.says(cli.ExitUnknown, "invalid user ID or password", asUser("stranger", checkMembers...)...)
	p.says(cli.ExitUsage, "needs a password", "etcd", "status", "--etcd-user", "root")
	p.says(cli.ExitRefused, "--etcd-user", fixNoSpace...)
	p.says(cli.ExitRefused, "needs etcd's root role", asUser("writer", fixNoSpace...)...)
	p.mustRun(0, asUser("root", "plan", "etcd-nospace", "-o", plan)...)
	p.says(cli.ExitRefused, "needs etcd's root role", asUser("writer", "apply", plan)...)
	if got := p.journal(); len(got) > 0 {
		t.Errorf("something was started: %q", got)
	}

	capture := filepath.Join(p.home, "capture.tar.gz")
	report, notes := p.mustRun(cli.ExitCritical, asUser("root", "doctor", "--only=etcd", "--window=1s", "--record", capture)...)
	steps, progress := p.mustRun(0, append(asUser("root", fixNoSpace...), "-v")...)
	if !strings.Contains(report, "--etcd-user root") || !strings.Contains(steps+progress, "--user root") {
		t.Errorf("the printed commands lack the user:\n%s%s%s", report, steps, progress)
	}
	written := filesBelow(t, p.home)
	written["the output"] = report + notes + steps + progress
	for name, text := range written {
		if strings.Contains(text, "orchard") {
			t.Errorf("the password is in %s", name)
		}
	}

	// A denied read is no evidence against the member.
	p.says(cli.ExitUnknown, `etcd user "nobody"`, asUser("nobody", "doctor", "--window=1s", "--only=etcd-hash-divergence", "-v")...)
	p.mustRun(0, asUser("root", "etcd", "top", "--window=1s")...)

	p.kill(p.members[1])
	p.kill(p.members[2])
	p.given = p.endpoints()[:1]
	p.says(cli.ExitRefused, "needs a voting member with quorum", asUser("root", "fix", "etcd-snapshot", "--yes")...)
}

// filesBelow returns the uncompressed contents of the files in a directory tree.
func filesBelow(t *testing.T, dir string) map[string]string {
	files := map[string]string{}
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(path)
		if z, notGzip := gzip.NewReader(strings.NewReader(string(b))); notGzip == nil {
			b, err = io.ReadAll(z)
		}
		files[path] = string(b)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// Setting a user's password invalidates its tokens.
func TestEtcdLoginIsRenewed(t *testing.T) {
	p := newEtcdCluster(t, 1, 0).patient()
	session := &etcdauth.Session{Login: etcdauth.Login{User: "root", Password: etcdPassword}}
	p.mustRun(0, asUser("root", checkMembers...)...) // a user does no harm while authentication is off
	p.enableAuth()
	c, err := clientv3.New(clientv3.Config{Endpoints: p.endpoints(), DialOptions: session.DialOptions(), MaxUnaryRetries: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for range 2 {
		if _, err := c.UserChangePassword(within(t), "root", etcdPassword); err != nil {
			t.Fatal(err)
		}
	}
}
