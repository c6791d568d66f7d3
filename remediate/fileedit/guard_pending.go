package fileedit

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strconv"
	"time"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/internal/ui/usererr"
)

// anyProgram makes checkNoUnfinishedEdit count the edits of all programs.
const anyProgram = ""

// checkNoUnfinishedEdit refuses to make a program load files that an edit has written, and nobody has verified.
func (n *Node) checkNoUnfinishedEdit(program string) error {
	const unknown = "an edit may be unfinished: "
	edits := n.found.Edits
	switch {
	case edits == nil:
		return usererr.Hint(errors.New(unknown+journal.NodeDir+" cannot be read"), "run it as root")
	case edits.Unreadable != "":
		return errors.New(unknown + edits.Unreadable)
	}
	for _, other := range edits.Unfinished {
		// An edit of credentials names no program.
		if program == anyProgram || other.Program == "" || other.Program == program {
			return usererr.Hint(fmt.Errorf("edit %s of %s is unfinished", other.ID, other.Target),
				"end it first, with ktriage fix undo "+other.ID)
		}
	}
	return nil
}

func wouldNotSurvive(name string, cause error) error {
	return usererr.Hint(fmt.Errorf("%s would not survive a restart: %w", name, cause), restoreFirst)
}

// checkConfiguration refuses to restart a pod that could not load its configuration, or could not decrypt its Secrets.
func (e *Edit) checkConfiguration(ctx context.Context, in part) error {
	if err := e.checkConfigurationParses(in.pod); err != nil {
		return wouldNotSurvive(in.pod.Name, err)
	}
	if in.pod.Role() != host.APIServer {
		return nil
	}
	if err := e.checkReadsSecrets(ctx, in.pod); err != nil {
		return usererr.Hint(err, restoreFirst)
	}
	if !in.running {
		return nil
	}
	return e.node.checkKeysAreOnDisk(in.pod)
}

// checkKeysAreOnDisk refuses to stop a running API server that may hold the only copy of an encryption key.
// A key's name does not show that its secret is the same.
func (n *Node) checkKeysAreOnDisk(apiServer *content.Pod) error {
	inside := setting(apiServer, encryption)
	if inside == "" {
		return nil
	}
	file := apiServer.OnNode(inside)
	if _, isUsable := n.encryptionConfigOf(apiServer); !isUsable {
		cause := fmt.Errorf("--%s: %s is not a usable EncryptionConfiguration", encryption, cmp.Or(file, inside))
		return wouldNotSurvive(apiServer.Name, cause)
	}
	return n.checkKeysAreLoaded(apiServer)
}

const compareKeys = "the running process may hold the only copy of a key; compare the file with a backup or another " +
	"node's, restore each missing or changed key, and then restart the API server by hand, with crictl stop"

func reloadsKeys(apiServer *content.Pod) bool {
	reloads, _ := strconv.ParseBool(setting(apiServer, encryption+"-automatic-reload")) // it is off by default
	return reloads
}

// checkKeysAreLoaded refuses to stop a running API server whose encryption configuration was replaced after its start.
func (n *Node) checkKeysAreLoaded(apiServer *content.Pod) error {
	file := apiServer.OnNode(setting(apiServer, encryption))
	switch {
	case file == "" || reloadsKeys(apiServer):
		return nil
	case n.startOf(host.APIServer).IsZero():
		refusal := fmt.Errorf("%s may have changed since %s started, at an unknown time", file, apiServer.Name)
		return usererr.Hint(refusal, "run ktriage as root on the node itself, where it sees the process")
	case n.wasReplacedSinceStart(file, host.APIServer):
		return usererr.Hint(fmt.Errorf("%s has changed since %s started", file, apiServer.Name), compareKeys)
	}
	return nil
}

// startOf returns when a component's process started, or zero if that is unknown.
func (n *Node) startOf(role host.Role) time.Time {
	processes := n.found.Of(role)
	if len(processes) == 0 {
		return time.Time{}
	}
	return processes[0].Started
}

// isSinceStart reports whether a time is known to be after the start of a component.
func (n *Node) isSinceStart(t time.Time, role host.Role) bool {
	started := n.startOf(role)
	return !started.IsZero() && t.After(started.Add(startTimeError))
}

// wasTouchedSinceStart reports whether a file, or the link to it, has had any change since a component started.
// That includes a new mode or owner.
func (n *Node) wasTouchedSinceStart(file string, role host.Role) bool {
	return slices.ContainsFunc([]string{n.resolve(file), n.root.Path(file)}, func(name string) bool {
		info, err := os.Lstat(name)
		return err == nil && n.isSinceStart(changeTime(info), role)
	})
}

