package fileedit

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"time"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/collectors/live/machine"
	"github.com/ktriage/ktriage/internal/analysis/filesettings"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/live/cri"
)

// A kubelet that has not reached the API server since it started stops no pod, so it does not replace a static pod whose
// manifest has changed. That is the state after a reboot or a restart of the kubelet during an outage. Only another restart ends it.
// Source: deletePod and sourcesReady in k8s.io/kubernetes/pkg/kubelet/kubelet.go.

// stuckAfter is how long a kubelet may take to replace a static pod: the default grace period of 30 seconds, and a margin.
const stuckAfter = 40 * time.Second

// mayRestartKubeletFor reports whether a stuck kubelet may be restarted to replace a pod. The new pod starts before the
// old one is stopped, so one that runs must be unhealthy and keep no data.
func (n *Node) mayRestartKubeletFor(in part) bool {
	if n.systemctl == nil || in.sandbox == "" {
		return false
	}
	isStateless := slices.Contains([]host.Role{host.APIServer, host.Controllers, host.Scheduler}, in.pod.Role())
	return !in.running || (isStateless && !in.ok())
}

// kubeletIsStuck reports whether the kubelet is still trying to register its node. Such a kubelet manages no pods of the API
// server, so a restart does not change what it admits. Source: registerWithAPIServer in k8s.io/kubernetes/pkg/kubelet.
func (n *Node) kubeletIsStuck(ctx context.Context) bool {
	if n.unitJournal == nil {
		return false
	}
	log := n.unitJournal(ctx, kubeletUnit)
	if bytes.LastIndex(log, []byte("Unable to register node with API server")) <= bytes.LastIndex(log, []byte("Successfully registered node")) {
		return false
	}
	_, err := n.askAPI(ctx, n.kubelet, "/api")
	return err != nil && ctx.Err() == nil
}

// needsKubeletRestart reports whether only a restart of the kubelet will replace a pod that has been outdated since a time.
func (n *Node) needsKubeletRestart(ctx context.Context, in part, since time.Time) bool {
	return time.Since(since) >= n.stuckAfter && n.mayRestartKubeletFor(in) && n.kubeletIsStuck(ctx)
}

// AwaitReplacement waits until the kubelet has given up the stopped static pod with a name, whose manifest was replaced.
// It restarts a stuck kubelet, and stops waiting for any other after twice the usual time.
func (n *Node) AwaitReplacement(ctx context.Context, name string) error {
	files, err := n.manifestsOf(name)
	if err != nil || len(files) != 1 || files[0].pod == nil {
		return err
	}
	var old string
	began := time.Now()
	return n.pollUntil(ctx, func(ctx context.Context) (bool, error) {
		parts, err := n.instances(ctx, files[0].pod)
		now := parts[0]
		if old == "" {
			old = now.sandbox
		}
		switch {
		case err != nil, now.sandbox != old, now.running, !n.mayRestartKubeletFor(now):
			return true, err
		case n.needsKubeletRestart(ctx, now, began):
			return true, n.restartStuckKubelet(ctx, now.pod, old)
		}
		return time.Since(began) >= 2*n.stuckAfter, nil
	})
}

// restartStuckKubelet restarts a kubelet that keeps the outdated sandbox of a pod, and stops that sandbox once
// there is a new one. It returns an error if the restart would load any other change.
func (n *Node) restartStuckKubelet(ctx context.Context, pod *content.Pod, sandbox string) error {
	if reason := n.whyKubeletRestartDiffers(pod.Name); reason != "" {
		return fmt.Errorf("a kubelet that started without the API server replaces %s only after systemctl restart kubelet, "+
			"which ktriage has not run because %s", pod.Name, reason)
	}
	if n.Note != nil {
		n.Note("restarting the kubelet, which cannot reach the API server and has not replaced %s", pod.Name)
	}
	// A rollback has to know which content the kubelet runs, so an interrupt waits for the new sandbox.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*kubeletStart)
	defer cancel()
	n.hasRestartedStuckKubelet = true
	if err := n.restartUnit(ctx, kubeletUnit); err != nil {
		return fmt.Errorf("restart the kubelet: %w", err)
	}
	if err := n.awaitKubelet(ctx); err != nil {
		return fmt.Errorf("the restarted kubelet does not run: %w", err)
	}
	err := n.pollUntil(ctx, func(ctx context.Context) (bool, error) {
		parts, _ := n.instances(ctx, pod) // the next poll asks again
		return parts[0].sandbox != "" && parts[0].sandbox != sandbox, nil
	})
	if err != nil {
		return fmt.Errorf("the restarted kubelet has not started %s", pod.Name)
	}
	return n.stopSandbox(ctx, sandbox)
}

