package restore

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
)

func TestHostPath(t *testing.T) {
	const mount, volume = "    - mountPath: /var/lib/etcd\n      name: etcd-data\n", "  - hostPath:\n      path: /data\n      type: DirectoryOrCreate\n    name: etcd-data\n"
	const flag = "    - --data-dir=/var/lib/etcd\n"
	for name, tt := range map[string]struct {
		edits []string
		want  string
	}{
		"kubeadm":             {nil, "/data"},
		"name first":          {[]string{mount, "    - name: etcd-data\n      mountPath: /var/lib/etcd/\n", volume, "  - name: etcd-data\n    hostPath:\n      path: /data/\n"}, "/data"},
		"quotes and comments": {[]string{"path: /data", "# path: /old\n      path: \"/my data\" # was /old", flag, "    - '--data-dir=/var/lib/etcd'\n"}, "/my data"},
		"CRLF":                {[]string{"\n", "\r\n"}, "/data"},
		"below the mount":     {[]string{flag, "    - --data-dir=/var/lib/etcd/restored\n"}, "/data/restored"},
		"the last flag wins":  {[]string{flag, flag + "    - --data-dir\n    - /logs/new\n"}, "/mnt/new"},
		"an unused volume":    {[]string{"    name: etcd-data\n  - hostPath", "    name: unused\n  - hostPath:\n      path: /new\n    name: etcd-data\n  - hostPath"}, "/new"},
		"a similar prefix":    {[]string{flag, "    - --data-dir=/var/lib/etcd-new\n"}, ""},
		"no hostPath":         {[]string{volume, "  - emptyDir: {}\n    name: etcd-data\n"}, ""},
		"subPath":             {[]string{mount, mount + "      subPath: etcd\n"}, ""},
		"nested mounts":       {[]string{"mountPath: /logs", "mountPath: /var/lib"}, ""},
		"member is mounted":   {[]string{"mountPath: /logs", "mountPath: /var/lib/etcd/member"}, ""},
		"flow style":          {[]string{volume, "  - {name: etcd-data, hostPath: {path: /data}}\n"}, ""},
	} {
		n := newNode(t)
		manifest := strings.NewReplacer(tt.edits...).Replace(fmt.Sprintf(kubeadmManifest, "/data", "/mnt"))
		n.writeManifest(manifest)
		if got := n.bash(true, hostPathFunction+"\nmanifest="+staticetcd.Manifest+"; hostpath --data-dir"); strings.TrimSpace(got) != tt.want {
			t.Errorf("%s: got %q, want %q from\n%s", name, got, tt.want, manifest)
		}
	}
}

// printedElsewhere returns a node whose data is not where the printing node has its own.
func printedElsewhere(t *testing.T) *node {
	n := newNode(t)
	n.e.Node.DataDir, n.e.Node.WALDir = n.dir+"/elsewhere", n.dir+"/elsewhere-wal"
	return n
}

func TestStepsWorkInEachNodesOwnDirectory(t *testing.T) {
	n := printedElsewhere(t)
	n.paste(n.print(), 1, 2, 3, 5)
	n.wantRestored()

	for step, members := range map[int][]string{1: nil, 2: {"b"}} {
		n := printedElsewhere(t)
		n.bash(true, `printf 130 >my*/member/snap/db`)
		if got := n.paste(n.print(members...), -step); !strings.Contains(got, "my data/member/snap/db has writes") {
			t.Errorf("step %d: got %s", step, got)
		}
	}
}

func TestUnreadableManifestStopsTheSteps(t *testing.T) {
	n := newNode(t)
	n.bash(true, "sed -i 's/- mountPath: .var.lib.etcd/- mountPath: *anchor/' "+staticetcd.Manifest)
	r := n.print()
	if got := n.paste(r, -1); !strings.Contains(got, "export "+dataVariable) {
		t.Errorf("got %s", got)
	}
	t.Setenv(dataVariable, n.e.Node.DataDir)
	n.paste(r, 1, 2, 3, 5)
	n.wantRestored()
}

// TestRestoreStagedInAnotherDirectory continues from step 2 of 8e99a37a, which used the printing node's directory.
func TestRestoreStagedInAnotherDirectory(t *testing.T) {
	n := newNode(t)
	n.paste(n.print(), 1, 2)
	n.bash(true, "mkdir elsewhere; mv my*/ktriage-restore-* elsewhere/")
	r := n.print()
	n.paste(r, -3, -2, 1, 2, 3, 5)
	n.wantRestored()
}
