package repair

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/analysis/drift"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/setup"
)

func controllerManager(tag, flags string) faultyPod {
	const name = "kube-controller-manager"
	return faultyPod{pod: pod{component: name, name: name, image: name + ":" + tag, flags: cmdline.Values(strings.Fields(name + " " + flags))}}
}

func TestOneEditRemovesAllThatTheReleaseRejects(t *testing.T) {
	const first = "--feature-gates=TTLAfterFinished=true,"
	for _, tt := range []struct {
		name, tag, flags string
		want             string // what goes beside TTLAfterFinished
	}{
		{"gates that are older than the table", "v1.34.3", first + "RotateKubeletServerCertificate=true,ExpandCSIVolumes=true,kube:CSIStorageCapacity=true", "ExpandCSIVolumes CSIStorageCapacity"},
		{"a removed gate", "v1.34.3", first + "AppArmor=true", "AppArmor"},
		{"that gate before its removal", "v1.32.3", first + "AppArmor=true", ""},
		{"a gate against its lock", "v1.32.3", first + "AppArmor=false", "AppArmor"},
		{"a lock that the emulated version lacks", "v1.34.3", first + "APIServerTracing=false --emulated-version=1.33", ""},
		{"a newer gate", "v1.30.2", first + "BtreeWatchCache=true", "BtreeWatchCache"},
		{"a newer gate that may be backported", "v1.30.99", first + "BtreeWatchCache=true", ""},
		{"the gate of another component", "v1.34.3", first + "wardle:BanFlunder=true,AllBeta=true", ""},
		{"a flag", "v1.34.3", first + "AllBeta=true --pod-eviction-timeout=1m -v=2 --profiling=false", "pod-eviction-timeout"},
		{"the flags of a wrapper", "v1.34.3", first + "AllBeta=true --log-file=/a --also-stdout=false", ""},
		{"a vendor's build", "v1.34.3-eks-1", first + "VendorGate=true", ""},
		{"a release outside the table", "v1.24.3", first + "ExpandCSIVolumes=true", ""},
	} {
		p := controllerManager(tt.tag, tt.flags)
		r := p.withOtherRejected(p.dropGate("TTLAfterFinished"))
		var got []string
		for _, c := range r.Action.(*edit.File).Changes[1:] {
			got = append(got, c.Name)
			if !strings.Contains(r.Title, c.Name) {
				t.Errorf("%s: %q does not name %s", tt.name, r.Title, c.Name)
			}
		}
		if strings.Join(got, " ") != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestAFurtherUnknownFlagIsTreatedLikeTheFirst(t *testing.T) {
	p := controllerManager("v1.34.3", "--port=0 --node-monitor-grace-perod=1m --old-token-file=/a")
	r := p.withOtherRejected(p.unknownFlag("port"))
	got := flagsOf(r.Action.(*edit.File))
	for _, want := range []string{"--remove-flag port", "node-monitor-grace-perod=node-monitor-grace-period", "--remove-flag old-token-file"} {
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
	if r.If == "" {
		t.Error("the removal of a flag for security has no condition")
	}
}

func TestAnEditForAnotherFaultRemovesNoFlag(t *testing.T) {
	p := controllerManager("v1.34.3", "--port=0 --kube-api-qps=1")
	if got := flagsOf(p.withOtherRejected(p.defaultRate()).Action.(*edit.File)); got != "--remove-flag kube-api-qps" {
		t.Errorf("got %q", got)
	}
}

func TestARevertRemovesAllRejectedGates(t *testing.T) {
	const gates = "RotateKubeletServerCertificate=true,TTLAfterFinished=true,ExpandCSIVolumes=true"
	p := controllerManager("v1.34.3", "--feature-gates="+gates+" --port=0")
	x := recordedChange(condition.Controllers, drift.Flags, "--feature-gates", gates, "")
	x.List = setup.RepairOfList(x.Forward(), "unrecognized feature gate: TTLAfterFinished")
	x.Others = drift.List{x, recordedChange(condition.Controllers, drift.Flags, "--port", "0", "")}
	x.Nodes = []string{"cp-1", "cp-2"}
	other := p.pod
	other.node = "cp-2"

	r := p.undoAll(x, []pod{other})
	const want = "remove TTLAfterFinished and ExpandCSIVolumes from --feature-gates, and remove --port, because version 1.34 rejects them all"
	if r.Title != want || edit.RevertOf(r.Action) == nil || len(r.Action.(*edit.File).Changes) != 3 {
		t.Errorf("got %+v, want a revert with three changes and the title %q", r, want)
	}

	other.image = "kube-controller-manager:v1.24.3"
	if r := p.undoAll(x, []pod{other}); len(r.Action.(*edit.File).Changes) != 1 {
		t.Errorf("beside a node of another version: got %+v, want one change", r.Action)
	}
}

func TestTheRemovalOfAGateThatNoReleaseHasIsConditional(t *testing.T) {
	for gate, isConditional := range map[string]bool{"AppArmour": true, "AppArmor": false} {
		p := controllerManager("v1.34.3", "--feature-gates=TTLAfterFinished=true,"+gate+"=true")
		if r := p.withOtherRejected(p.dropGate("TTLAfterFinished")); strings.Contains(r.If, gate) != isConditional {
			t.Errorf("%s: got the condition %q", gate, r.If)
		}
	}
}
