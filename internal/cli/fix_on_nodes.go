package cli

import (
	"github.com/spf13/cobra"

	"github.com/ktriage/ktriage/internal/edit"
)

const fileEditHelp = `
Run it as root on the node, or add --ssh to edit nodes one at a time. The
previous content is restored if the instance does not become healthy, if
something that worked stops working, or on Ctrl-C.

The functions that the edit can break are tested before and after it, which
may create a temporary ConfigMap and Deployment. If one cannot be tested,
the edit is kept as "not verified", and --ssh asks before the next node.

` + editExitCodes

func (a *app) fixManifest() *cobra.Command {
	return a.nodeCommand(&cobra.Command{
		Use:   "manifest POD",
		Short: "Edit a static pod manifest, verify, and restore it on failure",
		Long: `Show the diff of a static pod manifest, ask, and replace the file. Flags, image,
limits and mounts are those of the component's own container. Copies that
define the same pod are moved out of the directory. Once all nodes have the
edit, kubeadm-config gets it too, so that kubeadm upgrade keeps it.
` + fileEditHelp,
		Example: `  ktriage fix manifest kube-apiserver --set-flag max-requests-inflight=800
  ktriage fix manifest kube-scheduler --remove-flag port --ssh=cp-1,cp-2
  ktriage fix manifest etcd --remove-limit memory --dry-run`,
		ValidArgs: []string{"etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"},
	})
}

func (a *app) fixKubeconfig() *cobra.Command {
	return a.nodeCommand(&cobra.Command{
		Use:   "kubeconfig NAME",
		Short: "Edit a component's kubeconfig, verify, and restore it on failure",
		Long: `Show the diff of /etc/kubernetes/NAME.conf, ask, replace the file and restart
what reads it. The API server must then accept the kubeconfig.
` + fileEditHelp,
		Example:   `  ktriage fix kubeconfig kubelet --set-server https://10.0.0.10:6443`,
		ValidArgs: []string{"kubelet", "scheduler", "controller-manager", "admin"},
	})
}

