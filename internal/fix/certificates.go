package fix

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"

	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/run"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/kubeletcert"
	"github.com/ktriage/ktriage/remediate/remoteedit"
	"github.com/ktriage/ktriage/remediate/txn"
)

const kubeadmPKI = "/etc/kubernetes/pki"

func (x *Fixer) renewAdminCertificate(ctx context.Context, renewal *edit.AdminRenewal) error {
	if len(x.hosts) > 1 {
		return usererr.Usagef("expected at most one host for --ssh")
	}
	sign := func(ctx context.Context, der []byte) ([]byte, error) {
		if len(x.hosts) == 0 {
			return signAdminCert(kubeadmPKI, der, x.Now())
		}
		return askOverSSH(edit.AdminCertificate, "--sign="+base64.StdEncoding.EncodeToString(der))(ctx, x.hosts[0])
	}
	if renewal.ToSign != nil {
		der, err := sign(ctx, renewal.ToSign)
		fmt.Fprintln(x.Stdout, base64.StdEncoding.EncodeToString(der))
		return err
	}
	if _, err := x.SelectCluster(ctx); err != nil {
		return err
	}
	x.api = nil // only the user's own file changes
	user, err := currentUser(&x.Source.Kube)
	if err != nil {
		return err
	}
	return x.runner("").Perform(ctx, &adminCertRenewal{User: user, Sign: sign})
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

func (x *Fixer) renewKubeletCertificate(ctx context.Context, renewal *edit.KubeletRenewal) error {
	if renewal.OnlyRequests {
		return x.printKubeletRequest(ctx)
	}
	c, _, err := x.openCluster(ctx)
	if err != nil {
		return err
	}
	action := x.renewalHere(ctx)
	if len(x.hosts) > 0 {
		action = x.renewalOnHosts(ctx)
	}
	action.Cluster = c
	return x.runner(c.Journal).Perform(ctx, action)
}

// The Install functions below use ctx, and not that of the action: each edit has its own time limit.

func (x *Fixer) renewalHere(ctx context.Context) *kubeletcert.Renewal {
	return &kubeletcert.Renewal{
		Hosts: []string{""},
		Ask:   func(context.Context, string) ([]byte, error) { return x.editedNode().KubeletRequest() },
		Install: func(hosts []string, sign kubeletcert.Signer) error {
			chain, err := sign(ctx, hosts[0])
			if err != nil {
				return err
			}
			x.Yes = true // the operator has confirmed the renewal
			return x.editOnNodes(ctx, installation(chain))
		},
	}
}

func (x *Fixer) renewalOnHosts(ctx context.Context) *kubeletcert.Renewal {
	x.Wanted = x.Wanted.With(x.api.Identify(ctx))
	return &kubeletcert.Renewal{
		Hosts: x.hosts,
		Ask:   askOverSSH(edit.KubeletCertificate, append(x.farEndFlags(), "--request")...),
		Install: func(hosts []string, sign kubeletcert.Signer) error {
			editFor := func(ctx context.Context, host string) ([]string, error) {
				chain, err := sign(ctx, host)
				return installation(chain).Args()[2:], err
			}
			x.hosts = hosts
			// The cluster signs only for a kubelet whose certificate has expired, and which does not renew its Lease.
			return x.onHosts(ctx, remoteedit.Command{Name: "fix " + edit.KubeletCertificate, EditFor: editFor, AreDown: true, IsConfirmed: true}, nil)
		},
	}
}

func installation(chain []byte) *edit.File {
	change := edit.Change{Op: edit.InstallCertificate, Name: base64.StdEncoding.EncodeToString(chain)}
	return &edit.File{Kind: edit.Credentials, Changes: []edit.Change{change}}
}

func (x *Fixer) printKubeletRequest(ctx context.Context) error {
	if err := x.selectNode(ctx, true); err != nil {
		return err
	}
	request, err := x.editedNode().KubeletRequest()
	if errors.Is(err, txn.ErrNoChange) {
		return nothingOnNode(err.Error())
	}
	fmt.Fprintln(x.Stdout, base64.StdEncoding.EncodeToString(request))
	return err
}
