package interpret

import (
	"strings"
	"time"
)

// A Stage is what a traced request was doing.
type Stage string

// The stages of the API server's traces, then those of etcd's.
const (
	InDatastore  Stage = "datastore"
	InStorage    Stage = "storage" // the datastore or the watch cache
	InWebhook    Stage = "webhook"
	InWrite      Stage = "write" // older versions time admission and the datastore as one step
	InWatchCache Stage = "watch-cache"
	InEncryption Stage = "encryption"
	InUpload     Stage = "upload"
	InResponse   Stage = "response"
	InRaft       Stage = "raft"
	InMember     Stage = "member"
)

// stageOfStep has the steps that cover one stage. A step is logged at its end, so "About to" names what comes next.
// The names are those of k8s.io/apiserver v0.20 to v0.37 and of etcd's server/etcdserver and server/storage/mvcc.
var stageOfStep = map[string]Stage{
	"Txn call completed": InDatastore, "Txn call succeeded": InDatastore, "Txn call failed": InDatastore,
	"Get call succeeded": InDatastore, "Get call failed": InDatastore, "Transaction committed": InDatastore,
	"initial value restored": InDatastore, "Retry value restored": InDatastore,
	"GetCurrentResourceVersion succeed": InDatastore, "getCurrentRV success": InDatastore,
	"About to write a response": InStorage, "Listing from storage done": InStorage,
	"Object stored in database": InWrite, "Object deleted from database": InWrite,
	"watchCache fresh enough": InWatchCache, "watchCache locked acquired": InWatchCache,
	"TransformToStorage succeeded": InEncryption, "TransformToStorage failed": InEncryption,
	"TransformFromStorage succeeded": InEncryption, "TransformFromStorage failed": InEncryption,
	"limitedReadBody succeeded": InUpload, "limitedReadBody failed": InUpload,
	"Writing http response done": InResponse, "Transformed response object": InResponse,

	"agreement among raft nodes before linearized reading": InRaft, "process raft request": InRaft,
	"range keys from in-memory index tree": InMember, "keys only range from in-memory index tree": InMember,
	"count revisions from in-memory index tree": InMember, "range keys from bolt db": InMember,
	"filter and sort the key-value pairs": InMember, "assemble the response": InMember, "compare": InMember,
	"store kv pair into bolt db": InMember, "get key's previous created_revision and leaseID": InMember,
}

// stageOfTrace has the API server's traces that cover one stage from start to end.
var stageOfTrace = map[string]Stage{
	"List etcd3": InDatastore, "List(recursive=true) etcd3": InDatastore, "List(recursive=false) etcd3": InDatastore,
	"Call mutating webhook": InWebhook, "Call validating webhook": InWebhook,
	"SerializeObject": InResponse,
}

// A Step is time that a trace spent in one stage.
type Step struct {
	Stage   Stage
	Webhook string // a part of the line
	Took    time.Duration
}

// A StepReader reads the traces in a log, line by line.
type StepReader struct {
	id      string // of the API server's trace that is open
	depth   int    // 1 in that trace, and more in those nested in it
	covered int    // the depth of the open trace that is one step, or 0
}

// Read returns the duration of the trace that a line begins, or 0, and the steps in the line.
func (r *StepReader) Read(text string) (total time.Duration, steps []Step) {
	if strings.Contains(text, `"step_count":`) {
		return etcdSteps(text)
	}
	// In the JSON format, one line holds the whole trace.
	id, _ := Trace(text)
	prefix := "Trace[" + id + "]: "
	for id != "" {
		start := strings.Index(text, prefix) + len(prefix)
		next := strings.Index(text[min(start, len(text)):], prefix)
		if next < 0 {
			break
		}
		took, found := r.readItem(text[:start+next])
		total, steps, text = max(total, took), append(steps, found...), text[start+next:]
	}
	took, found := r.readItem(text)
	return max(total, took), append(steps, found...)
}

// readItem reads one line of an API server's trace.
func (r *StepReader) readItem(text string) (total time.Duration, steps []Step) {
	id, rest := Trace(text)
	rest = strings.TrimSpace(rest)
	if _, took, isHead := strings.Cut(rest, "(total time: "); isHead {
		*r = StepReader{}
		if strings.HasPrefix(rest, `"Reflector `) || strings.HasPrefix(rest, `"DeltaFIFO `) || strings.HasPrefix(rest, `"Watch`) {
			return 0, nil // of an informer or a watch, not of a request that a client waits for
		}
		took, _, _ = strings.Cut(took, ")")
		total, _ = time.ParseDuration(took)
		r.id = strings.Clone(id)
		return total, r.open(rest, total)
	}
	if id == "" || id != r.id {
		return 0, nil
	}
	item := strings.TrimRight(rest, "]")
	switch {
	case strings.HasPrefix(item, `["`):
		steps = r.open(item[1:], itemDuration(item))
	case r.covered > 0:
	case strings.HasPrefix(item, `---"`):
		steps = stepNamed(quotedName(item[3:]), itemDuration(item))
	case strings.HasPrefix(item, "["): // before v1.19: [since the start] [of this step] name
		if parts := strings.SplitN(item, "] ", 3); len(parts) == 3 {
			took, _ := time.ParseDuration(strings.TrimPrefix(parts[1], "["))
			steps = stepNamed(parts[2], took)
		}
	}
	if r.depth -= len(rest) - len(item); r.depth < r.covered {
		r.covered = 0
	}
	return 0, steps
}

// open enters a trace, and returns it as a step if it is one.
func (r *StepReader) open(text string, took time.Duration) []Step {
	r.depth++
	stage := stageOfTrace[quotedName(text)]
	if stage == "" || r.covered > 0 {
		return nil
	}
	r.covered = r.depth
	step := Step{Stage: stage, Took: took}
	if _, name, found := strings.Cut(text, ",webhook:"); found && stage == InWebhook {
		step.Webhook, _, _ = strings.Cut(name, ",")
	}
	return []Step{step}
}

func stepNamed(name string, took time.Duration) []Step {
	if stage := stageOfStep[name]; stage != "" && took > 0 {
		return []Step{{Stage: stage, Took: took}}
	}
	return nil
}

func quotedName(text string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(text, `"`), `"`)
	return name
}

// itemDuration reads the end of a step or a nested trace: "1476ms (23:02:24.356)".
func itemDuration(item string) time.Duration {
	if end := strings.LastIndex(item, "ms ("); end >= 0 {
		item = item[:end+len("ms")]
	}
	took, _ := time.ParseDuration(item[strings.LastIndexByte(item, ' ')+1:])
	return took
}

// etcdSteps reads a trace of etcd, which is one line.
func etcdSteps(text string) (total time.Duration, steps []Step) {
	if strings.Contains(text, "] linearizableReadLoop") || strings.Contains(text, "] compact") {
		return 0, nil // the first repeats the wait of the reads, and no client waits for the second
	}
	_, took, _ := strings.Cut(text, `"duration":"`)
	took, _, _ = strings.Cut(took, `"`)
	total, _ = time.ParseDuration(took)
	_, list, _ := strings.Cut(text, `"steps":[`)
	for item := range strings.SplitSeq(list, `","`) {
		_, name, _ := strings.Cut(item, "] '")
		name, rest, _ := strings.Cut(name, "' ")
		_, took, _ := strings.Cut(rest, "(duration: ")
		took, _, _ = strings.Cut(took, ")")
		d, _ := time.ParseDuration(took)
		steps = append(steps, stepNamed(name, d)...)
	}
	return total, steps
}
