package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/suite"
	"github.com/ktriage/ktriage/internal/report/view/explainview"
	"github.com/ktriage/ktriage/internal/ui/layout"
	"github.com/ktriage/ktriage/remediate"
)

const etcdGuardFlags = " max-stall settle require-snapshot allow-down allow-single-member without-kubernetes"

// recipeUsage holds each recipe's own flags and an example. A flag that no recipe claims applies to all.
var recipeUsage = map[string]struct{ flags, example string }{
	"etcd-defrag":         {"members rule min-interval" + etcdGuardFlags, "--rule 'fragmentation > 0.3' --max-stall 10s"},
	"etcd-compact":        {"keep aggressive" + etcdGuardFlags, "--keep 30m"},
	"etcd-nospace":        {"file no-snapshot quota-backend-bytes delete-events namespaces" + etcdGuardFlags, "--file /backup/before.db"},
	"etcd-disarm":         {"quota-backend-bytes allow-down", "--etcd-via exec"},
	"etcd-snapshot":       {"file members", "--file /backup/etcd.db"},
	"etcd-move-leader":    {"to" + etcdGuardFlags, "--to cp-2"},
	"etcd-member-replace": {"members file no-snapshot assume-down max-stall host-root", "--ssh=cp-2 --file /backup/before.db"},
	"etcd-member-remove":  {"members file no-snapshot assume-down allow-down", "--members cp-3 --etcd-via exec"},
	"webhook-open":        {"objects", "--objects validatingwebhookconfiguration/policy"},
	"apiservice-remove":   {"objects", "--objects apiservice/v1beta1.metrics.k8s.io"},
	"events-prune":        {"older-than namespaces reasons rate", "--older-than 10m --reasons BackOff"},
	"restart-leader":      {"objects", "--objects lease/kube-scheduler"},
}

// recipeHelp is the help of fix or plan for one recipe.
func (a *app) recipeHelp(cmd *cobra.Command, r *remediate.Recipe) string {
	var b strings.Builder
	var page layout.Screen
	explainview.Markdown(&page, r.ID+": "+r.Title+".\n\n"+r.Doc)
	b.WriteString(page.String())
	call := r.ID
	if r == &remediate.MemberRemove {
		call += " --members cp-3" // required
	}
	helpSection(&b, "Usage", fmt.Sprintf("  %s %s [flags]", cmd.CommandPath(), r.ID))
	helpSection(&b, "Examples",
		fmt.Sprintf("  %s fix %s --dry-run", a.Name, call),
		fmt.Sprintf("  %s fix %s %s", a.Name, r.ID, recipeUsage[r.ID].example),
		fmt.Sprintf("  %s plan %s -o plan.json", a.Name, call),
		fmt.Sprintf("  %s apply plan.json", a.Name))
	var suggested []string
	for _, c := range suite.All() {
		if slices.ContainsFunc(c.Remedies, func(x checks.Remedy) bool { return x.Recipe == r.ID }) {
			suggested = append(suggested, "  "+string(c.ID))
		}
	}
	helpSection(&b, "Suggested by", suggested...)
	applies := map[string]bool{}
	for id, usage := range recipeUsage {
		for name := range strings.FieldsSeq(usage.flags) {
			applies[name] = applies[name] || id == r.ID
		}
	}
	a.writeFlags(&b, cmd, func(f *pflag.Flag) bool {
		mine, claimed := applies[f.Name]
		return (mine || !claimed) && !isOfDialogue(f)
	})
	return b.String()
}
