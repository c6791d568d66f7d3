package situation

import (
	"testing"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/program"
	"github.com/ktriage/ktriage/internal/edit"
)

func TestWhichEditsOfTheKubeletNeedADrainedNode(t *testing.T) {
	var node program.Facts
	node.Files.Configs = []host.ServiceFile{{Settings: map[string]string{"cgroupDriver": "cgroupfs", "podPidsLimit": "100"}}}
	for change, want := range map[edit.Change]bool{
		{Op: edit.Set, Name: "cgroupDriver", Value: "systemd"}:    true,
		{Op: edit.Set, Name: "podPidsLimit", Value: "50"}:         true,
		{Op: edit.Set, Name: "podPidsLimit", Value: "200"}:        false,
		{Op: edit.Set, Name: "resolvConf", Value: "/etc/a"}:       false,
		{Op: edit.SetFlag, Name: "hostname-override", Value: "a"}: true,
		{Op: edit.Replace, Name: "/var/lib/kubelet/config.yaml"}:  false,
	} {
		if got := needsDrain([]edit.Change{change}, node); got != want {
			t.Errorf("%+v: got %t", change, got)
		}
	}
}
