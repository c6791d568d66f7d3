package host

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/collectors/host"
)

// edits lists the failing findings' summaries and actions. An action that needs a decision begins with "decide".
func edits(t *testing.T, c *checks.Check, n host.Node, files host.Files) (summaries string, actions []string) {
	t.Helper()
	n.Name, n.Inits = "cp-1", true
	node, _ := json.Marshal(n)
	named, _ := json.Marshal(files)
	for _, f := range checktest.Findings(t, fmt.Sprintf("base: node\n-- get host:/node --\n%s\n-- get host:/files --\n%s\n", node, named), c) {
		if f.Status.Bad() {
			summaries += f.Summary
		}
		for _, r := range f.Remedies {
			args := r.Action.Args()
			if r.If != "" || r.Unless != "" || r.Cost.NeedsDecision() {
				args[0] = "decide"
			}
			actions = append(actions, strings.Join(args, " "))
		}
	}
	return summaries, actions
}

func TestTheRunningManifestIsKept(t *testing.T) {
	file := func(name string, variant int, dir, hostPath string) host.Manifest {
		return host.Manifest{
			Path: "/etc/kubernetes/manifests/" + name, Role: host.Etcd, Pod: "etcd", Variant: variant,
			Args: []string{"etcd", "--data-dir=" + dir}, Mounts: []host.Mount{{Inside: "/data", Host: hostPath}},
		}
	}
	// Removing a copy restarts the member, so it is a decision while that runs.
	const fix, decide = "fix manifest etcd --remove-copy ", "decide manifest etcd --remove-copy "
	const discard = decide + "etcd.old --discard-running"
	old, real := file("etcd.old", 1, "/data/old", "/a"), file("etcd.yaml", 2, "/data", "/a")
	for name, c := range map[string]struct {
		files      []host.Manifest
		runs, says string
		want       []string
	}{
		"the copy has the shorter name": {[]host.Manifest{old, real}, "/data", "running etcd.yaml; the files differ in --data-dir", []string{decide + "etcd.old"}},
		"the copy runs":                 {[]host.Manifest{old, real}, "/data/old", "running etcd.old", []string{decide + "etcd.yaml"}},
		"nothing runs":                  {[]host.Manifest{old, real}, "", "only one of the files", []string{discard}},
		"equal files":                   {[]host.Manifest{file("e.yaml", 2, "/data", "/a"), real}, "", "the same", []string{fix + "e.yaml"}},
		"only the hostPath differs":     {[]host.Manifest{file("etcd.old", 1, "/data", "/b"), real}, "/data", "differ in the volumes", []string{discard}},
		"another field differs":         {[]host.Manifest{file("etcd.old", 1, "/data", "/a"), real}, "/data", "pod spec", []string{discard}},
		"an equal and a stale copy":     {[]host.Manifest{file("etcd.bak", 2, "/data", "/a"), old, real}, "/data", "running etcd.yaml", []string{decide + "etcd.bak --remove-copy etcd.old"}},
		"an older capture":              {[]host.Manifest{file("etcd.old", 0, "/data", "/a"), file("etcd.yaml", 0, "/data", "/a")}, "/data", "only one", []string{discard}},
	} {
		t.Run(name, func(t *testing.T) {
			n := host.Node{Manifests: c.files}
			if c.runs != "" {
				n.Processes = []host.Process{{Role: host.Etcd, Args: []string{"etcd", "--data-dir=" + c.runs}}}
			}
			says, got := edits(t, ManifestDuplicate, n, host.Files{})
			if diff := cmp.Diff(c.want, got); diff != "" || !strings.Contains(says, c.says) {
				t.Errorf("%s\nwant %q; -want +got:\n%s", says, c.says, diff)
			}
			if m, _ := n.Manifest(host.Etcd); !strings.HasSuffix(m.Path, "/etcd.yaml") {
				t.Errorf("other checks read %s", m.Path)
			}
		})
	}
}

func TestARunningBackupDoesNotReplaceTheEditedManifest(t *testing.T) {
	file := func(name, tag string, flags ...string) host.Manifest {
		return host.Manifest{
			Path: "/etc/kubernetes/manifests/" + name, Role: host.APIServer, Pod: "kube-apiserver", Image: "kube-apiserver:" + tag,
			Args: append([]string{"kube-apiserver"}, flags...),
		}
	}
	original := file("kube-apiserver.yaml", "v1.34.3", "--max-requests-inflight=800")
	const keepsOriginal, keepsCopy = "--remove-copy kube-apiserver.bak --discard-running", "--remove-copy kube-apiserver.yaml"
	for name, tt := range map[string]struct {
		running host.Manifest
		want    string
	}{
		"it lacks an edit":     {file("kube-apiserver.bak", "v1.34.3"), keepsOriginal},
		"it has a protection":  {file("kube-apiserver.bak", "v1.34.3", "--audit-policy-file=/a"), keepsCopy},
		"it has a newer image": {file("kube-apiserver.bak", "v1.34.4"), keepsCopy},
	} {
		n := host.Node{Manifests: []host.Manifest{original, tt.running}, Processes: []host.Process{{Role: host.APIServer, Args: tt.running.Args}}}
		if _, got := edits(t, ManifestDuplicate, n, host.Files{}); len(got) != 2 || !strings.HasSuffix(got[0], tt.want) {
			t.Errorf("%s: got %q, want %q first", name, got, tt.want)
		}
	}
}

