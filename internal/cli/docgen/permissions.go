package docgen

import (
	"fmt"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/config/permissions"
	"github.com/ktriage/ktriage/internal/run/delivery"
)

// permissionsDoc is docs/reference/permissions.md.
func permissionsDoc() []byte {
	var b strings.Builder
	b.WriteString(generatedNote + "# Permissions\n\nThe RBAC permissions ktriage needs, derived from the requests " +
		"its checks make. `ktriage permissions` prints\nthem as roles for `kubectl apply`; `--only` limits " +
		"them to some checks. `ktriage permissions --check` shows which you have,\nusing " +
		"SelfSubjectAccessReviews, which any user may create. `kcm-client-errors` uses SubjectAccessReviews " +
		"to test the\nscheduler's and controllers' permissions; without that permission it reports the " +
		"errors but not their cause.\nThe API server stores neither kind of review. Nothing else is " +
		"created.\n\nA run with fewer permissions lists what it could not read and the permission required. " +
		"`pods/portforward` is limited to kube-system.\nTo read the certificates of webhooks and " +
		"extension API servers elsewhere, add their namespaces with `--webhook-namespaces`.\n\n| " +
		"permission | needed by |\n|---|---|\n")
	for _, n := range permissions.ForChecks(suite.All()) {
		const examples = 4
		fmt.Fprintf(&b, "| %s | %s |\n", n.Right, checks.List(n.By, examples))
	}
	b.WriteString("\n## To write reports\n\nThese are for the flags of `ktriage report` and for etcd recipes. " +
		"Roles include them only if `ktriage permissions` gets the\nsame flag (`--cures` for recipes). " +
		"Access is limited to the ConfigMap that the flag names.\n\n| permission | needed by |\n|---|---|\n")
	w := delivery.Options{Events: true, OpenReports: true, Namespace: "NAMESPACE", Name: "NAME"}
	for _, n := range w.Needs(true) {
		fmt.Fprintf(&b, "| %s | %s |\n", n.Right, strings.Join(n.By, ", "))
	}
	b.WriteString("\n## The roles\n\n```yaml\n" + permissions.YAML(permissions.ForChecks(suite.All()), nil) + "```\n")
	return []byte(b.String())
}
