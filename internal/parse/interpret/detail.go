package interpret

import (
	_ "embed"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// A Detail is something that a message may say, and that code asks about. Unlike an entry, it is never reported.
// catalog/details/details.txt has the patterns.
type Detail string

// The details. The comments list the names that [Detail.Find] returns.
const (
	CredentialsRejected  Detail = "credentials-rejected"
	BackendRejectedProxy Detail = "backend-rejected-proxy"
	DeniedRequest        Detail = "denied-request" // user, verb, resource, group, and subresource with its slash
	TLSInternalError     Detail = "tls-internal-error"

	AdmissionBackendUnreachable Detail = "admission-backend-unreachable"
	PolicyDenial                Detail = "policy-denial" // policy and binding, of a mutating policy
	DenialReason                Detail = "denial-reason" // reason
	ExpressionFailed            Detail = "expression-failed"
	PolicyNotConfigured         Detail = "policy-not-configured"
	RequestAboveLimit           Detail = "request-above-limit" // resource

	InsufficientResource Detail = "insufficient-resource" // resource
	NodeAffinityUnmet    Detail = "node-affinity-unmet"
	ExtenderCall         Detail = "extender-call"
	StaleSchedulerCache  Detail = "stale-scheduler-cache"
	VolumeBindingPlugin  Detail = "volume-binding-plugin"
	MissingPluginState   Detail = "missing-plugin-state" // suffix

	NodeNetworkBroken  Detail = "node-network-broken"
	TokenVolume        Detail = "token-volume"
	PodNotStarted      Detail = "pod-not-started"
	CrashLoop          Detail = "crash-loop"
	CRIPluginNotLoaded Detail = "cri-plugin-not-loaded"

	ProbeKind     Detail = "probe-kind"   // kind
	ProbeStatus   Detail = "probe-status" // code
	ProbeTimedOut Detail = "probe-timed-out"
	EtcdNoLeader  Detail = "etcd-no-leader"
	EtcdNoSpace   Detail = "etcd-no-space"

	CachesSynced       Detail = "caches-synced"
	ReplicaSetRejected Detail = "replicaset-rejected" // replicaset, as NAMESPACE/NAME
	LoggerKey          Detail = "logger-key"          // suffix, which is the key and all that follows it
	ClaimKey           Detail = "claim-key"           // claim, as NAMESPACE/NAME
	PodKey             Detail = "pod-key"             // pod, as NAMESPACE/NAME
	NamedPod           Detail = "named-pod"           // name, and maybe namespace
	CrashingPod        Detail = "crashing-pod"        // name, namespace
)

// In reports whether a message has the detail.
func (d Detail) In(message string) bool { return d.Find(message) != nil }

// Find returns the names in the first occurrence of the detail. It returns nil if there is none.
func (d Detail) Find(message string) map[string]string {
	names, _ := d.find(message)
	return names
}

// FindAll returns the names in each occurrence of the detail.
func (d Detail) FindAll(message string) (all []map[string]string) {
	for names, end := d.find(message); names != nil; names, end = d.find(message) {
		all, message = append(all, names), message[end:]
	}
	return all
}

// find also returns where the occurrence ends.
func (d Detail) find(message string) (names map[string]string, end int) {
	lower := lowerASCII(message)
	found := func(p *pattern) bool { return p.index(lower) != nil }
	missing := func(p *pattern) bool { return !found(p) }
	for _, e := range details() {
		if e.ID != string(d) {
			continue
		}
		i := slices.IndexFunc(e.match, found)
		if i < 0 || slices.ContainsFunc(e.not, found) || slices.ContainsFunc(e.with, missing) {
			continue
		}
		at, names := e.match[i].index(lower), map[string]string{}
		for n, name := range e.match[i].names {
			if name != "" && at[2*n] >= 0 {
				names[name] = strings.Clone(message[at[2*n]:at[2*n+1]])
			}
		}
		return names, at[1]
	}
	return nil, 0
}

// Details returns the stanzas of all details, as entries without a check. The caller must not modify them.
func Details() []*Entry { return details() }

//go:embed catalog/details/details.txt
var detailsFile string

var details = sync.OnceValue(func() []*Entry {
	all, err := loadDetails(detailsFile)
	if err != nil {
		panic(err) // the file is embedded and tested
	}
	return all
})

var detailKeys = []string{"match", "with", "not", "source", "yes", "no"}

func loadDetails(text string) (all []*Entry, err error) {
	for _, f := range fields(text) {
		switch {
		case f.key == "detail":
			all = append(all, &Entry{ID: f.value})
		case len(all) == 0:
			err = errors.New("the file must start with a detail")
		case !slices.Contains(detailKeys, f.key):
			err = fmt.Errorf("unknown key %q", f.key)
		default:
			err = all[len(all)-1].set(f.key, f.value)
		}
		if err != nil {
			return nil, fmt.Errorf("details.txt:%d: %w", f.line, err)
		}
	}
	return all, nil
}
