package cli

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/run/query"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) certs() *cobra.Command {
	var f sourceFlags
	var out form
	var many fleetFlags
	var nf nodeFlags
	cmd := &cobra.Command{
		Use:         "certs [FILE...]",
		Annotations: map[string]string{configured: "yes"},
		Short:       "List certificates by expiry date, with impact",
		Long: `List the control plane's certificates, the earliest expiry first: CAs, the
certificates served by API servers, scheduler, controller manager, etcd,
control-plane kubelets, webhooks and extension API servers, and the client
certificates available to this run. On a control-plane node or with --ssh, the
certificate files are included. Unreadable certificates are listed with the
reason.

Exit codes: 0, or 3 if no certificate could be read or no component answered.
To fail on expiry, use ktriage doctor.`,
		Example: `  ktriage certs
  ktriage certs -o json | jq '.certificates[] | select(.daysLeft < 30)'
  ktriage certs --ssh
  ktriage certs --contexts 'prod-*'
  ktriage certs --from incident.tar.gz`,
		Args: fileArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := out.check(); err != nil {
				return err
			}
			if many.asked() {
				return a.certsOfEach(cmd, &many, &out)
			}
			doc, err := query.Certs(cmd.Context(), a.Env, f.options(), nf.SSH)
			if err != nil {
				return err
			}
			doc.Tune(a.Config.Tuning)
			out.needsNoLogin = len(doc.Rows) > 0 // an expired one may be why the login fails
			if err := out.draw(a, doc); err != nil {
				return err
			}
			if len(doc.Rows) == 0 && doc.FromFiles {
				return usererr.Hint(fmt.Errorf("the files hold no certificate"),
					"for the output of kubeadm certs check-expiration, or x509 errors in a log, run: ktriage doctor FILE")
			}
			if len(doc.Rows) == 0 {
				return usererr.Hint(fmt.Errorf("no certificate could be read"), "see the list for the reasons")
			}
			if doc.IsUnreached {
				return run.ErrUnreached
			}
			return nil
		},
	}
	f.add(cmd.Flags(), true)
	many.addSelection(cmd.Flags())
	nf.addSSH(cmd.Flags())
	out.add(cmd.Flags(), "text", "json", "yaml")
	return cmd
}