func TestABackupThatOnlyHidesAnEditIsRemovedWithoutAQuestion(t *testing.T) {
	copied := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	file := func(name string, modified time.Time, flags ...string) host.Manifest {
		return host.Manifest{
			Path: "/etc/kubernetes/manifests/" + name, Role: host.APIServer, Pod: "kube-apiserver", Modified: modified,
			Args: append([]string{"kube-apiserver"}, flags...),
		}
	}
	later, running := copied.Add(time.Hour), file("kube-apiserver.bak", copied)
	otherImage := file("kube-apiserver.yaml", later, "--v=2")
	otherImage.Image = "kube-apiserver:v1.35.0"
	for name, tt := range map[string]struct {
		original  host.Manifest
		isDecided bool
	}{
		"a later edit of a flag":     {file("kube-apiserver.yaml", later, "--v=2"), true},
		"the copy is newer":          {file("kube-apiserver.yaml", copied.Add(-time.Hour), "--v=2"), false},
		"the time is unknown":        {file("kube-apiserver.yaml", time.Time{}, "--v=2"), false},
		"the flag selects the data":  {file("kube-apiserver.yaml", later, "--etcd-prefix=/other"), false},
		"the image is different too": {otherImage, false},
	} {
		node, _ := json.Marshal(host.Node{
			Name: "cp-1", Inits: true, Manifests: []host.Manifest{tt.original, running},
			Processes: []host.Process{{Role: host.APIServer, Args: running.Args}},
		})
		first := checktest.Findings(t, fmt.Sprintf("base: node\n-- get host:/node --\n%s\n", node), ManifestDuplicate)[0].Remedies[0]
		if (first.If == "") != tt.isDecided {
			t.Errorf("%s: %q has the condition %q", name, first.Title, first.If)
		}
	}
}

func TestOnlyTheNodesOwnAddressIsEdited(t *testing.T) {
	const vip, set = "10.0.0.9:8443", " kubeconfig kubelet --set-server https://"
	for name, c := range map[string]struct {
		server, endpoint, port, etcd string
		found                        bool
		want                         string
	}{
		"the VIP of a dead load balancer": {vip, vip, "6443", "2379", false, ""},
		"the same in an older capture":    {vip, "", "6443", "2379", false, ""},
		"another local address":           {"10.0.0.9:6444", vip, "6443", "2379", true, ""},
		"the node's address":              {"10.0.0.1:6444", vip, "6443", "2379", true, "fix" + set + "10.0.0.1:6443"},
		"loopback":                        {"[::1]:6444", vip, "6443", "2379", true, "fix" + set + "[::1]:6443"},
		"a local endpoint":                {"127.0.0.1:8443", "127.0.0.1:8443", "6443", "2379", true, "decide" + set + "127.0.0.1:6443"},
		"the server has moved":            {"10.0.0.1:6443", "10.0.0.1:6443", "6444", "2379", true, "decide" + set + "10.0.0.1:6444"},
		"etcd's port":                     {vip, vip, "6443", "23790", true, "fix manifest kube-apiserver --set-flag etcd-servers=https://127.0.0.1:2379"},
	} {
		t.Run(name, func(t *testing.T) {
			n := host.Node{Addresses: []string{"10.0.0.1", "10.0.0.9"}, Manifests: []host.Manifest{
				{Path: "etcd.yaml", Role: host.Etcd, Args: []string{"etcd", "--listen-client-urls=https://127.0.0.1:2379"}},
				{Path: "kube-apiserver.yaml", Role: host.APIServer, Args: []string{
					"kube-apiserver", "--advertise-address=10.0.0.1", "--secure-port=" + c.port, "--etcd-servers=https://127.0.0.1:" + c.etcd,
				}},
			}}
			kubelet := host.File{Role: host.Kubelet, Flag: "kubeconfig", Path: "/etc/kubernetes/kubelet.conf", Server: c.server}
			says, actions := edits(t, EndpointWrong, n, host.Files{Named: []host.File{kubelet}, Endpoint: c.endpoint})
			if got := strings.Join(actions, "\n"); got != c.want || (says != "") != c.found {
				t.Errorf("found %q with %q, want %t with %q", says, got, c.found, c.want)
			}
		})
	}
}
