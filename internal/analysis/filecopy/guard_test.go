package filecopy

import (
	"cmp"
	"slices"
	"testing"
	"time"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/model/baseline"
)

func nothingStored(string) (string, bool) { return "", false }

func restartedAgo(age time.Duration) host.Traces {
	return host.Traces{{Kind: host.RestartTrace, At: now.Add(-age)}}
}

func TestALostFileNeedsACopyFromAfterItsLastChange(t *testing.T) {
	// The record is an hour old, and the file was changed half an hour ago.
	backup := func(digest string, saved, modified time.Duration) *host.VersionBackup {
		return &host.VersionBackup{Digest: digest, Saved: now.Add(-saved), Modified: now.Add(-modified)}
	}
	changed, unchanged := version("changed", 31*time.Minute), version("recorded", 2*time.Hour)
	for name, tt := range map[string]struct {
		backup     *host.VersionBackup
		replicas   []host.Version
		theyHad    string // the replicas' digest in the record, if it differs from the node's
		want       string
		isOutdated bool
	}{
		"only the record":               {want: "recorded", isOutdated: true},
		"a backup from before the edit": {backup: backup("earlier", 32*time.Minute, 32*time.Minute), want: "earlier", isOutdated: true},
		"the file was moved":            {backup: backup("changed", time.Minute, 31*time.Minute), want: "changed"},
		"an old copy was moved":         {backup: backup("old", time.Minute, 100*time.Hour), want: "recorded", isOutdated: true},
		"a later copy of the same":      {backup: backup("recorded", time.Minute, time.Minute), want: "recorded"},
		"the replicas have the change":  {replicas: []host.Version{changed, changed}, want: "changed"},
		"the node had its own settings": {replicas: []host.Version{changed, changed}, theyHad: "plain", want: "recorded", isOutdated: true},
		"the replicas lack it":          {replicas: []host.Version{unchanged, unchanged}, want: "recorded", isOutdated: true},
	} {
		lost := host.Version{Role: host.APIServer, Type: host.ComponentFile, Path: policy, Missing: true, Backup: tt.backup, Traces: restartedAgo(30 * time.Minute)}
		record := recordOf(healthy.File{Path: policy, Digest: "recorded"})
		record.Setup.Parts[0].Changed = now.Add(-2 * time.Hour)
		all := Nodes{node("cp-1", lost)}
		for i, v := range tt.replicas {
			name := string(rune('a' + i))
			all = append(all, node(name, v))
			record.Setup.Parts = append(record.Setup.Parts, healthy.Part{Name: name, File: healthy.File{Path: policy, Digest: cmp.Or(tt.theyHad, "recorded")}})
		}
		got := all.Restorable(all.Changes(record), nothingStored)
		got = slices.DeleteFunc(got, func(x Change) bool { return x.Node != "cp-1" })
		if len(got) != 1 || got[0].Good.Digest != tt.want || (got[0].Outdated != nil) != tt.isOutdated {
			t.Errorf("%s: got %+v, want %q", name, got, tt.want)
		}
	}
}

func TestADeletedDropInHasTheTracesAndCopiesOfItsDirectory(t *testing.T) {
	record := recordOf(healthy.File{Path: "/etc/kubelet.service.d/20-a.conf", Type: string(host.UnitFile), Digest: "recorded"})
	for copied, want := range map[string]baseline.Source{"/root/20-a.conf.bak": baseline.Backup, "/root/20-ab.conf": baseline.Record} {
		n := node("cp-1", version("a", 100*time.Hour))
		n.Files.Setups = []host.ProgramSetup{{Role: host.Kubelet, Unit: "kubelet.service"}}
		n.Files.Directories = []host.ConfigDirectory{{
			Role: host.Kubelet, Path: "/etc/kubelet.service.d", Traces: restartedAgo(30 * time.Minute),
			Copies: []host.VersionBackup{{Path: copied, Digest: "moved", Saved: now}},
		}}
		all := Nodes{n}
		got := all.Restorable(all.Changes(record), nothingStored)
		if len(got) != 1 || got[0].Good.Source != want || (got[0].Outdated != nil) != (want == baseline.Record) {
			t.Errorf("%s: got %+v", copied, got)
		}
	}
}

func TestACorrectionIsOfferedIfItsGuardsWillPass(t *testing.T) {
	stored := func(digest string) (string, bool) { return "- --known=a\n", digest == "recorded" }
	for name, tt := range map[string]struct {
		forecast host.Forecast
		want     int
	}{
		"it is refused":           {host.Forecast{IsRefused: true}, 0},
		"a flag has never run":    {host.Forecast{Unproven: "--new"}, 0},
		"the record has the flag": {host.Forecast{Unproven: "--known"}, 1},
		"it needs a drained node": {host.Forecast{NeedsDrain: true}, 1},
	} {
		v := version("invalid", time.Minute)
		v.Invalid = true
		v.Correction = &host.VersionCorrection{Digest: "corrected", Forecast: tt.forecast}
		all := Nodes{node("cp-1", v)}
		got := all.Restorable(all.Changes(recordOf(healthy.File{Path: policy, Digest: "recorded"})), stored)
		if len(got) != tt.want || (len(got) == 1 && got[0].NeedsDrain != tt.forecast.NeedsDrain) {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestAnInvalidFileIsNotRecorded(t *testing.T) {
	const text = "kind: [Policy\n"
	v := version(host.TextDigest([]byte(text)), time.Hour)
	v.Invalid = true
	n := node("cp-1", v)
	n.Files.Texts = map[string]string{v.Digest: text}
	if got := (Nodes{n}).Parts(); len(got) > 0 {
		t.Errorf("got %+v", got)
	}
}