func (a *app) fixKubeletConfig() *cobra.Command {
	return a.nodeCommand(&cobra.Command{
		Use:   "kubelet-config",
		Short: "Edit the kubelet's configuration, verify, and restore it on failure",
		Long: `Show the diff of the KubeletConfiguration, ask, replace the file and restart the
kubelet. Once all nodes have the edit, the ConfigMap kubelet-config gets it too,
so that kubeadm upgrade keeps it.
` + fileEditHelp,
		Example:           `  ktriage fix kubelet-config --set staticPodPath=/etc/kubernetes/manifests`,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}

func (a *app) fixComponentConfig() *cobra.Command {
	return a.nodeCommand(&cobra.Command{
		Use:   "component-config POD",
		Short: "Edit the scheduler's configuration or the audit policy",
		Long: `Show the diff of the file that kube-scheduler's --config or kube-apiserver's
--audit-policy-file names, ask, replace the file and restart the component.
` + fileEditHelp,
		Example:   `  ktriage fix component-config kube-apiserver --set apiVersion=audit.k8s.io/v1`,
		ValidArgs: []string{"kube-scheduler", "kube-apiserver"},
	})
}

func (a *app) fixService() *cobra.Command {
	return a.nodeCommand(&cobra.Command{
		Use:   string(edit.Service) + " NAME",
		Short: "Edit the kubelet's flags or the container runtime's configuration",
		Long: `Show the diff of the files that have the settings, ask, replace them and restart
the service. A flag can be in the unit, a drop-in or an environment file.
The key SystemdCgroup stands for that option of containerd's default runtime.
` + fileEditHelp,
		Example: `  ktriage fix service kubelet --remove-flag pod-infra-container-image
  ktriage fix service containerd --set-runtime-key disabled_plugins=
  ktriage fix service containerd --set-runtime-key SystemdCgroup=true`,
		ValidArgs: edit.Services,
	})
}

func (a *app) fixRestartComponent() *cobra.Command {
	return a.nodeCommand(&cobra.Command{
		Use:   string(edit.RestartComponent) + " NAME",
		Short: "Start or restart a component, the kubelet or the runtime",
		Long: `Restart a static pod of the control plane, the kubelet or the container runtime
of a kubeadm node, and verify that it works. A stopped service is started. Run
it as root on the node, or add --ssh to go through nodes one at a time.

It refuses a restart that would cost etcd its quorum, start etcd without its
data, or load a configuration file that is missing or cannot be parsed. It
changes no file, so there is nothing to undo.

With --exited in place of NAME, it stops nothing. It starts an API server,
controller manager or scheduler that has exited and waits in its back-off.
The logs of a component's earlier runs are saved in /var/lib/ktriage/logs.

` + editExitCodes,
		Example: `  ktriage fix restart kube-apiserver --ssh=cp-1,cp-2
  ktriage fix restart kubelet
  ktriage fix restart --exited
  ktriage fix restart containerd --dry-run`,
		ValidArgs: []string{
			"kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd", "kubelet", "containerd", "crio",
		},
	})
}

func (a *app) fixCredentials() *cobra.Command {
	return a.nodeCommand(&cobra.Command{
		Use:   string(edit.Credentials) + " --" + string(edit.Renew),
		Short: "Renew kubeadm's certificates, and restart what reads them",
		Long: `Issue the certificates and kubeconfigs of a kubeadm control-plane node again,
with the subjects and names that they have, as kubeadm certs renew all does.
Then restart the components that do not reload them. The CAs and the kubelet's
own certificates stay as they are. The node must have the keys of its CAs.
` + fileEditHelp,
		Example: `  ktriage fix credentials --renew
  ktriage fix credentials --renew --ssh=cp-1,cp-2,cp-3`,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}

func (a *app) fixCNI() *cobra.Command {
	return a.nodeCommand(&cobra.Command{
		Use:   string(edit.CNI),
		Short: "Move out a leftover CNI configuration, or free leaked pod addresses",
		Long: `containerd loads only the first file of its CNI directory.
--remove-leftover moves that file into the journal if it cannot work and the
next one can. If Cilium has renamed the next one, it is brought back.

--release-leaked deletes the reservations of the host-local IPAM plugin that
belong to no sandbox and to no network namespace. Neither restarts anything.

Run it as root on the node, or add --ssh to go through nodes one at a time.

` + editExitCodes,
		Example: `  ktriage fix cni --remove-leftover /etc/cni/net.d/05-cilium.conflist --ssh=cp-1
  ktriage fix cni --release-leaked /var/lib/cni/networks/cbr0`,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}

func (a *app) fixUnit() *cobra.Command {
	return a.nodeCommand(&cobra.Command{
		Use:   string(edit.Unit) + " SERVICE",
		Short: "Hold back a systemd service that slows the control plane",
		Long: `Hold back a service until the next boot at most. Run it as root on the node, or
add --ssh to go through nodes one at a time. It prints the command that takes
the change back.

Other processes may wait for a daemon, such as an on-access scanner, so a daemon
only gets --lower-cpu-weight. --limit-cpu and --pause need a job, which a timer
or systemd-run has started. --stop needs a timer.

A CPU weight counts only within the service's slice. It helps an etcd or k3s that
runs as a service there, but no pod.

It refuses the services of Kubernetes, and the databases, storage servers, network
services and package managers that it knows by name. It stops no service that a
running unit requires. A timer that starts the service more than once an hour
is stopped too.

Exit codes: 0 done, 4 refused with nothing changed, 5 failed, 64 usage error.`,
		Example: `  ktriage fix unit backup.service --stop --ssh=cp-1
  ktriage fix unit fapolicyd.service --lower-cpu-weight
  ktriage fix unit virus-scan.service --limit-cpu 20%`,
		ValidArgsFunction: cobra.NoFileCompletions,
	})
}
