package permissions

import (
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/ktriage/ktriage/collectors/rights"
)

const byMetricsAccount = "--metrics-service-account"

// MetricsToken returns the permission to request tokens of the ServiceAccount that reads metrics.
func MetricsToken(account types.NamespacedName) []Need {
	right := rights.Right{Verb: "create", Resource: "serviceaccounts/token", Namespace: account.Namespace, Name: account.Name}
	return []Need{{Right: right, By: []string{byMetricsAccount}}}
}

// MetricsAccountYAML writes that ServiceAccount, with a ClusterRole and a binding of the given name that allow only /metrics.
func MetricsAccountYAML(name string, account types.NamespacedName) string {
	const serviceAccount = `# Its token goes to components whose certificates cannot be verified. Grant it nothing else.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: %q
  namespace: %q
automountServiceAccountToken: false
`
	metrics := []Need{{Right: rights.Right{Verb: "get", Path: "/metrics"}, By: []string{byMetricsAccount}}}
	return fmt.Sprintf(serviceAccount, account.Name, account.Namespace) +
		"---\n" + role(name, "", rulesOf(metrics, "")) +
		"---\n" + binding(name, "", Subject{Kind: "ServiceAccount", Namespace: account.Namespace, Name: account.Name})
}
