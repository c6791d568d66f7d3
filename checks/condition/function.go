package condition

// The functions of a control plane, each as the condition that it fails. An OK finding of one is a success that was
// seen, a warning says that it is impaired, and a critical finding that it fails.
const (
	ReadsFail          Kind = "reads-fail"
	WritesFail         Kind = "writes-fail"
	AuthenticateFails  Kind = "authenticate-fails"
	AdmitFails         Kind = "admit-fails"
	ScheduleFails      Kind = "schedule-fails"
	ReconcileFails     Kind = "reconcile-fails"
	StartPodsFails     Kind = "start-pods-fails"
	ServicesFail       Kind = "services-fail"
	ClusterDNSFails    Kind = "cluster-dns-fails"
	ReachKubeletsFails Kind = "reach-kubelets-fails"
	RedundancyLost     Kind = "redundancy-lost"
)
