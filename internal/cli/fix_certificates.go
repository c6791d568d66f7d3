package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
)

func (a *app) fixAdminCertificate() *cobra.Command {
	f := new(editFlags)
	cmd := &cobra.Command{
		Use:   edit.AdminCertificate,
		Short: "Renew the certificate in your own copy of admin.conf",
		Long: `Have a kubeadm control-plane node sign your kubeconfig's client certificate
again, for a year. Only that certificate changes, and no private key is sent.
Name one node with --ssh, or run it as root on the node.

Exit codes: 0 done, 4 refused with nothing changed, 5 failed, 64 usage error.`,
		Example:           "  ktriage fix admin-certificate --ssh=cp-1",
		ValidArgsFunction: cobra.NoFileCompletions,
	}
	f.addCluster(cmd)
	cmd.Flags().StringSliceVar(&f.hosts, "ssh", nil, "use the CA of this `host`, with ssh and sudo -n")
	return a.withAction(cmd, f)
}

func (a *app) fixKubeletCertificate() *cobra.Command {
	f := new(editFlags)
	cmd := &cobra.Command{
		Use:   edit.KubeletCertificate,
		Short: "Replace the expired client certificates of workers' kubelets",
		Long: `Have the cluster sign the kubelet's client certificate again, install it and
restart the kubelet. The node needs no CA key, and no private key is sent.

It needs a kubeconfig that may approve CertificateSigningRequests. Name the
nodes with --ssh, or run it as root on a node. Valid certificates are skipped.

` + editExitCodes,
		Example:           "  ktriage fix kubelet-certificate --ssh=worker-1",
		ValidArgsFunction: cobra.NoFileCompletions,
	}
	f.addCluster(cmd)
	cmd.Flags().StringSliceVar(&f.hosts, "ssh", nil, "renew the certificates of these `hosts`, one at a time, with ssh and sudo -n")
	f.addPeer(cmd.Flags())
	return a.withAction(cmd, f)
}
