// Package impact is the scale of how much of a cluster suffers.
//
// A finding that shows a function failing has the impact level of that function. Any other has that of what its condition
// harms (nothing yet, some requests, workloads or nodes) and of how many namespaces, pods and nodes it covers. A problem
// has the worst impact of its cause and its current symptoms. The failed requests of one namespace's workloads do not
// count as trouble of the control plane. Unexplained restarts are limited trouble once the instance has been healthy for
// 30 seconds and another one serves. So are logged delays of under a second while their metric passes. Impact sets
// severity, and orders both the problems and the causes in ktriage pending. Among problems of the same impact, those that
// have lasted a day or more come last.
//
// Workloads are blocked cluster-wide when:
//
//   - authentication, admission, scheduling, reconciling, starting pods, Services or DNS fails, and not just on some
//     nodes;
//   - work of one of those functions has stopped behind a cause that all of it passes through, such as a disabled controller
//     or a setting of every kubelet, however few victims there are yet (package judge);
//   - one reason holds up at least 10 pods in at least 3 namespaces (a ResourceQuota or a missing ConfigMap never counts);
//   - every node is tainted, cordoned or down for at least 10 pods, or for pods of 3 namespaces;
//   - most nodes, or all workers, are NotReady or under pressure, or no scheduler takes pods;
//   - a failing webhook rejects writes of pods, Leases or nodes, and selects every new namespace or half of the existing
//     ones.
//
// A log alone shows an outage if a control-plane process exits and stays down, or if for two minutes one keeps crashing or
// etcd is without quorum or space. It also does if a supervisor or an installer reports such a process as down, or if a
// certificate keeps the API server from connecting to etcd.
//
// Problems of equal impact are ordered by the worst state of their functions, urgency, confidence, dated before
// undated, measurements before messages, how much they affect, and age. A problem between two episodes is less urgent. Among
// limited problems, one of 10 pods or more comes first. One that is a day old comes last, and one that is over twice as
// old as another of similar size comes after it.
package impact
