package owner

import (
	"regexp"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/addon"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/model/setup"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// An awaitedAddOn is the program that waiting work needs, as far as a finding describes it.
//
// The work usually names it: an extended resource, a driver, a scheduler, a taint, a scheduling gate, a finalizer and a webhook
// are all called after their vendor, and so are the vendor's pods.
type awaitedAddOn struct {
	title   string                // of its role; empty if that is not known
	vendors []string              // the telling words of those names
	usual   func() *regexp.Regexp // matches the pods of that role; it may be nil
	several bool                  // a cluster may have more than one in that role
	perNode bool                  // each of its pods serves its own node
}

const devicePlugin = "the device plugin"

// These match the usual names of the roles for which Kubernetes' messages name no vendor, or may name none.
var (
	cloudControllers = lazyregexp.New(`cloud-(controller|provider|node-manager)|\b(ccm|cpi)\b`)
	networkPlugins   = lazyregexp.New(`\b(calico-node|canal|cilium|flannel|weave-net|aws-node|kindnet|antrea-agent|kube-router|ovnkube-node)\b`)
	storageDrivers   = lazyregexp.New(`csi\b|provisioner|longhorn-manager`)
	devicePlugins    = lazyregexp.New(`device-?plugin`)
)

var (
	// startupTaint matches the taints that an add-on removes once it works. Others are meant to stay.
	startupTaint = lazyregexp.New(`[a-z0-9.-]+/[\w.-]*(not-?ready|uninitialized|unavailable|startup)`)
	driverName   = lazyregexp.New(`\b[a-z0-9-]+(\.[a-z0-9-]+)*\.(com|io|org|net)\b(/[a-z-]+)?`)
	volumeName   = lazyregexp.New(`\b(pvc|vol)-[0-9a-f][0-9a-f-]{7,}`)
)

// commonWords are in the names of many vendors.
var commonWords = strings.Fields("com org net dev k8s kube kubernetes node nodes cluster csi driver storage scheduler " +
	"default svc webhook validate validating mutate mutating admission system controller")

// awaitedBy returns the add-on that the work of a finding waits for, and reports whether there is one.
func awaitedBy(f checks.Finding) (a awaitedAddOn, waits bool) {
	is := func(kinds ...c.Kind) bool {
		return slices.Contains(kinds, f.Observation.Kind) || slices.Contains(kinds, f.Observation.Blames)
	}
	named := strings.Join(f.Values(c.Taint), " ")
	if is(c.PodsUnschedulable) { // without the nodes, only the scheduler's message has the taints
		named += " " + setup.MentionsOf(f).String()
	}
	taints := startupTaint().FindAllString(named, -1)
	domains := slices.Concat(taints, f.Values(addon.Gate), f.Values(c.Finalizer), f.Values(c.Webhook))
	names := slices.Concat(f.Values(addon.Provisioner), f.Values(addon.Scheduler))
	switch devices := missingDevices(f); {
	case is(c.NodeUninitialized, c.CloudResourcePending), slices.Contains(taints, "node.cloudprovider.kubernetes.io/uninitialized"):
		a = awaitedAddOn{title: "the cloud controller manager", usual: cloudControllers}
	case is(c.CNINotReady, c.CNIFailing), slices.Contains(taints, "node.kubernetes.io/network-unavailable"):
		a = awaitedAddOn{title: "the network plugin", usual: networkPlugins, perNode: true}
	case is(c.VolumeFailing, c.ClaimPending, c.CSIDriverMissing):
		a = awaitedAddOn{title: "the storage driver", usual: storageDrivers, several: true}
		names = append(names, driverName().FindAllString(messagesOf(f), -1)...)
	case len(devices) > 0:
		a, domains = awaitedAddOn{title: devicePlugin, usual: devicePlugins, several: true}, devices
	}
	for _, name := range domains {
		domain, _, _ := strings.Cut(name, "/")
		names = append(names, domain)
	}
	a.vendors = slices.DeleteFunc(wordsOf(strings.Join(names, " ")), func(w string) bool { return len(w) < 3 || slices.Contains(commonWords, w) })
	return a, a.title != "" || len(a.vendors) > 0
}

// missingDevices returns the extended resources that the scheduler finds too little of.
func missingDevices(f checks.Finding) (resources []string) {
	for _, q := range f.Quotes {
		for _, found := range interpret.InsufficientResource.FindAll(q.Text) {
			if strings.Contains(found["resource"], "/") {
				resources = append(resources, found["resource"])
			}
		}
	}
	return resources
}

// wrote reports whether an error is a current one of the add-on. In a log that nobody chose, the name of a Ready pod is
// too little, unless only one add-on has its role: many working pods log errors.
func (a awaitedAddOn) wrote(r reason, f checks.Finding) bool {
	l := r.log
	isOfKubelet := r.Writer == string(interpret.Kubelet) || (r.Writer == "" && slices.Contains(l.Emitters, string(interpret.Kubelet)))
	isOver := (l.Ready && l.Stopped) || (!l.Last.IsZero() && l.End().Sub(l.Last) > logs.EpisodeGap)
	isOfControlPlane := l.Role != "" && (r.Writer == "" || strings.HasPrefix(r.Writer, string(l.Role))) // a second scheduler logs like the first
	if isOfControlPlane || isOfKubelet || isOver {
		return false
	}
	name := r.name() + " " + l.Container.Name
	hasRole := a.usual != nil && a.usual().MatchString(name)
	isOfVendor := slices.ContainsFunc(wordsOf(name), func(word string) bool {
		return slices.ContainsFunc(a.vendors, func(vendor string) bool { return word == vendor || (hasRole && strings.HasPrefix(word, vendor)) })
	})
	switch {
	case namesWork(r.Text, f):
		return true
	case a.usual != nil && !a.several:
		return hasRole
	case a.usual != nil:
		return (hasRole && isOfVendor) || (l.Excerpt && (hasRole || isOfVendor))
	}
	return isOfVendor && (l.Excerpt || !l.Ready)
}

// namesWork reports whether an error names the volume or the pod that waits. Its writer may then have any name.
func namesWork(text string, f checks.Finding) bool {
	said := messagesOf(f)
	return slices.ContainsFunc(volumeName().FindAllString(text, -1), func(volume string) bool { return strings.Contains(said, volume) }) ||
		slices.ContainsFunc(f.Values(pending.ExamplePod), func(pod string) bool { return strings.Contains(pod, "/") && setup.HasWord(text, pod) })
}

// messagesOf returns what the cluster says in a finding. Its evidence has the whole message, of which a quotation can be a part.
func messagesOf(f checks.Finding) string {
	said := setup.MentionsOf(f).String()
	for _, e := range f.Evidence {
		said += " " + e.Value
	}
	return said
}

func wordsOf(names string) []string {
	return strings.FieldsFunc(strings.ToLower(names), func(r rune) bool { return strings.ContainsRune(" ./_-", r) })
}
