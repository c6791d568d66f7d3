package edit

import "strconv"

// HelmHistoryCommand is the subcommand of ktriage fix that prunes a [HelmHistory].
const HelmHistoryCommand = "helm-history"

// KeptRevisions is how many of the newest revisions each release keeps by default.
const KeptRevisions = 3

// A HelmHistory selects the stored revisions of Helm releases, in order to delete the old ones.
type HelmHistory struct {
	// Namespace and Release are empty for all.
	Namespace, Release string
	// InConfigMaps is for HELM_DRIVER=configmap. By default, Helm stores Secrets.
	InConfigMaps bool
	// Kept is how many of the newest revisions each release keeps. Zero stands for [KeptRevisions].
	Kept int
}

// Args returns the arguments of the command.
func (h *HelmHistory) Args() []string {
	args := []string{"fix", HelmHistoryCommand}
	if h.Release != "" {
		args = append(args, h.Release)
	}
	if h.InConfigMaps {
		args = append(args, "--configmaps")
	}
	if h.Kept != 0 {
		args = append(args, "--history-max", strconv.Itoa(h.Kept))
	}
	return append(args, namespaceArgs(h.Namespace)...)
}
