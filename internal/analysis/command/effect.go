package command

import (
	"cmp"

	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/internal/edit"
)

// effects holds the words that have an effect on every distribution. Its keys are those of a dictionary.
var effects = map[string]effect.Kind{
	"restore-etcd": effect.Restore, "restore-runbook": effect.Restore, "restore-alone": effect.Restore,
	"restore-survivor": effect.Restore, "restore-survivor-file": effect.Restore,
	"replace-member": effect.RebuildMember, "remove-corrupt-member": effect.RebuildMember,
	"kubeadm-manifest": effect.RegenerateManifest, "kubeadm-manifest etcd": effect.BootstrapEtcd,
	"flags": effect.EditManifest, "flags etcd": effect.RestartMember, "restart etcd": effect.RestartMember,
	"start-kubelet": effect.StartPods, "restart kubelet": effect.StartPods,
}

func effectOf(word, firstArgument string) effect.Kind {
	return cmp.Or(effects[word+" "+firstArgument], effects[word])
}

// loss returns the effect of a call that loses data, or "". No remedy has to declare it.
func (c Call) loss() effect.Kind {
	switch {
	case c.Recipe() == edit.RemoveMember:
		return effect.RemoveMember
	case c.Recipe() == edit.ReplaceMember:
		return effect.RebuildMember
	case c.Is("fix", edit.RestoreCommand), c.Is("etcd", "restore-runbook"):
		return effect.Restore
	}
	return ""
}

// restartsOf returns the programs that a word restarts.
func restartsOf(word, firstArgument string) []string {
	switch word {
	case "restart", "flags", "limits", "kubeadm-manifest":
		return []string{firstArgument}
	case "renew-certs":
		return []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler"}
	}
	return nil
}

// logOf returns the program whose log a word prints, or "".
func logOf(word, firstArgument string) string {
	switch word {
	case "logs", "log", "ended", "container-log", "journalctl": // the last has an argument only to say whose journal it reads
		return firstArgument
	case "kubelet-log":
		return "kubelet"
	}
	return ""
}

func showsStatus(word string) bool { return word == "containers" || word == "kubelet-status" }