// whyKubeletRestartDiffers returns a clause if a restart of the kubelet may do more than load the manifest of one pod.
func (n *Node) whyKubeletRestartDiffers(podName string) string {
	service, dropIns, isInstalled := machine.DescribeService(machine.Config{Root: string(n.root)}, host.Kubelet, kubeletUnit)
	switch {
	case !isInstalled || n.kubeletStarted.IsZero():
		return "it does not run as " + kubeletUnit
	case n.kubeletFlag("config-dir", "") != "":
		return "the files in its --config-dir may have changed"
	case !n.kubeconfigLoads(n.kubelet):
		return n.kubelet + " cannot be loaded"
	case n.kubeletCertificateHasExpired(): // it would then need a bootstrap kubeconfig, which kubeadm deletes
		return "its client certificate has expired"
	}
	for _, name := range slices.Sorted(maps.Keys(cmdline.Values(n.kubeletArgs))) { // an environment file may be gone
		if !slices.ContainsFunc(service.Flags, func(a host.Assignment) bool { return a.Name == "--"+name }) {
			return "it would lose --" + name
		}
	}
	files := slices.Concat([]string{n.kubeletConfig, n.kubelet, service.Fragment}, dropIns, slices.Sorted(maps.Keys(service.Modified)))
	for _, dropIn := range dropIns {
		files = append(files, path.Dir(dropIn)) // it changes when a drop-in is removed
	}
	files = append(files, n.kubeletTLSFiles()...)
	if len(n.kubeletArgs) > 0 && path.IsAbs(n.kubeletArgs[0]) {
		files = append(files, n.kubeletArgs[0])
	}
	manifests, err := n.readManifests(n.manifests)
	if err != nil {
		return "a manifest cannot be read"
	}
	for _, m := range manifests {
		if m.pod == nil || m.pod.Name != podName {
			files = append(files, m.path)
		}
	}
	for _, file := range files {
		info, err := os.Stat(n.resolve(file))
		if err != nil || changeTime(info).After(n.kubeletStarted.Add(startTimeError)) {
			return file + " has changed since the kubelet started"
		}
	}
	return ""
}

func (n *Node) kubeletCertificateHasExpired() bool {
	config, err := n.restConfig(n.kubelet)
	if err != nil || rest.LoadTLSFiles(config) != nil {
		return false
	}
	chain, err := cert.ParseCertsPEM(config.CertData)
	return err == nil && time.Now().After(chain[0].NotAfter)
}

// kubeletTLSFiles returns the files without which the kubelet's server does not start.
func (n *Node) kubeletTLSFiles() []string {
	config, _ := n.read(n.kubeletConfig) // the caller examines that file too
	settings := filesettings.OfDocument(config)
	return slices.DeleteFunc([]string{
		n.kubeletFlag("client-ca-file", settings.Value("authentication.x509.clientCAFile")),
		n.kubeletFlag("tls-cert-file", settings.Value("tlsCertFile")),
		n.kubeletFlag("tls-private-key-file", settings.Value("tlsPrivateKeyFile")),
	}, func(file string) bool { return file == "" })
}

// stopSandbox stops a pod that the restarted kubelet does not know. Its containers would keep their ports, and a rollback
// would reuse the sandbox, which would then not be the pod's newest.
func (n *Node) stopSandbox(ctx context.Context, sandbox string) error {
	const graceSeconds = 5
	return n.runtime(func(conn cri.Conn) error {
		pods, err := conn.Pods(ctx)
		if err != nil {
			return err
		}
		for _, pod := range pods {
			for _, container := range pod.Containers {
				if pod.ID != sandbox || !container.Running {
					continue
				}
				if err := conn.Stop(ctx, container.ID, graceSeconds); err != nil {
					return err
				}
			}
		}
		return conn.StopSandbox(ctx, sandbox)
	})
}
