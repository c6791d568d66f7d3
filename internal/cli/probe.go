package cli

import (
	"time"

	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/internal/ui/usererr"
)

const probeNamespaceUsage = "existing `namespace` for the objects of --probe"

// addProbe adds --probe. It is no setting, so that neither a file nor the environment can make a run write.
func (f *sourceFlags) addProbe(fs *pflag.FlagSet) {
	fs.BoolVar(&f.Probe.On, "probe", false, "also write: a ConfigMap, a token, and a test Deployment with a Service, which are followed and deleted")
	fs.StringVar(&f.Probe.Namespace, "probe-namespace", "default", probeNamespaceUsage)
	fs.StringVar(&f.Probe.Image, "probe-image", "", "`image` of the test pod, pulled if absent (default: the nodes' pause image, never pulled)")
	// kubeadm gives its canary a minute, since 15 s failed healthy clusters.
	fs.DurationVar(&f.Probe.Patience, "probe-timeout", time.Minute, "how long each stage of --probe may take before it has failed")
}

// checkProbe rejects the flags of --probe without it.
func checkProbe(fs *pflag.FlagSet) error {
	on, _ := fs.GetBool("probe")
	for _, name := range []string{"probe-namespace", "probe-image", "probe-timeout"} {
		isForProof := name != "probe-timeout" && fs.Lookup("problem") != nil // fix also tests a repair with a pod
		if fs.Changed(name) && !on && !isForProof {
			return usererr.Usagef("--%s requires --probe", name)
		}
	}
	return nil
}
