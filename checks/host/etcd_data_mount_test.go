package host

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
)

func unmountedManifest(dir, volume string) host.Manifest {
	return host.Manifest{
		Pod:    "etcd",
		Args:   []string{"etcd", "--data-dir=" + dir, "--cert-file=/etc/kubernetes/pki/etcd/server.crt"},
		Mounts: []host.Mount{{Inside: "/var/lib/etcd", Host: volume}, {Inside: "/etc/kubernetes/pki/etcd", Host: "/etc/kubernetes/pki/etcd"}},
	}
}

func TestEachDataDirectoryHasACommand(t *testing.T) {
	remedies := remountData(unmountedManifest("/restored", "/earlier"), "/restored", true)
	for i, data := range map[int]string{0: "/earlier", 1: "/restored"} {
		want := "fix manifest etcd --use-data " + data + " --allow-single-member"
		if got := strings.Join(remedies[i].Action.Args(), " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestNoCommandMovesAMemberWithPeersToOtherData(t *testing.T) {
	for name, got := range map[string]string{
		"a temporary volume":     remountData(unmountedManifest("/new", "/tmp/old"), "/new", true)[0].Command,
		"a volume for snapshots": remountData(host.Manifest{Mounts: []host.Mount{{Inside: "/backup", Host: "/backup"}}}, "/new", true)[0].Command,
		"a member with peers":    remountData(unmountedManifest("/new", "/old"), "/new", false)[0].Command,
		"no volume at all":       remountData(host.Manifest{Args: []string{"--data-dir=/new"}}, "/new", true)[0].Command,
	} {
		if got != "vi {manifest}" {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestATemporaryDirectoryMustBeMovedFirst(t *testing.T) {
	remedies := remountData(unmountedManifest("/tmp/restored", "/earlier"), "/tmp/restored", true)
	if last := remedies[len(remedies)-1]; last.Action != nil || !strings.HasPrefix(last.Title, "move /tmp/restored") {
		t.Errorf("got %+v", last)
	}
}

func TestOnlyAChoiceOfDataDirectoriesIsAQuestion(t *testing.T) {
	for dir, want := range map[string]string{"/earlier": "", "/restored": "/earlier has the data that the cluster is to use"} {
		if got := remountData(unmountedManifest(dir, "/earlier"), dir, true)[0].If; got != want {
			t.Errorf("--data-dir=%s: got %q, want %q", dir, got, want)
		}
	}
}
