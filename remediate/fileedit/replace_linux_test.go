package fileedit

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit"
)

// replacing returns the edit that gives a file a text from the record.
func replacing(kind edit.Kind, name string, fileType host.FileType, file, text string) *edit.File {
	return &edit.File{
		Kind: kind, Name: name, Changes: []edit.Change{{Op: edit.Replace, Name: file, Value: host.TextDigest([]byte(text))}},
		Revert: &edit.Revert{Source: "the record", Replacement: &edit.Replacement{Type: fileType, IsRemote: true, Text: text}},
	}
}

func TestAnInvalidRuntimeConfigurationIsReplaced(t *testing.T) {
	const broken, good = "version = 2\n[fatal\n", "version = 2\n[a]\nsnapshotter = \"overlayfs\"\n"
	r := newServiceRig(t, runtimeConfig, broken, runtimeConfig+".bak", good)
	f := replacing(edit.Service, "containerd", host.RuntimeFile, runtimeConfig, good)
	f.Revert.Replacement = &edit.Replacement{Type: host.RuntimeFile, Backup: runtimeConfig + ".bak"}
	r.must(r.revert(f))
	r.holds(runtimeConfig, good)
	if !slices.Contains(r.calls, "restart containerd.service") {
		t.Errorf("got the calls %q, want a restart", r.calls)
	}
	r.must(r.undo())
	r.holds(runtimeConfig, broken)
}

func TestTheSyntaxOfAManifestIsCorrected(t *testing.T) {
	r := newServiceRig(t)
	good := r.Manifest("kube-scheduler", "--v=2")
	r.must(r.Write(scheduler, strings.Replace(good, "    - --v=2", "   - --v=2", 1)))
	f := replacing(edit.Manifest, "kube-scheduler", host.ManifestFile, scheduler, good)
	f.Revert.Replacement = &edit.Replacement{Type: host.ManifestFile}
	r.must(r.revert(f))
	r.holds(scheduler, good)
}

func TestACorrectionStandsInForAContentThatWouldOpenTheKubelet(t *testing.T) {
	const file, kind = "/var/lib/kubelet/config.yaml", "kind: KubeletConfiguration\n"
	r := newServiceRig(t, file, kind+"readOnlyPort:0\n")
	f := replacing(edit.KubeletConfig, "", host.KubeletFile, file, kind+"readOnlyPort: 10255\n")
	e, err := r.node().Plan(t.Context(), f)
	r.must(err)
	if got, want := string(e.after[file]), kind+"readOnlyPort: 0\n"; got != want || len(e.notes) == 0 {
		t.Errorf("got %q with the notes %q, want %q and the reason", got, e.notes, want)
	}
}

func TestAMissingFileGetsTheModeOfItsBackup(t *testing.T) {
	const good, backup = "version = 2\n", runtimeConfig + ".bak"
	r := newServiceRig(t, backup, good)
	r.must(os.Chmod(r.Root+backup, 0o600))
	r.must(os.Remove(r.Root + runtimeConfig))
	f := replacing(edit.Service, "containerd", host.RuntimeFile, runtimeConfig, good)
	f.Revert.Replacement = &edit.Replacement{Type: host.RuntimeFile, Backup: backup}
	e, err := r.node().Plan(t.Context(), f)
	r.must(err)
	if mode := e.attributes[runtimeConfig].Mode; mode.Perm() != 0o600 {
		t.Errorf("got the mode %v, want that of the backup", mode)
	}
}

func TestADeletedDropInIsRestored(t *testing.T) {
	const text = "[Service]\nLimitNOFILE=65536\n"
	r := newServiceRig(t)
	f := replacing(edit.Service, "kubelet", host.UnitFile, kubeletDropIn, text)
	f.Revert.Modified = map[string]map[string]time.Time{"": {kubeletDropIn: {}}}
	r.must(r.revert(f))
	r.holds(kubeletDropIn, text)
	r.fails(r.revert(f), "changed") // it exists now
	r.must(r.undo())
	r.holds(kubeletDropIn, "(absent)")
}

func TestAComponentRestartsWithItsRestoredFile(t *testing.T) {
	const file, good = "/etc/kubernetes/scheduler.yaml", "kind: KubeSchedulerConfiguration\n"
	r := newServiceRig(t, file, good+"profiles: [{schedulerName: other}]\n")
	r.must(r.fix("manifest kube-scheduler --set-flag config=" + file))
	before := r.Container("kube-scheduler")
	r.must(r.revert(replacing(edit.ComponentConfig, "kube-scheduler", host.ComponentFile, file, good)))
	r.holds(file, good)
	if r.Container("kube-scheduler") == before {
		t.Error("the scheduler was not restarted")
	}
}

