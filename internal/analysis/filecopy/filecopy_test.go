package filecopy

import (
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
)

var now = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

const policy = "/etc/kubernetes/audit.yaml"

// node returns a node whose API server has started a minute ago.
func node(name string, versions ...host.Version) Node {
	n := Node{at: now}
	n.Node = host.Node{Name: name, Processes: []host.Process{{Role: host.APIServer, Started: now.Add(-time.Minute)}}}
	n.Files.Versions = versions
	return n
}

func version(digest string, age time.Duration) host.Version {
	return host.Version{Role: host.APIServer, Type: host.ComponentFile, Path: policy, Digest: digest, Modified: now.Add(-age)}
}

func recordOf(files ...healthy.File) *healthy.Record {
	r := &healthy.Record{At: now.Add(-time.Hour)}
	for _, f := range files {
		r.Setup.Parts = append(r.Setup.Parts, healthy.Part{Kind: string(host.Kubelet), Name: "cp-1", File: f})
	}
	return r
}

func TestTheSourceOfAGoodVersion(t *testing.T) {
	edited, old := version("new", 2*time.Minute), version("old", 100*time.Hour)
	missing := host.Version{Role: host.APIServer, Type: host.ComponentFile, Path: policy, Missing: true}
	withBackup := func(v host.Version, age time.Duration) host.Version {
		v.Backup = &host.VersionBackup{Digest: "backup", Saved: now.Add(-age)}
		return v
	}
	invalid := edited
	invalid.Invalid, invalid.Correction = true, &host.VersionCorrection{Digest: "corrected"}
	etcd, secret := invalid, old
	etcd.Role, secret.HasCredential = host.Etcd, true
	recorded := func(digest string) *healthy.Record { return recordOf(healthy.File{Path: policy, Digest: digest}) }
	optional, packaged, withPassword := missing, edited, edited
	optional.Type, withPassword.HasCredential = host.RuntimeFile, true
	packaged.Type, packaged.Path = host.UnitFile, "/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf"
	carried := recordOf(healthy.File{Path: policy, Digest: "recorded"}, healthy.File{Path: "/etc/other", Digest: "other"})
	carried.Setup.Parts[0].Seen = now.Add(-100 * time.Hour)
	for name, tt := range map[string]struct {
		own      host.Version
		replicas []host.Version
		record   *healthy.Record
		want     string
	}{
		"the record comes first":              {own: withBackup(edited, time.Hour), record: recorded("recorded"), want: "recorded"},
		"the record has the same":             {own: withBackup(edited, time.Hour), record: recorded("new")},
		"a recent backup":                     {own: withBackup(edited, time.Hour), want: "backup"},
		"a backup during a repair":            {own: withBackup(edited, time.Minute), record: recorded("recorded"), want: "recorded"},
		"a backup after the record":           {own: withBackup(missing, time.Minute), record: recorded("recorded"), want: "backup"},
		"a correction before any copy":        {own: withBackup(invalid, time.Hour), record: recorded("recorded"), want: "corrected"},
		"a correction before an old backup":   {own: withBackup(invalid, 100*time.Hour), want: "corrected"},
		"the edit is old":                     {own: withBackup(old, 101*time.Hour)},
		"etcd is only corrected":              {own: etcd, record: recorded("recorded"), want: "corrected"},
		"an optional file was just moved":     {own: withBackup(optional, time.Hour), want: "backup"},
		"an optional file was moved long ago": {own: withBackup(optional, 100*time.Hour), record: carried},
		"it has worked with a password":       {own: withPassword, record: carried},
		"a password was just added":           {own: withPassword, record: recorded("recorded"), want: "recorded"},
		"a package has changed its file":      {own: withBackup(packaged, time.Hour)},
		"two replicas agree":                  {own: edited, replicas: []host.Version{old, old}, want: "old"},
		"one replica is too few":              {own: edited, replicas: []host.Version{old}},
		"the replicas differ":                 {own: edited, replicas: []host.Version{old, version("other", 100*time.Hour)}},
		"the replicas were edited later":      {own: version("old", time.Hour), replicas: []host.Version{edited, edited}},
		"the replicas' file has a password":   {own: edited, replicas: []host.Version{secret, secret}},
		"it was copied to one replica alone":  {own: missing, replicas: []host.Version{old, missing}, want: "old"},
	} {
		all := Nodes{node("cp-1", tt.own)}
		for i, v := range tt.replicas {
			all = append(all, node(string(rune('a'+i)), v))
		}
		got := ""
		for _, x := range all.Changes(tt.record) {
			if x.Node == "cp-1" {
				got = x.Good.Digest
			}
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", name, got, tt.want)
		}
	}
}

