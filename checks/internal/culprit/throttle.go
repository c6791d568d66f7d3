package culprit

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/internal/load"
)

// minInFlight is the concurrency from which throttling helps: one share is three
// seats on an API server with the default limits.
const minInFlight = 4

// throttleManifest has a precedence after every default FlowSchema of Kubernetes'
// own components (up to 900), and before service-accounts (9000).
const throttleManifest = `{"apiVersion":"v1","kind":"List","items":[` +
	`{"apiVersion":"flowcontrol.apiserver.k8s.io/v1","kind":"PriorityLevelConfiguration","metadata":{"name":"%[1]s"},` +
	`"spec":{"type":"Limited","limited":{"nominalConcurrencyShares":1,"borrowingLimitPercent":0,` +
	`"limitResponse":{"type":"Queue","queuing":{"queues":1,"handSize":1,"queueLengthLimit":50}}}}},` +
	`{"apiVersion":"flowcontrol.apiserver.k8s.io/v1","kind":"FlowSchema","metadata":{"name":"%[1]s"},` +
	`"spec":{"matchingPrecedence":1000,"priorityLevelConfiguration":{"name":"%[1]s"},` +
	`"rules":[{"subjects":[{"kind":"User","user":{"name":"%[2]s"}}],"resourceRules":[{"verbs":["%[3]s"],` +
	`"apiGroups":["%[4]s"],"resources":["%[5]s","%[5]s/status"],"namespaces":["*"],"clusterScope":true}]}]}}]}`

// protected reports whether a user belongs to Kubernetes, its distribution or its provider.
func protected(user string) bool {
	if namespace, _, ok := load.ServiceAccount(user); ok {
		return namespace == "kube-system" || strings.HasPrefix(namespace, "openshift-") || strings.HasPrefix(namespace, "gke-")
	}
	return strings.HasPrefix(user, "system:") || strings.HasPrefix(user, "eks:") || user == "aksService"
}

// throttle returns a remedy that confines the client's requests to a small priority level, or why there is none.
func throttle(r *load.Resource, c load.Client, verbs []string) (_ checks.Remedy, whyNot string) {
	plural, group := r.Split()
	switch {
	case c.Level == "exempt":
		whyNot = "this user is exempt from APF, as all of system:masters is; give the client other credentials"
	case protected(c.User) || plural == "leases":
		whyNot = "throttling a system component or leader election can cause an outage"
	case slices.Contains(verbs, "watch"):
		whyNot = "APF does not limit open watches"
	case c.Schema != "service-accounts" && c.Schema != "global-default":
		whyNot = fmt.Sprintf("FlowSchema %s already assigns it to priority level %s", c.Schema, c.Level)
	case c.InFlight < minInFlight:
		whyNot = "APF limits concurrency, not rate, and this client has few requests in flight"
	case !plain().MatchString(c.User) || strings.HasSuffix(c.User, "@redacted.invalid"):
		whyNot = "the user name is redacted or cannot be pasted safely"
	}
	if r.Name == "events" {
		group = `","events.k8s.io` // both groups serve them
	}
	name := fmt.Sprintf("throttle-%08x", crc32.ChecksumIEEE(fmt.Append(nil, c.User, verbs, r.Name)))
	manifest := fmt.Sprintf(throttleManifest, name, c.User, strings.Join(verbs, `","`), group, plural)
	return checks.Remedy{
		Title: fmt.Sprintf("as a stopgap, throttle %s requests for %s by %s; this limits their concurrency, and the client still needs fixing; "+
			"to undo, delete the FlowSchema and priority level %s",
			strings.Join(verbs, ", "), r.Name, c.User, name),
		Command: "echo '" + manifest + "' | kubectl apply -f -",
		Risk:    checks.Disruptive,
	}, whyNot
}
