package faults

import (
	"bytes"
	"context"
	"fmt"
	"os"

	"github.com/ktriage/ktriage/lab/cluster"
)

var nodeManifestBroken = Fault{
	Name:   "node-manifest-broken",
	Doc:    "The API server's manifest is invalid YAML, so the kubelet has stopped the pod.",
	Want:   Problem{Check: "host-manifest-broken", Target: "host/kube-apiserver"},
	OnNode: true,
	Inject: func(ctx context.Context, lab *cluster.Lab) error {
		c := firstAPIServer(lab)
		text, err := os.ReadFile(c.Manifest())
		if err != nil {
			return err
		}
		// A tab, as an editor that knows no YAML indents.
		broken := bytes.Replace(text, []byte("\n    - --allow-privileged"), []byte("\n\t- --allow-privileged"), 1)
		if bytes.Equal(broken, text) {
			return fmt.Errorf("%s has no line to break", c.Manifest())
		}
		if err := os.WriteFile(c.Manifest(), broken, 0o600); err != nil {
			return err
		}
		return lab.Kill(ctx, c)
	},
	Wait: waitNoAPI,
	Heal: func(ctx context.Context, lab *cluster.Lab) error { return restart(ctx, lab, firstAPIServer(lab)) },
}
