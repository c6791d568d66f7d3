package edit

import "strings"

// PruneCommand is the subcommand of ktriage fix that makes a [Pruning].
const PruneCommand = "prune"

// KeptJobs is how many of the newest finished Jobs a pruning keeps.
const KeptJobs = 3

// JobsResource is the resource of Jobs, with its group.
const JobsResource = "jobs.batch"

// A Pruning selects finished Jobs, or the reports that a scanner keeps about other objects, in order to delete them.
type Pruning struct {
	// Resource is [JobsResource], or one for which [IsReportResource] holds.
	Resource string
	// Namespace is empty for all.
	Namespace string
	// Prefix and CronJob narrow the selection by the objects' names and by their owner.
	Prefix, CronJob string
	// WaitOnly deletes nothing. It waits for what the controllers still have to write after an earlier pruning of Jobs.
	WaitOnly bool
}

// IsReportResource reports whether a custom resource is named as those of scanners are, such as policyreports.wgpolicyk8s.io.
func IsReportResource(resource string) bool {
	name, group, _ := strings.Cut(resource, ".")
	return group != "" && name != "reports" && strings.HasSuffix(name, "reports")
}

// Args returns the arguments of the command.
func (p *Pruning) Args() []string {
	args := []string{"fix", PruneCommand, p.Resource}
	if p.Prefix != "" {
		args = append(args, "--prefix", p.Prefix)
	}
	if p.CronJob != "" {
		args = append(args, "--cronjob", p.CronJob)
	}
	if p.WaitOnly {
		args = append(args, "--wait-only")
	}
	return append(args, namespaceArgs(p.Namespace)...)
}

// CurrentNamespace stands for the namespace of the kubeconfig's context, where an empty one stands for all.
const CurrentNamespace = "."

func namespaceArgs(namespace string) []string {
	switch namespace {
	case "":
		return []string{"--all-namespaces"}
	case CurrentNamespace:
		return nil
	}
	return []string{"-n", namespace}
}
