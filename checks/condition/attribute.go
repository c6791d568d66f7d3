package condition

// A Key names an attribute of a finding. An attribute can have several values,
// the most important first. A remedy's command can use one as {key}.
type Key string

// Mark returns a value of the attribute as a finding stores it in its Marks.
func (k Key) Mark(value string) string { return string(k) + "=" + value }

// The keys.
const (
	Role           Key = "role"            // each Program concerned, such as both ends of a TLS connection
	Component      Key = "component"       // the Program that a lease or a pod belongs to
	Server         Key = "server"          // the Program at the other end of a failed connection
	Node           Key = "node"            // each node of a finding about several
	Namespace      Key = "namespace"       // each namespace whose workloads suffer
	Holder         Key = "holder"          // the node that holds a lease
	Peer           Key = "peer"            // the etcd member at the other end
	Address        Key = "address"         // host:port
	Port           Key = "port"            // a TCP port that a process cannot listen on
	Path           Key = "path"            // a file or directory
	File           Key = "file"            // the file on a node that has the fault
	Manifest       Key = "manifest"        // the file of a static pod
	SAN            Key = "san"             // each name that a serving certificate lacks
	FlagName       Key = "flag"            // a command-line flag, without dashes
	UnknownFlag    Key = "unknown-flag"    // a flag that a program does not have, without dashes
	InvalidFlag    Key = "invalid-flag"    // a flag whose value a program rejects
	RejectedGate   Key = "rejected-gate"   // a feature gate that a program rejects
	RejectedAPI    Key = "rejected-api"    // an apiVersion that a program cannot read
	MissingProfile Key = "missing-profile" // a schedulerName for which the scheduler has no profile
	MissingFile    Key = "missing-file"    // a file that a program cannot find
	Image          Key = "image"           // a container image
	Resource       Key = "resource"        // the resource of a request: "leases", "pods/binding"
	Intercepts     Key = "takes"           // each resource that a webhook or policy matches
	Verb           Key = "verb"            // as in the API server's metrics: "PUT", "LIST"
	Operation      Key = "operation"       // of a request from the API server to etcd: "list", "create"
	Code           Key = "code"            // an HTTP status, "5xx", or a gRPC code
	HealthCheck    Key = "check"           // a failing check of /readyz or /livez
	Level          Key = "level"           // an API Priority and Fairness level
	Queue          Key = "queue"           // a controller's work queue
	Webhook        Key = "webhook"         // the name of an admission webhook
	StorageClass   Key = "storage-class"   // the name of one that is missing
	Policy         Key = "policy"          // the name of an admission policy
	Group          Key = "group"           // an API group
	GroupVersion   Key = "groupversion"    // "metrics.k8s.io/v1beta1"
	Owner          Key = "owner"           // a workload that lacks pods: "Deployment shop/web"
	Creator        Key = "creator"         // the object of a FailedCreate Event: "replicaset/shop/web-5d8f"
	Pressure       Key = "pressure"        // the condition that a node's MemoryPressure or DiskPressure stands for
	Taint          Key = "taint"           // the key of a taint that pods do not tolerate
	Follows        Key = "follows"         // the check that found the inner error of the same message
	Log            Key = "read"            // the process or file whose log has the message
	Label          Key = "label"           // a topology label that sets the nodes apart from healthy ones: "KEY=VALUE"
	ExitCode       Key = "exitcode"        // of the last run of a process
)

// A Flag is a yes-or-no attribute of a finding.
type Flag string

// The flags.
const (
	Leader     Flag = "leader"      // the etcd member is the leader
	WritePath  Flag = "write-path"  // every write depends on it
	Hangs      Flag = "hangs"       // clients wait for it; they are not refused
	Refused    Flag = "refused"     // its host refuses connections to it, so the host is up
	Silent     Flag = "silent"      // the process or kubelet does not respond at all
	CrashLoop  Flag = "loop"        // the process exits soon after each start
	Most       Flag = "most"        // it concerns most nodes, or most requests
	Fatal      Flag = "fatal"       // the process exited with this message
	NeedsPeers Flag = "needs-peers" // unknown because no other member responded
	Serial     Flag = "serial"      // its delay adds to that of other entities in the same condition
	Ongoing    Flag = "ongoing"     // the message keeps recurring
	Split      Flag = "split"       // the etcd members form more than one cluster
	Previous   Flag = "previous"    // the message is from before the last restart
	Failure    Flag = "failure"     // something failed with it, although the condition can hold without harm
	Inferred   Flag = "inferred"    // deduced and not measured: at best a likely cause
	InGrace    Flag = "in-grace"    // present, but it may still clear by itself
)

// TooYoung is the flag of an Info finding about something that usually clears by itself, such as a Pending pod or a rollout.
// If that goes on, the finding becomes a warning or lasting advice.
const TooYoung Flag = "too-young"