// wasReplacedSinceStart leaves out a new mode or owner. Unlike a file that is moved in, those do not modify the
// directory.
func (n *Node) wasReplacedSinceStart(file string, role host.Role) bool {
	isModified := func(name string) bool {
		info, err := os.Stat(name)
		return err == nil && n.isSinceStart(info.ModTime(), role)
	}
	places := []string{n.resolve(file), path.Dir(n.resolve(file)), path.Dir(n.root.Path(file))}
	return n.wasTouchedSinceStart(file, role) && slices.ContainsFunc(places, isModified)
}

// checkPendingMember refuses to bring up the kubelet or the runtime if a running etcd could then be replaced by one
// with other data. Its manifest may have changed while nothing applied it.
func (n *Node) checkPendingMember(m manifest, in part) error {
	const hint = "compare the manifest's flags and volumes with the running container, and restore it if they differ; " +
		"otherwise repair and start the service by hand"
	var difference error
	switch name := m.pod.Name; {
	case !startedWith(in.args, m.pod):
		difference = fmt.Errorf("%s runs with other flags than %s has", name, m.path)
	case name == string(host.Etcd) && n.wasTouchedSinceStart(m.path, host.Etcd):
		// The flags do not show another hostPath, and a runtime that is down reports no flags.
		difference = fmt.Errorf("%s has changed since %s started", m.path, name)
	default:
		return nil
	}
	if err := n.checkEtcdStart(m.pod); err != nil {
		return err
	}
	if keepsDataInContainer(m.pod) {
		return dataInContainer(m.pod.Name)
	}
	if !n.runsOnDataOf(m.pod) {
		return usererr.Hint(fmt.Errorf("%w, and may come back with other data", difference), hint)
	}
	return nil
}

// runsOnDataOf reports whether a running etcd is seen to use the directories of the node that a manifest gives it.
func (n *Node) runsOnDataOf(pod *content.Pod) bool {
	usesSame := func(p host.Process, flag string) bool {
		present, _ := p.Flag(flag)
		next := setting(pod, flag)
		if present == "" || next == "" {
			return present == next && flag != "data-dir"
		}
		used, err := os.Stat(n.root.Path(path.Join("/proc", strconv.Itoa(p.PID), "root", present)))
		wanted, wantedErr := os.Stat(n.resolve(pod.OnNode(next)))
		return err == nil && wantedErr == nil && os.SameFile(used, wanted)
	}
	return slices.ContainsFunc(n.found.Processes, func(p host.Process) bool {
		return p.Role == host.Etcd && usesSame(p, "data-dir") && usesSame(p, "wal-dir")
	})
}

// keyPairFlags has the flags that name a certificate and its key.
var keyPairFlags = []struct{ cert, key string }{
	{"tls-cert-file", "tls-private-key-file"},
	{"etcd-certfile", "etcd-keyfile"},
	{"kubelet-client-certificate", "kubelet-client-key"},
	{"proxy-client-cert-file", "proxy-client-key-file"},
	{"cluster-signing-cert-file", "cluster-signing-key-file"},
	{"cluster-signing-kubelet-client-cert-file", "cluster-signing-kubelet-client-key-file"},
	{"cluster-signing-kubelet-serving-cert-file", "cluster-signing-kubelet-serving-key-file"},
	{"cluster-signing-kube-apiserver-client-cert-file", "cluster-signing-kube-apiserver-client-key-file"},
	{"cluster-signing-legacy-unknown-cert-file", "cluster-signing-legacy-unknown-key-file"},
	{"cert-file", "key-file"},
	{"client-cert-file", "client-key-file"},
	{"peer-cert-file", "peer-key-file"},
	{"peer-client-cert-file", "peer-client-key-file"},
}

// checkKeyPairs returns an error for a certificate and key in a pod's flags that cannot be loaded together.
func (n *Node) checkKeyPairs(pod *content.Pod) error {
	for _, flags := range keyPairFlags {
		cert := setting(pod, flags.cert)
		key := setting(pod, flags.key)
		if cert == "" || key == "" {
			continue
		}
		cert = pod.OnNode(cert)
		key = pod.OnNode(key)
		if cert == "" || key == "" { // they are not files of the node
			continue
		}
		if _, err := tls.LoadX509KeyPair(n.resolve(cert), n.resolve(key)); err != nil {
			return fmt.Errorf("--%s: %s and %s cannot be loaded as a pair: %w", flags.cert, cert, key, err)
		}
	}
	return nil
}

// kubeconfigLoads reports whether a client can be built from a kubeconfig. An error could quote a key.
func (n *Node) kubeconfigLoads(file string) bool {
	config, err := n.restConfig(file)
	if err != nil || rest.LoadTLSFiles(config) != nil {
		return false
	}
	if config.CertFile != "" || len(config.CertData) > 0 {
		if _, err := tls.X509KeyPair(config.CertData, config.KeyData); err != nil {
			return false
		}
	}
	_, err = rest.TLSConfigFor(config)
	return err == nil
}
