package cli

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/ktriage/ktriage/collectors/live"
	"github.com/ktriage/ktriage/internal/config/permissions"
	"github.com/ktriage/ktriage/internal/model/principal"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/delivery"
	"github.com/ktriage/ktriage/internal/run/query"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) permissions() *cobra.Command {
	var f sourceFlags
	f.OnlyAPI = true
	var sel selectFlags
	var check bool
	var format, subject, name string
	var namespaces []string
	var to delivery.Options
	var cures, eks bool
	probe := run.ProbeOptions{}
	probe.Patience = time.Minute
	cmd := &cobra.Command{
		Use:   "permissions",
		Short: "Print or verify the RBAC permissions that ktriage needs",
		Long: `Print the smallest ClusterRole and Roles with which all checks can run. With
fewer permissions ktriage still works, and names each one that it lacks. The
roles are read-only unless flags add write permissions. --for refuses the
user and the group of clients that are not logged in.

Port-forwarding is allowed only in kube-system. --webhook-namespaces adds others.

With --for, the roles and bindings are named after the subject, so applying
them does not affect anyone else's access.

--for also adds the ServiceAccount kube-public/ktriage-metrics, which may only
read /metrics, and the permission to request its tokens. A user who logs in with
a token needs it. --metrics-service-account NAMESPACE/NAME names another.

--check verifies the current user's permissions with SelfSubjectAccessReviews.

Exit codes: 0, or 3 if a permission is missing or could not be verified.`,
		Example: `  ktriage permissions --for user:alice | kubectl apply -f -
  ktriage permissions --only etcd,'webhook-*'
  ktriage permissions --check --as system:serviceaccount:ops:ktriage`,
		Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			chosen, err := a.Config.Named(sel.only)
			if err != nil {
				return err
			}
			who, err := permissions.ParseSubject(subject)
			if err != nil {
				return err
			}
			name = cmp.Or(name, permissions.NameFor(who))
			if problems := validation.IsDNS1123Subdomain(name); len(problems) > 0 {
				return usererr.Usagef("--name %q: want lower-case letters, digits, dashes and dots", name)
			}
			if err := to.ParseConfigMap(); err != nil {
				return err
			}
			needs := slices.Concat(permissions.ForChecks(chosen, namespaces...), to.Needs(cures))
			if eks {
				needs = append(needs, permissions.EKS()...)
			}
			var metricsAccount string
			if who != nil && !cmd.Flags().Changed("metrics-service-account") {
				f.MetricsAccount = cmp.Or(f.MetricsAccount, live.DefaultMetricsAccount)
			}
			if account := f.MetricsAccount; account.Name != "" {
				if account.Namespace == "" {
					return usererr.Usagef("--metrics-service-account %q: here it needs a namespace, as in ktriage/%s", account.Name, account.Name)
				}
				needs = append(needs, permissions.MetricsToken(account)...)
				metricsAccount = "---\n" + permissions.MetricsAccountYAML("ktriage-metrics-"+account.Namespace+"."+account.Name, account)
			}
			if probe.On {
				if err := probe.Validate(); err != nil {
					return err
				}
				needs = append(needs, permissions.Probe(probe.Namespace, needs)...)
			}
			switch {
			case !check && format != "yaml":
				return usererr.Usagef("-o %q: a role is written as yaml", format)
			case !check:
				if who != nil && principal.IsEverybody(who.Name) {
					a.Note("warning: %q includes every user or every pod; these roles would let them all read pod specs and kube-system's logs", who.Name)
				}
				_, err := fmt.Fprint(a.Stdout, permissions.YAMLNamed(name, needs, who)+metricsAccount)
				return err
			case subject != "":
				return usererr.Usagef("--check tests the kubeconfig's user; for another user, use --as instead of --for")
			case format != "yaml" && format != "json":
				return usererr.Usagef("-o %q: want json, or nothing", format)
			}
			needs = slices.DeleteFunc(needs, func(n permissions.Need) bool { return n.IsOptional })
			return a.checkPermissions(cmd, &f, needs, format == "json")
		},
	}
	f.add(cmd.Flags(), false)
	sel.add(cmd.Flags())
	cmd.Flags().BoolVar(&check, "check", false, "verify which of the permissions you have")
	cmd.Flags().StringVar(&subject, "for", "", "also bind the roles to `subject`: serviceaccount:NAMESPACE/NAME, user:NAME or group:NAME")
	cmd.Flags().StringVar(&name, "name", "", "`name` of the roles and their bindings (default ktriage, followed by the subject of --for)")
	cmd.Flags().StringSliceVar(&namespaces, "webhook-namespaces", nil, "also allow port-forwarding in these `namespaces`, to read the certificates of webhooks and extension API servers")
	cmd.Flags().StringVar(&to.ConfigMap, "to-configmap", "", "add permissions for report --to-configmap `NAMESPACE/NAME`")
	cmd.Flags().BoolVar(&to.Events, "events", false, "add permissions for the same flag of ktriage report")
	cmd.Flags().BoolVar(&to.OpenReports, "openreports", false, "add permissions for the same flag of ktriage report")
	cmd.Flags().BoolVar(&cures, "cures", false, "add permissions for etcd recipes: a Lease and Events")
	cmd.Flags().BoolVar(&probe.On, "probe", false, "add permissions for --probe, which can start any pod in its namespace")
	cmd.Flags().StringVar(&probe.Namespace, "probe-namespace", "default", probeNamespaceUsage)
	cmd.Flags().BoolVar(&eks, "eks", false, "add permissions for EKS's scheduler and controller manager metrics")
	cmd.Flags().StringVarP(&format, "output", "o", "yaml", "yaml for roles; json or a plain list with --check")
	return cmd
}

func (a *app) checkPermissions(cmd *cobra.Command, f *sourceFlags, needs []permissions.Need, asJSON bool) error {
	ds, err := query.Permissions(cmd.Context(), a.Env, f.options(), needs)
	if err != nil {
		return err
	}
	var out form
	if asJSON {
		out.format = "json"
	}
	if err := out.write(a, map[string]any{"rights": ds}, func(bool) string { return permissions.Text(ds) }); err != nil {
		return err
	}
	missing, unknown := permissions.Count(ds)
	if missing+unknown == 0 {
		return nil
	}
	err = fmt.Errorf("%d of %d permissions are missing, %d could not be checked", missing, len(needs), unknown)
	if missing == 0 {
		return err
	}
	return usererr.Hint(err, "an administrator can grant them: ktriage permissions --for KIND:NAME | kubectl apply -f -")
}
