// Package prometheus answers what metrics endpoints would say from what a
// Prometheus, or one that speaks as it does, has scraped of them: now, and as long
// ago as a run's window is.
//
// Checks notice nothing of it: they get the same families, and two looks at them
// that lie five minutes or an hour apart instead of ten seconds. What Prometheus
// does not have, or has not scraped for a while, is asked of the components
// themselves, over a short window.
//
// # Matching series to instances
//
// A component is recognised by a metric that only it serves, such as etcd_server_has_leader, not by its job name. An
// instance is matched by namespace and pod, then by the address in instance, then by node. If the cluster label has
// several values, --prometheus-match is required. At most four queries run at a time, and unused labels are aggregated by
// the server.
//
// Instances that ktriage cannot reach or discover are evaluated from Prometheus alone: the API servers behind a load
// balancer or of a managed cluster, and components without visible pods. They are named by their node if it is known, else
// by instance. One whose scrape fails (up is 0) is unknown.
//
// # Windows
//
// Earlier windows are evaluated up to 20 minutes back. The window of an instance depends on its scrapes:
//
//   - scraped throughout: --window, to the nearest scrape.
//   - restarted, or first scraped, within the window: since the first scrape of the running process.
//   - not scraped for 150 seconds, or only once: sampled directly for 10 seconds; windows[].reason says why.
//
// # Looking back
//
// Each instance takes one range query, with at most about 1,440 points per series. A capture keeps the result. The step is
// 15s or the scrape interval up to 6h, 1m for 24h and 7m for 168h. Slow applies and late heartbeats stay undated without
// etcd's log.
//
// With samples more than 45 seconds apart, an episode's time is approximate: between two samples. Episodes less than a
// step apart count as one. Logs give more exact times where they reach back far enough.
//
// If the query fails or takes more than 10 seconds, ktriage falls back to the instance's own counters and logs. It does
// the same for a counter that Prometheus drops. Neither case adds an unknown.
//
// # Dropped metrics
//
// Many counters appear only with the first error, so a missing metric can mean zero or a relabeling rule. A check that
// reads a missing metric, or a histogram without its buckets, is unknown unless one of these shows that nothing was
// dropped:
//
//   - /api/v1/targets/metadata does not list the metric. Thanos lacks this API.
//   - As many series are stored as scrape_samples_scraped counts.
//   - One direct scrape of the same process lacks the metric too.
//   - Another instance of the job has the metric.
//
// A family that is stored only as a native histogram counts as dropped.
//
// # Limits
//
//   - A job that drops process_start_time_seconds or the metric that identifies its component is not used.
//   - Applications run etcd too. Without a member list or etcd pods, only the job kube-etcd, the job etcd in kube-system
//     and the namespace openshift-etcd count as the cluster's etcd. Checks that need the member list stay unknown.
//   - Without kube-state-metrics, only the names and addresses of the instances show that Prometheus monitors this cluster.
//   - The look-back covers the instances that exist now, under their present target labels. It misses an API server that
//     was replaced by one with another address, and what a process counted between its last scrape and its exit.
package prometheus