func TestADeletedDropInIsFoundUnlessAHealthyRunHasLackedIt(t *testing.T) {
	n := node("cp-1", version("a", time.Hour))
	n.Files.Setups = []host.ProgramSetup{{Role: host.Kubelet, Unit: "kubelet.service"}}
	record := recordOf(healthy.File{Path: "/etc/a.conf", Type: string(host.UnitFile), Digest: "b"}, healthy.File{Path: policy, Digest: "a"})
	if got := (Nodes{n}).Changes(record); len(got) != 1 || !got[0].Missing || got[0].Unit != "kubelet.service" {
		t.Errorf("got %+v, want the missing drop-in", got)
	}
	record.Setup.Parts[0].Seen = record.At.Add(-time.Hour)
	if got := (Nodes{n}).Changes(record); len(got) != 0 {
		t.Errorf("got %+v, want no change", got)
	}
}

func TestOnlyALoadedFileIsRecorded(t *testing.T) {
	const text = "kind: Policy\n"
	digest := host.TextDigest([]byte(text))
	for age, want := range map[time.Duration]int{time.Hour: 1, time.Second: 0} {
		n := node("cp-1", version(digest, age))
		n.Files.Texts = map[string]string{digest: text}
		if got := (Nodes{n}).Parts(); len(got) != want {
			t.Errorf("edited %s ago: got %+v, want %d parts", age, got, want)
		}
	}
}

func TestAnEnvironmentFileIsNotDeletedWithTheDropInThatNamesIt(t *testing.T) {
	const dropIn = "/usr/lib/systemd/system/kubelet.service.d/10-kubeadm.conf"
	n := node("cp-1", version("a", 100*time.Hour))
	n.Files.Setups = []host.ProgramSetup{{Role: host.Kubelet, Unit: "kubelet.service"}}
	unit := func(file string) healthy.File {
		return healthy.File{Path: file, Type: string(host.UnitFile), Digest: "b"}
	}
	if got := (Nodes{n}).Changes(recordOf(unit("/etc/default/kubelet"), unit(dropIn))); len(got) != 1 || got[0].Path != dropIn {
		t.Errorf("got %+v, want only the drop-in", got)
	}
}

func TestTheRecordOfADeletedManifestGivesWayToWhatIsNewer(t *testing.T) {
	const image = "kube-scheduler:v1.34.3"
	file := healthy.File{Path: "/etc/kubernetes/manifests/kube-scheduler.yaml", Type: string(host.ManifestFile), Digest: "recorded"}
	record := &healthy.Record{At: now.Add(-time.Hour)}
	record.Setup.Parts = []healthy.Part{
		{Kind: string(host.Scheduler), Name: "cp-1", File: file, Changed: now.Add(-2 * time.Hour)},
		{Kind: string(host.Scheduler), Name: "cp-1", Values: map[string]string{healthy.Image: image}},
	}
	for name, tt := range map[string]struct {
		copyAge time.Duration
		kubelet string
		want    int
	}{
		"an older copy":   {3 * time.Hour, "v1.34.3", 1},
		"a newer copy":    {time.Minute, "v1.34.3", 0},
		"a newer kubelet": {3 * time.Hour, "v1.35.0", 0},
	} {
		n := node("cp-1", version("a", 100*time.Hour))
		n.Node.CopiesSearched = true
		n.Node.KubeletVersion = tt.kubelet
		n.Node.Copies = []host.ManifestCopy{{Manifest: host.Manifest{Role: host.Scheduler, Image: image, Modified: now.Add(-tt.copyAge)}}}
		if got := (Nodes{n}).Changes(record); len(got) != tt.want {
			t.Errorf("%s: got %+v, want %d changes", name, got, tt.want)
		}
	}
}

func TestARepairThatTheNodeWouldRefuseIsNotOffered(t *testing.T) {
	stored := func(string) (string, bool) { return "a: 1\nb: 1\n", true }
	for present, want := range map[string]int{"a: 2\nb: 1\n": 1, "a: 2\nb: 2\n": 0} {
		v := version(host.TextDigest([]byte(present)), time.Minute)
		n := node("cp-1", v)
		n.Files.Texts = map[string]string{v.Digest: present}
		if got := (Nodes{n}).Restorable([]Change{{Version: v}}, stored); len(got) != want {
			t.Errorf("%q: got %+v, want %d changes", present, got, want)
		}
	}
}
