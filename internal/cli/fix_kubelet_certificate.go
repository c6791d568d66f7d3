package cli

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/maintain/kubeletcert"
	"github.com/ktriage/ktriage/internal/maintain/objectedit"
	"github.com/ktriage/ktriage/internal/maintain/remoteedit"
	"github.com/ktriage/ktriage/internal/maintain/txn"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func (a *app) fixKubeletCertificate() *cobra.Command {
	var f editFlags
	var isAsked bool
	cmd := &cobra.Command{
		Use:   string(edit.KubeletCertificate),
		Short: "Replace the expired client certificate of a worker's kubelet",
		Long: `Have the cluster sign the kubelet's client certificate again, install it and
restart the kubelet. The node needs no CA key, and no private key is sent.

It needs a kubeconfig that may approve CertificateSigningRequests. Name one
node with --ssh, or run it as root on the node.

` + editExitCodes,
		Example:           "  ktriage fix kubelet-certificate --ssh=worker-1",
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) > 0 || len(f.hosts) > 1 {
				return usererr.Usagef("expected no argument, and at most one host for --ssh")
			}
			switch err := f.checkNodes(cmd); {
			case err != nil:
				return err
			case isAsked:
				return a.printKubeletRequest(cmd.Context(), &f)
			case len(f.changes) > 0:
				return a.editOnNodes(cmd, &f, &edit.File{Kind: edit.Credentials, Changes: f.changes})
			}
			return a.perform(cmd.Context(), &f, func(c *objectedit.Cluster, _ string) (txn.Action, error) {
				return a.kubeletRenewal(cmd, &f, c), nil
			})
		},
	}
	f.addCluster(cmd)
	fs := cmd.Flags()
	fs.StringSliceVar(&f.hosts, "ssh", nil, "renew the certificate of this `host`, with ssh and sudo -n")
	fs.BoolVar(&isAsked, "request", false, "be the far end of --ssh, and print the node's certificate request")
	f.addChanges(fs, edit.InstallCertificate)
	_ = fs.MarkHidden("request")
	_ = fs.MarkHidden(string(edit.InstallCertificate))
	addPeer(fs, &f.peer)
	return cmd
}

func (a *app) printKubeletRequest(ctx context.Context, f *editFlags) error {
	if err := a.selectNode(ctx, &f.recipeFlags, true); err != nil {
		return edited(err)
	}
	request, err := a.editedNode(f).KubeletRequest()
	if errors.Is(err, txn.ErrNoChange) {
		return coded{err, remoteedit.ExitNothing}
	}
	fmt.Fprintln(a.Stdout, base64.StdEncoding.EncodeToString(request))
	return edited(err)
}

func (a *app) kubeletRenewal(cmd *cobra.Command, f *editFlags, c *objectedit.Cluster) *kubeletcert.Renewal {
	ask := func(ctx context.Context) ([]byte, error) {
		if len(f.hosts) == 0 {
			return a.editedNode(f).KubeletRequest()
		}
		a.wanted = a.wanted.With(a.api.Identify(ctx))
		return askOverSSH(ctx, f.hosts[0], edit.KubeletCertificate, append(a.farEndFlags(), "--request")...)
	}
	install := func(chain []byte) error {
		f.yes = true // the operator has confirmed the renewal
		change := edit.Change{Op: edit.InstallCertificate, Name: base64.StdEncoding.EncodeToString(chain)}
		return a.editOnNodes(cmd, f, &edit.File{Kind: edit.Credentials, Changes: []edit.Change{change}})
	}
	return &kubeletcert.Renewal{Cluster: c, Ask: ask, Install: install}
}
