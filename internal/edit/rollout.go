package edit

// A Rollout replaces the pods of a workload, as kubectl rollout restart does.
type Rollout struct {
	// Resource is "deployment", "daemonset" or "statefulset".
	Resource        string
	Namespace, Name string
}

// Args returns the arguments of the command that makes the edit.
func (r *Rollout) Args() []string {
	return []string{"fix", "restart-workload", r.Resource + "/" + r.Name, "-n", r.Namespace}
}