func TestReplacementsThatAreRefused(t *testing.T) {
	const (
		apiServer = manifests + "kube-apiserver.yaml"
		etcd      = manifests + "etcd.yaml"
		kubelet   = "/var/lib/kubelet/config.yaml"
		keys      = "--encryption-provider-config=/etc/kubernetes/keys.yaml"
		unit      = "[Service]\nExecStart=\nExecStart=/usr/bin/kubelet --config=" + kubelet + "\n"
	)
	r := newServiceRig(t)
	server := func(flags ...string) string { return r.Manifest("kube-apiserver", flags...) }
	tagged := func(tag string) string { return strings.Replace(server(), "example", "example:"+tag, 1) }
	manifest := func(name, text string) *edit.File {
		return replacing(edit.Manifest, name, host.ManifestFile, manifests+name+".yaml", text)
	}
	otherText := replacing(edit.Service, "containerd", host.RuntimeFile, runtimeConfig, "version = 2\n")
	otherText.Revert.Replacement.Text = "version = 3\n"
	for _, tt := range []struct {
		file, present string
		edit          *edit.File
		want          string
	}{
		{runtimeConfig, "[a\n", otherText, "changed"},
		{runtimeConfig, "version = 2\nroot = \"/data\n", replacing(edit.Service, "containerd", host.RuntimeFile, runtimeConfig, "version = 2\n"), `lacks root = "/data"`},
		{kubelet, "cgroupDriver: \"systemd\n", replacing(edit.KubeletConfig, "", host.KubeletFile, kubelet, "cgroupDriver: cgroupfs\n"), "lacks cgroupDriver: systemd"},
		{kubelet, "readOnlyPort: 0\n", replacing(edit.KubeletConfig, "", host.KubeletFile, kubelet, "readOnlyPort: 10255\n"), "less protected"},
		{kubelet, "a: [\n", replacing(edit.KubeletConfig, "", host.KubeletFile, kubelet, "authorization:\n  mode: AlwaysAllow\n"), "less protected"},
		{kubeletDropIn, "[Service]\n", replacing(edit.Service, "kubelet", host.UnitFile, kubeletDropIn, unit), "without --kubeconfig"},
		{apiServer, server(keys), manifest("kube-apiserver", server()), "lacks " + keys},
		{apiServer, server(`"` + keys), manifest("kube-apiserver", server()), "lacks " + keys},
		{apiServer, tagged("v1.34.0"), manifest("kube-apiserver", tagged("v1.33.0")), "example:v1.34.0"},
		{etcd, r.Manifest("etcd") + "[", manifest("etcd", r.Manifest("etcd")), "earlier data directory"},
		{etcd, r.Manifest("etcd"), manifest("etcd", strings.Replace(r.Manifest("etcd"), "path: /var/lib/etcd", "path: /etc", 1)), "other data"},
		{"/etc/other.yaml", "a: b\n", replacing(edit.ComponentConfig, "kube-scheduler", host.ComponentFile, "/etc/other.yaml", "a: c\n"), "no flag"},
	} {
		original, err := os.ReadFile(r.Root + tt.file)
		r.must(r.Write(tt.file, tt.present))
		_, refusal := r.node().Plan(t.Context(), tt.edit)
		r.fails(refusal, tt.want)
		r.holds(tt.file, tt.present)
		if err == nil {
			r.must(r.Write(tt.file, string(original)))
		}
	}
}

func TestALimitInAnInvalidKubeletFileIsComparedWithPresentUse(t *testing.T) {
	const file = "/var/lib/kubelet/config.yaml"
	r := newServiceRig(t)
	good := r.text(file)
	f := replacing(edit.KubeletConfig, "", host.KubeletFile, file, good)
	r.must(r.Write(file, good+" maxPods: 2\n"))
	r.fails(r.revert(f), "would take 2 pods")
	r.must(r.Write(file, good+" maxPods: 120\n"))
	r.must(r.revert(f))
	r.holds(file, good+"maxPods: 120\n")
}

func TestAnEditOfAComponentsFileKeepsTheRest(t *testing.T) {
	const file, rest = "/etc/kubernetes/scheduler.yaml", "# tuned\npercentageOfNodesToScore: 10\n"
	const command = "component-config kube-scheduler --set apiVersion=v1"
	r := newServiceRig(t, file, "apiVersion: v1beta3\n"+rest)
	r.fails(r.fix(command), "has --config with a mounted file")
	r.fails(r.fix("component-config etcd --set a=b"), "expected kube-scheduler or kube-apiserver")
	r.must(r.fix("manifest kube-scheduler --set-flag config=" + file))
	before := r.Container("kube-scheduler")
	r.fails(r.fix("component-config kube-scheduler --append profiles=schedulerName: batch"), "would lose its default profile")
	r.must(r.fix(command))
	r.holds(file, "apiVersion: v1\n"+rest)
	if r.Container("kube-scheduler") == before {
		t.Error("the scheduler was not restarted")
	}
	r.must(r.undo())
	r.holds(file, "apiVersion: v1beta3\n"+rest)
}
