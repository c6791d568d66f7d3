package setup

// schedulerRows come from k8s.io/kubernetes/cmd/kube-scheduler/app/options.
var schedulerRows = []Row{
	{names: "!kubeconfig", serves: schedule, Ref: Ref{To: Kubeconfig}, Proof: byMainJob},
	{names: "leader-elect", serves: schedule, Proof: byMainJob},
	{names: leaderElectionFlags, serves: schedule},
	{names: "kube-api-qps", serves: schedule, Unset: "50", Proof: byMainJob.unlessLowered()},
	{names: "kube-api-burst", serves: schedule, Unset: "100", Proof: byMainJob.unlessLowered()},
	{names: "config master kube-api-content-type pod-max-in-unschedulable-pods-duration", serves: schedule},
	{names: "feature-gates emulated-version min-compatibility-version", serves: schedule},
	{names: "write-config-to", serves: schedule, Hazard: writesFile}, // and then it exits
	{names: "bind-address secure-port", Ref: Ref{To: Bind, Default: "10259"}},
}
