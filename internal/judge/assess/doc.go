// Package assess answers, once for findings of every source, whether a condition
// is still happening, whether it is worth waiting for, and what suffers from it.
//
// Checks report what they saw and when. The size of the input decides nothing here.
//
// # State
//
// These end an error:
//
//   - a later success for the same condition and entity (example: SuccessfulCreate after FailedCreate; "alarm disarmed").
//   - a success of the function that it showed failing, over 30 seconds later (example: a write after "database space
//     exceeded").
//   - a healthy or deleted object (example: the pod is Ready; the webhook or the CRD no longer exists).
//   - a successor that keeps running (example: the next container has outlasted the crash loop: twice a short previous
//     run, and at least 30 seconds).
//   - a later measurement of the same entity (example: no alarm is raised; the address that refused connections answers).
//   - silence of the same source, for as long as package checks/logs describes.
//
// A cause that has ended explains only the effects that began with it, such as restarts. The problem then lasts as long as
// they do.
//
// The objects in the input end a message sooner. With nothing to check it against, it stands. By its subject, a message
// has ended if:
//
//   - an etcd member, webhook, APIService or CRD: it is no longer listed.
//   - a node that is not registered: the node is Ready, with a later heartbeat (unless: it is still being logged).
//   - a kubelet that cannot reach the API server: its node is Ready, with a heartbeat 10 seconds and three average pauses
//     after the last line (unless: it has three episodes).
//   - a pod that cannot start, in a kubelet's log: the pod became Ready later or, in a live run, is gone (unless: another
//     pod of that node and namespace is not Ready, a sibling was Ready all along, or the fault is the node's).
//   - a delay of etcd or an API server, in a file: the log goes on, and its node has a heartbeat, 10 seconds later
//     (unless: any delay in that log lasted 5 seconds or came three times, or slight ones have 100 lines).
//
// # Recurrence
//
// A healthy rate or latency in the current window does not end a recurring problem.
//
// With three or more dated episodes, the headline gives their pattern: "12 episodes, hourly at :00, about 2 minutes each".
// They count as regular only if random times would fit the period less than once in 20,000 tries. Up to a third of the
// expected episodes may be missing, and a quarter of the observed ones may be unrelated.
//
//   - regular (example: daily at 02:00 UTC; about every 7 minutes); recurring until a silence of: three periods, or 12
//     hours after the next was due.
//   - evenly spaced, but too few to tell (example: 3 episodes in 70s); recurring until a silence of: three intervals, or
//     26 hours.
//   - irregular (example: 4 episodes in 3d 9h, irregular); recurring until a silence of: three intervals, or 12 hours.
//
// Stalls in quick succession stay recurring for ten minutes.
//
// # Grace periods
//
// One rule decides whether a condition that usually clears by itself is a problem yet.
//
//   - its age or count is known and below the limit: advice, never ok.
//   - neither is known, or the age is only a lower bound: a problem.
//   - waiting cannot help: no node matches the selector and no autoscaler may add one, no node is Ready, a StorageClass is
//     missing: a problem.
//
// An AGE column and the Events of kubectl describe give a known age. LAST SEEN gives a lower bound. So do an object's
// timestamps, unless the input shows when it was collected: a Lease, control-plane logs that end together, or --at.
//
// # Impact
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
//   - one reason holds up at least 10 pods in at least 3 namespaces (a ResourceQuota or a missing ConfigMap never counts);
//   - every node is tainted, cordoned or down for at least 10 pods, or for pods of 3 namespaces;
//   - most nodes, or all workers, are NotReady or under pressure, or no scheduler takes pods;
//   - a failing webhook rejects writes of pods, Leases or nodes, and selects every new namespace or half of the existing
//     ones.
//
// A log alone shows an outage if a control-plane process exits and stays down, or if for two minutes one keeps crashing or
// etcd is without quorum or space.
//
// Problems of equal impact are ordered by the worst state of their functions, urgency, severity, confidence, dated before
// undated, measurements before messages, and how much they affect. A problem between two episodes is less urgent. Among
// limited problems, one of 10 pods or more comes first. One that is a day old comes last, and one that is over twice as
// old as another of similar size comes after it.
package assess