// Notable is the flag of an Info finding about work that is slow, refused or held up at present, although that may be intended.
// A report without a problem lists it, because it may be what the reader is looking for.
const Notable Flag = "notable"

// StaleCache is the flag of controllers that wait because an informer gets its watch events late.
const StaleCache Flag = "stale-cache"

// Bottleneck is the flag of the finding behind the stage in which slow requests spend most of their time.
const Bottleneck Flag = "bottleneck"

// RunQueue is the flag of a node on which a component spends much of its time waiting for a CPU.
const RunQueue Flag = "run-queue"

// Taker is the key of the pod, service or process that takes a resource which the control plane is short of.
const Taker Key = "taker"

// Service is the key of the Service behind a webhook or an APIService, as NAMESPACE/NAME.
const Service Key = "service"

// HoldsFilesOf is the key of each Program that keeps its files on a filesystem.
const HoldsFilesOf Key = "holds-files-of"

// Finalizer is the key of each finalizer that a deletion waits for.
const Finalizer Key = "finalizer"

// BlocksOwnBackend is the flag of a webhook that rejects the writes which would restore its own Service or pods.
const BlocksOwnBackend Flag = "blocks-own-backend"

// OthersRenewed is the flag of an operator's expired Lease while other Leases are renewed, so that etcd accepts writes.
const OthersRenewed Flag = "others-renewed"

// Usual is the mean latency of the same requests at other times, in seconds.
const Usual Quantity = "usual"

// NodeMemory is the flag of an OOM kill for which the node, and not a cgroup, was out of memory.
const NodeMemory Flag = "node-memory"

// OutsideManifest is the flag of a limit on a static pod that its manifest does not set.
const OutsideManifest Flag = "outside-manifest"

// DialTimeout is the flag of a logged error that a connection was neither accepted nor refused.
const DialTimeout Flag = "dial-timeout"

// NoRoute is the flag of a logged error that a connection did not reach the server's host.
const NoRoute Flag = "no-route"

// ClusterWide is the flag of a finding that concerns the workloads of any namespace, wherever they run.
const ClusterWide Flag = "cluster-wide"

// BadCertificate is the flag of a route on which connections fail because the client rejects the certificate.
const BadCertificate Flag = "bad-certificate"

// NoAlarm is the flag of a health check that etcd would fail if an alarm were raised.
const NoAlarm Flag = "no-alarm"

// StartsEmpty is the flag of a stopped etcd that has lost its data, and would create a new cluster if it started.
const StartsEmpty Flag = "starts-empty"

// InstancesUnseen marks a component without a leader whose instances gave no answer, and are not known to be down.
const InstancesUnseen Flag = "instances-unseen"

// Flags that bound a finding in time and in size.
const (
	Chronic  Flag = "chronic"  // it has held at about this level for a quarter of an hour or more
	Onset    Flag = "onset"    // its source goes back well before its first occurrence, so that is when it began
	AtLeast  Flag = "at-least" // its Latency covers only a part of the delay
	Dominant Flag = "dominant" // the client gives the API servers most of their work
	Light    Flag = "light"    // the requests that run are too few to slow a healthy control plane down
	Metadata Flag = "metadata" // the failing list is one that the garbage collector and the quota controller wait for
)

// A Quantity names a magnitude of a finding, in base units.
type Quantity string

// The quantities.
const (
	Latency    Quantity = "p99"        // seconds, at the 99th percentile or at worst
	Mean       Quantity = "mean"       // seconds
	Age        Quantity = "age"        // seconds for which the condition has held
	Ratio      Quantity = "ratio"      // the share of requests that fail
	Used       Quantity = "used"       // the share of a quota
	Spare      Quantity = "spare"      // voters that etcd can still lose
	Voters     Quantity = "voters"     // voting members of etcd
	Down       Quantity = "down"       // voters that are down
	Changes    Quantity = "changes"    // leader changes
	Lost       Quantity = "lost"       // seconds since the loss of a member, or since the end of a recalled episode
	Missing    Quantity = "missing"    // pods or leases that are missing
	Blocked    Quantity = "blocked"    // those of its Pods that wait for the finding's main reason
	Nodes      Quantity = "nodes"      // nodes that the finding covers
	Namespaces Quantity = "namespaces" // namespaces that it covers, where it does not name them all
	Lasted     Quantity = "lasted"     // seconds for which the workloads have suffered
	Objects    Quantity = "objects"    // objects that the finding covers
	Rank       Quantity = "rank"       // orders the messages of one Precision
	Pods       Quantity = "pods"       // pods that the finding covers
)

// The parts of a request's time. Each is the share of a finding's delay that the part can account for, from 0 to 1.
const (
	InQueue     Quantity = "in-queue"     // waiting for an APF seat
	InAdmission Quantity = "in-admission" // in admission webhooks
	InStorage   Quantity = "in-storage"   // in requests to etcd
	InServer    Quantity = "in-server"    // the rest: CPU, authorization, encoding and the watch cache
)
