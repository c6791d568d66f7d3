package fileedit

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/edit/content"
	"github.com/ktriage/ktriage/internal/kube/cmdline"
	"github.com/ktriage/ktriage/internal/model/safety"
	"github.com/ktriage/ktriage/internal/ui/usererr"
	"github.com/ktriage/ktriage/remediate/txn"
)

func (r *restartEdit) review(ctx context.Context, d txn.Direction) review {
	if r.service != nil {
		result := r.service.review(ctx, d)
		if result.otherRefusal == nil {
			result.otherRefusal = r.checkKubeletCredentials(d)
		}
		return result
	}
	result := r.reviewRestarts(ctx, d)
	if result.restartRefusal == nil {
		result.otherRefusal = r.checkPodComesBack(ctx, r.before[r.podName])
	}
	return result
}

// checkPodComesBack refuses to stop a container that the kubelet would not start again as it was.
func (r *restartEdit) checkPodComesBack(ctx context.Context, in part) error {
	const hint = "ktriage doctor on this node shows why"
	switch {
	case in.pod == nil:
		return fmt.Errorf("%s: %w", r.mainFile, txn.ErrChanged)
	case len(in.runs) == 0:
		return usererr.Hint(fmt.Errorf("the kubelet has created no container of %s", r.podName), hint)
	case in.running && !startedWith(in.args, in.pod):
		return usererr.Hint(fmt.Errorf("%s runs with other flags than %s has", r.podName, r.mainFile), hint)
	case keepsDataInContainer(in.pod):
		return dataInContainer(r.podName)
	}
	if err := r.checkConfiguration(ctx, in); err != nil {
		return err
	}
	if in.ok() {
		if err := r.node.checkKeyPairs(in.pod); err != nil {
			return wouldNotSurvive(r.podName, err)
		}
	}
	if in.pod.Role() != host.APIServer {
		return nil
	}
	// The API server would connect to the same etcd without the restart.
	return r.checkStoreBeforeStart(ctx, r.node.storeOf(in.pod), safety.Recoverable)
}

// checkKubeletCredentials refuses to restart a working kubelet whose kubeconfig has broken since it was loaded.
func (r *restartEdit) checkKubeletCredentials(d txn.Direction) error {
	file := cmdline.Values(r.kubeletSetup().args(d))["kubeconfig"]
	if r.service.unit != kubeletUnit || !r.before[kubelet].ok() || file == "" || r.node.kubeconfigLoads(file) {
		return nil
	}
	return wouldNotSurvive(kubelet, fmt.Errorf("%s, or a certificate or key that it names, cannot be loaded", file))
}

// documentExtensions are those of the YAML and JSON files that components read, such as kubeconfigs and audit policies.
var documentExtensions = []string{".yaml", ".yml", ".json", ".conf"}

// checkConfigurationParses returns an error for a file that a flag of a pod names, and that cannot be parsed.
// It skips the files that the edit replaces.
func (e *Edit) checkConfigurationParses(pod *content.Pod) error {
	for _, f := range cmdline.Effective(pod.Args()) {
		file := pod.OnNode(f.Value)
		if !host.IsInputFile(f.Name, f.Value) || !slices.Contains(documentExtensions, path.Ext(file)) {
			continue
		}
		if e.writes(file) {
			continue
		}
		text, _ := e.node.read(file) // checkInputs reports a missing file
		if text != nil && !content.IsValid(host.ComponentFile, text) {
			return fmt.Errorf("--%s: %s cannot be parsed", f.Name, file)
		}
	}
	return nil
}

func (r *restartEdit) checkStart(v view, d txn.Direction) error {
	if r.service == nil {
		return r.node.checkEtcdStart(v[r.podName].pod)
	}
	return r.service.checkStart(v, d)
}

func dataInContainer(name string) error {
	return fmt.Errorf("the data directory of %s is not on a hostPath volume, so it may start empty", name)
}

func (r *restartEdit) hold(context.Context, view, txn.Direction) error {
	return errors.New(r.whyFinal())
}

// whyNothingToUndo applies to the entry of a restart whose process was killed.
func (r *restartEdit) whyNothingToUndo(context.Context) string { return r.whyFinal() }

func (r *restartEdit) whyFinal() string { return "a restart changes no file" }
