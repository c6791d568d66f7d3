package report

import (
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/analysis/budget"
	"github.com/ktriage/ktriage/internal/analysis/healthy"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/analysis/origin"
	"github.com/ktriage/ktriage/internal/analysis/pending"
	"github.com/ktriage/ktriage/internal/judge/diagnose"
	"github.com/ktriage/ktriage/internal/judge/examine"
	"github.com/ktriage/ktriage/internal/model/function"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// SchemaVersion is of the JSON document. Within it, fields are only added.
const SchemaVersion = "1"

// A Report is the document of one run.
type Report struct {
	SchemaVersion   string        `json:"schemaVersion"`
	Tool            Tool          `json:"tool"`
	Cluster         Cluster       `json:"cluster"`
	Source          string        `json:"source"`
	StartedAt       time.Time     `json:"startedAt"`
	DurationSeconds float64       `json:"durationSeconds"`
	WindowSeconds   float64       `json:"windowSeconds"`
	FinishedEarly   bool          `json:"-"`                    // without its window, which only a text report does
	NotRun          int           `json:"-"`                    // how many checks such a run has left out
	Remembered      bool          `json:"remembered,omitempty"` // at least one instance's metrics came from Prometheus
	Windows         []Window      `json:"windows,omitempty"`    // per instance, with Prometheus; windowSeconds is the longest
	Status          checks.Status `json:"status"`
	// Functions says what the control plane does and fails to do, always in the same order. Older reports have none.
	Functions []function.Status `json:"functions,omitempty"`
	Vitals    []vitals.Vital    `json:"vitals"`
	// Budgets split the mean latencies of the window over their stages.
	Budgets []budget.Budget `json:"budgets,omitempty"`
	// Components has the status of each control-plane component that was observed. Older reports have none.
	Components []ComponentStatus `json:"components,omitempty"`
	// Young lists waiting work that is not a problem yet. Work that follows a change comes first.
	Young []Young `json:"young,omitempty"`
	// Waiting groups the pods that are Pending or could not be created, by cause.
	Waiting []Waiting `json:"waiting,omitempty"`
	// Victims lets a later run tell which workloads have moved on. Its contents are not a contract.
	Victims  pending.Victims `json:"victims,omitzero"`
	Problems []Problem       `json:"problems"`
	// Ended are the problems that are over, the latest first. They have no remedies and do not count for the status.
	Ended    []Problem       `json:"ended,omitempty"`
	Findings []Finding       `json:"findings"`
	Totals   Totals          `json:"totals"`
	Cost     collectors.Cost `json:"cost"`
	// Restarts are the starts of control-plane processes that are still settling, or with which one of the ended problems coincides.
	Restarts []Restart `json:"restarts,omitempty"`
	// Suppressions lists the active and expired
	// suppressions, whether or not they matched a finding.
	// Off lists the checks that the configuration disables.
	Suppressions []Suppression `json:"suppressions,omitempty"`
	Off          []checks.ID   `json:"off,omitempty"`
	// OwnRules are the configuration's rules that ran, with
	// their pages, so that a saved report can be rendered.
	OwnRules []OwnRule `json:"ownRules,omitempty"`
	// KubeFlags are the kubectl flags that selected the cluster, quoted for a shell. They hold no credential.
	KubeFlags string `json:"kubeFlags,omitempty"`
	// Changes are since an earlier report, if there is one to compare with.
	Changes *Changes `json:"changes,omitempty"`
	// Viewpoints are the nodes that were seen from within, with --ssh or in captures that were merged.
	Viewpoints []string `json:"viewpoints,omitempty"`
	// Sources say what the run could not read.
	Sources Sources `json:"sources,omitzero"`
	// FoundHosts are those that --ssh tried because the API server did not list the nodes.
	FoundHosts []FoundHost `json:"foundHosts,omitempty"`
	// NoHosts says that it found none. UnnamedMembers are the hosts of the etcd members that --ssh=HOST has left out.
	NoHosts        bool     `json:"-"`
	UnnamedMembers []string `json:"-"`
	// Input describes the files that were read, if any.
	Input *Input `json:"input,omitempty"`
	// Revisions say what the diagnosis changed in the results of the checks, and why. Those that concern a problem are listed there.
	Revisions []Revision `json:"revisions,omitempty"`
	// Timeline lists the episodes in logs and events, oldest first.
	Timeline []Episode `json:"timeline,omitempty"`
	// LookBack is set if the run examined the time before its window.
	LookBack *LookBack `json:"lookBack,omitempty"`
	// LastHealthy is set if the run was compared with a healthy one, or should have been.
	LastHealthy *LastHealthy `json:"lastHealthy,omitempty"`
	// Setup lets a later run be compared with this one. Its contents are not a contract.
	Setup healthy.Setup `json:"setup,omitzero"`
	// Observed does the same for its problems and latencies. Its contents are not a contract.
	Observed healthy.Observed `json:"observed,omitzero"`
	// Scope is set if the user named a namespace or a workload.
	Scope *Scope `json:"scope,omitempty"`
	// Upgrade is set by doctor --upgrade-to. Status, problems and findings are then those of the upgrade, and critical means a blocker.
	Upgrade *Upgrade `json:"upgrade,omitempty"`
	// Announced is what ktriage report and serve have reported so far, in this run or earlier ones.
	Announced []Announcement `json:"announced,omitempty"`
	// Tracking is set by those commands too.
	Tracking *Tracking `json:"tracking,omitempty"`
	// Acceptances are those of ktriage accept for this cluster. Accepted has a short form of each problem that they cover.
	// Such a problem is not among the problems, and its findings are suppressed.
	Acceptances []Acceptance `json:"acceptances,omitempty"`
	Accepted    []Problem    `json:"accepted,omitempty"`
	// LacksAcceptances is set if those of a scheduled run could not be read before it.
	LacksAcceptances bool `json:"-"`
}

// An OwnRule is a check defined in the configuration.
type OwnRule struct {
	ID    checks.ID `json:"id"`
	Title string    `json:"title"`
	Page  string    `json:"page"` // Markdown
}

// Waiting is a group of pods that wait for the same reason. ktriage pending lists them.
type Waiting struct {
	Pods  int    `json:"pods"`
	Turn  string `json:"turn"`  // who has to act, or what they are: "unschedulable"
	Cause string `json:"cause"` // one line
	// Detail names the objects and numbers behind the cause.
	Detail        string  `json:"detail,omitempty"`
	OldestSeconds float64 `json:"oldestSeconds"`
	// Of is the owner of most of the pods, and Others the number of other owners.
	Of     string `json:"of"`
	Others int    `json:"others,omitempty"`
}

// Tool is the ktriage that made the report.
type Tool struct {
	Version string `json:"version"`
}

// Cluster describes the diagnosed cluster.
type Cluster struct {
	// ID is what --cluster-id takes: digests of the cluster's CA certificate and of the UID of kube-system. Logs and older reports have none.
	ID           string    `json:"id,omitempty"`
	Name         string    `json:"name"`
	Server       string    `json:"server,omitempty"`
	Distribution string    `json:"distribution"`
	Evidence     string    `json:"evidence,omitempty"` // how the distribution was recognised
	Means        string    `json:"means,omitempty"`    // what the distribution hides or does differently
	Version      string    `json:"version"`
	Mode         string    `json:"mode"` // full, api-only (no etcd in reach), etcd-only (no API server in reach), managed, node (one seen from within, without the API), nothing
	Nodes        int       `json:"nodes"`
	Reached      []Reached `json:"reached"`
}

const modeManaged = "managed"

// IsManaged reports whether a provider runs the control plane.
func (c Cluster) IsManaged() bool { return c.Mode == modeManaged }

// Reached counts the instances of a component, and those that answered. It is left out where their number is unknown.
type Reached struct {
	Component collectors.Component `json:"component"`
	Answered  int                  `json:"answered"`
	Known     int                  `json:"known"`
}

// A Problem is a finding that no other explains, with its symptoms.
// It has the worst status among them: a slow disk that makes the API
// server fail is critical. The cause's own status is in the findings.
type Problem struct {
	Check     checks.ID            `json:"check"`
	Component collectors.Component `json:"component"`
	Target    collectors.Target    `json:"target"`
	Status    checks.Status        `json:"status"`
	Summary   string               `json:"summary"`
	checks.Description
	Evidence []checks.Evidence `json:"evidence"`
	// ID is eight hexadecimal digits of a digest of the identity. It is unique in a report. Older reports have none.
	ID string `json:"id,omitempty"`
	// Identity is the cause and the thing that owns it. It stays the same from run to run. Older reports have none.
	Identity Identity `json:"identity,omitzero"`
	// Parts has one identity for each thing that has the cause, if the identity is not the only one.
	Parts []Identity `json:"parts,omitempty"`
	// Effects are the identities of its symptoms.
	Effects []Identity `json:"effects,omitempty"`
	// State is "ongoing", "recurring", "undated" or "ended". Older reports have none.
	State       condition.Phase `json:"state,omitempty"`
	StateReason string          `json:"stateReason,omitempty"`
	// WasCritical is set for an ended problem if one of its findings was critical at the time.
	WasCritical bool `json:"wasCritical,omitempty"`
	// FirstSeen and LastSeen bound the evidence of the cause, over all its episodes.
	FirstSeen time.Time `json:"firstSeen,omitzero"`
	LastSeen  time.Time `json:"lastSeen,omitzero"`
	Episodes  int       `json:"episodes,omitempty"`
	// Periods are the dated episodes of the cause, oldest first.
	Periods []Period `json:"periods,omitempty"`
	// KnownSince is set if the last healthy run had the problem too, with the same cause and workloads. It is when healthy runs first had it.
	KnownSince time.Time `json:"knownSince,omitzero"`
	// Dormant is set if a recurring problem is between two episodes.
	Dormant bool `json:"dormant,omitempty"`
	// CauseEnded is set if the cause is over, and only its symptoms go on.
	CauseEnded bool `json:"causeEnded,omitempty"`
	// FailsOpen is set if the webhooks whose backend is missing all have the failurePolicy Ignore.
	FailsOpen bool `json:"failsOpen,omitempty"`
	// Leads are the activities that coincide with its episodes, the best first. They affect neither status nor confidence.
	Leads []Lead `json:"leads,omitempty"`
	// Impact is "risk", "limited", "imminent", "unmeasured", "degraded", "blocking", "unavailable" or
	// "inconsistent", from the least to the worst. Ended problems and older reports have none.
	Impact   impact.Level    `json:"impact,omitempty"`
	Affected impact.Affected `json:"affected,omitzero"`
	// Victims are the workloads whose pods it holds up. Their contents are not a contract.
	Victims []pending.Victim `json:"victims,omitempty"`
	// Work is "fails" if requests or pods fail because of it, and else "continues". Ended problems and older reports have none.
	Work Work `json:"work,omitempty"`
	// Origins are the configuration objects behind the cause, with who changed them and when.
	Origins []origin.Origin `json:"origins,omitempty"`
	// Condition is the kind of fault, whichever check observed it: see causes.md.
	Condition condition.Kind `json:"condition,omitempty"`
	// Confidence is "confirmed", "likely", "symptom" or "risk". Older reports have none.
	Confidence diagnose.Confidence `json:"confidence,omitempty"`
	// Candidates could explain a problem whose cause is not confirmed.
	Candidates []Candidate `json:"candidates,omitempty"`
	// LeftTo names the provider of a managed cluster if all candidates are in its etcd.
	LeftTo string `json:"leftTo,omitempty"`
	// NextCommand is the read-only command that best separates the candidates.
	NextCommand *Remedy `json:"nextCommand,omitempty"`
	// Because states the confidence and the candidates in words. Unseen says why each was not observed.
	Because      string    `json:"because,omitempty"`
	Unseen       []Hidden  `json:"unseen,omitempty"`
	Also         []Also    `json:"also,omitempty"` // the same problem on other targets
	Symptoms     []Symptom `json:"symptoms"`
	AlsoPossible []Also    `json:"alsoPossible"` // what else could explain some symptom
	// Rivals are the other findings that were considered as a cause of this problem or of a symptom, and why each lost.
	Rivals []Rival `json:"rivals,omitempty"`
	// Revisions say what the diagnosis changed in the results of its checks and of its rivals, and why.
	Revisions []Revision `json:"revisions,omitempty"`
	// Behind says why it comes after the problem before it: "severity", "application", "idle", "unclassified", "known", "impact",
	// "older", "confidence" or "equal". Older reports may have "delay".
	Behind diagnose.Precedence `json:"behind,omitempty"`
	// Budget is where the time of the slowest work in the problem goes.
	Budget *budget.Budget `json:"budget,omitempty"`
	// Taker is the pod, service or process that takes the disk, CPU or network which the control plane is short of.
	Taker string `json:"taker,omitempty"`
	// Examined is what the run read of the programs behind a cause that is not confirmed.
	Examined []examine.Examination `json:"examined,omitempty"`
	// Objects is what the run read of the API objects that a step would otherwise ask for.
	Objects  []examine.ObjectState `json:"objects,omitempty"`
	Remedies []Remedy              `json:"remedies"`
	// Chosen are the steps to take: at most three, with the parts of one repair counted as one. Older reports have none: use [Problem.Steps].
	Chosen []Remedy `json:"steps,omitempty"`
	// Proposals are the repairs that were considered, by what evidence, and why each was or was not chosen.
	Proposals []Proposal `json:"proposals,omitempty"`
	// Plans are the repairs among the steps that ktriage fix can apply. Only a live report has them.
	Plans []Plan `json:"plans,omitempty"`
	// FixCommand applies the plan of the first repair, or offers the choice among several repairs. It exits with 0 only if the problem is gone, and no critical one is left.
	FixCommand string `json:"fixCommand,omitempty"`
	// NoRepair says why the steps of a confirmed cause include no repair.
	NoRepair string `json:"noRepair,omitempty"`
	Doc      string `json:"doc"` // the command that shows the rule's page
}

// Also names another finding.
type Also struct {
	Check   checks.ID         `json:"check"`
	Target  collectors.Target `json:"target"`
	Status  checks.Status     `json:"status"`
	Summary string            `json:"summary"`
	checks.Description
	// Witness is set if the target only reports the trouble of a peer.
	Witness bool `json:"witness,omitempty"`
}

// Label returns the words that introduce the target below its problem.
func (a Also) Label() string {
	if a.Witness {
		return "seen by"
	}
	return "also"
}

// A Symptom is a finding that the problem explains.
type Symptom struct {
	Check   checks.ID         `json:"check"`
	Target  collectors.Target `json:"target"`
	Status  checks.Status     `json:"status"`
	Summary string            `json:"summary"`
	checks.Description
	// Condition is the kind of fault, as for a problem. Older reports have none.
	Condition condition.Kind `json:"condition,omitempty"`
	Because   string         `json:"because"`
	// Of is its direct cause: 0 is the problem itself, n is symptoms[n-1].
	Of int `json:"of"`
	// Restates is set if it is the problem's own fault as another source shows it, and not a consequence.
	Restates bool `json:"restates,omitempty"`
	// Chain is the path from the problem to this symptom, both included.
	Chain []diagnose.Hop `json:"chain"`
	// Periods are its dated episodes, oldest first.
	Periods []Period `json:"periods,omitempty"`
}

// A Hidden is a source that could have shown a cause, and why
// it did not. One that ktriage never reads has no reason.
type Hidden struct {
	What string `json:"what"`
	Why  string `json:"why,omitempty"`
}

// A Finding is the result of one check on one target, with any status.
// One that is ok, unknown or out of scope has only the summary of its description.
type Finding struct {
	Check     checks.ID            `json:"check"`
	Component collectors.Component `json:"component"`
	Target    collectors.Target    `json:"target"`
	Status    checks.Status        `json:"status"`
	Summary   string               `json:"summary"`
	checks.Description
	Gap      *collectors.Gap   `json:"gap,omitempty"`
	Evidence []checks.Evidence `json:"evidence,omitempty"`
	// Instance is the control-plane process that the finding is about, whichever source observed it.
	Instance collectors.Target `json:"instance,omitzero"`
	// Affects lists the control-plane components, other than its own, whose status the finding counts for.
	Affects []collectors.Component `json:"affects,omitempty"`
	// Periods are its dated episodes, oldest first.
	Periods []Period `json:"periods,omitempty"`
	// Viewpoint is the one of the report's viewpoints that it was observed from. It is empty for the workstation.
	Viewpoint string `json:"viewpoint,omitempty"`
	// ReadFrom is set for trouble and advice. Its contents are not a contract.
	ReadFrom ReadFrom `json:"readFrom,omitzero"`
	// Parts tell its trouble from another that the check reports for the same target. A stored report has none.
	Parts []Identity `json:"-"`
	// Logged is set if it rests on log lines or events, and not on the present state.
	Logged bool `json:"logged,omitempty"`
	// Origins are those of the problem that this finding is the cause of.
	Origins []origin.Origin `json:"origins,omitempty"`
	// Explained is set for a finding that is a symptom of a problem.
	Explained bool `json:"explained,omitempty"`
	// Notable is set for advice about work that is slow, refused or held up at present.
	Notable bool `json:"notable,omitempty"`
	// Suppressed is set if and only if Status is checks.Suppressed.
	Suppressed *SuppressedBy `json:"suppressed,omitempty"`
}

// Totals counts the findings by status.
type Totals struct {
	OK         int `json:"ok"`
	Info       int `json:"info"`
	Warning    int `json:"warning"`
	Critical   int `json:"critical"`
	Unknown    int `json:"unknown"`
	OutOfScope int `json:"outOfScope"`
	Suppressed int `json:"suppressed"`
}
