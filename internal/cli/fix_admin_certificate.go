package cli

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/admincert"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

const kubeadmPKI = "/etc/kubernetes/pki"

func (a *app) fixAdminCertificate() *cobra.Command {
	var f editFlags
	var toSign []byte
	cmd := &cobra.Command{
		Use:   string(edit.AdminCertificate),
		Short: "Renew the certificate in your own copy of admin.conf",
		Long: `Have a kubeadm control-plane node sign your kubeconfig's client certificate
again, for a year. Only that certificate changes, and no private key is sent.
Name one node with --ssh, or run it as root on the node.

Exit codes: 0 done, 4 refused with nothing changed, 5 failed, 64 usage error.`,
		Example:           "  ktriage fix admin-certificate --ssh=cp-1",
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 || len(f.hosts) > 1 {
				return usererr.Usagef("expected no argument, and at most one host for --ssh")
			}
			if err := f.checkNodes(cmd); err != nil {
				return err
			}
			sign := func(ctx context.Context, der []byte) ([]byte, error) {
				if len(f.hosts) == 0 {
					return admincert.Sign(kubeadmPKI, der, a.Now())
				}
				return askOverSSH(ctx, f.hosts[0], edit.AdminCertificate, "--sign="+base64.StdEncoding.EncodeToString(der))
			}
			if toSign != nil {
				der, err := sign(cmd.Context(), toSign)
				fmt.Fprintln(a.Stdout, base64.StdEncoding.EncodeToString(der))
				return edited(err)
			}
			if _, err := a.selectCluster(cmd.Context(), &f.source.Kube); err != nil {
				return err
			}
			a.api = nil // only the user's own file changes
			user, err := currentUser(&f.source.Kube)
			if err != nil {
				return edited(err)
			}
			return edited(a.runner(&f, "").Perform(cmd.Context(), &admincert.Renewal{User: user, Sign: sign}))
		},
	}
	f.addCluster(cmd)
	cmd.Flags().StringSliceVar(&f.hosts, "ssh", nil, "use the CA of this `host`, with ssh and sudo -n")
	cmd.Flags().BytesBase64Var(&toSign, "sign", nil, "be the far end of --ssh, and print this certificate's successor")
	_ = cmd.Flags().MarkHidden("sign")
	return cmd
}

func currentUser(kube *run.Kubeconfig) (*clientcmdapi.AuthInfo, error) {
	config, err := kube.ToRawKubeConfigLoader().RawConfig()
	if err != nil {
		return nil, err
	}
	current := cmp.Or(config.Contexts[cmp.Or(kube.Overrides.CurrentContext, config.CurrentContext)], clientcmdapi.NewContext())
	user := config.AuthInfos[cmp.Or(kube.Overrides.Context.AuthInfo, current.AuthInfo)]
	if user == nil {
		return nil, usererr.Hint(errors.New("found no kubeconfig context with a user"), "pass --kubeconfig FILE or --context NAME")
	}
	return user, nil
}
