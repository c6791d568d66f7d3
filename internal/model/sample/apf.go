package sample

import (
	"errors"
	"slices"
	"strconv"
	"strings"
)

// DumpPath is the common prefix of APF's debug endpoints.
const DumpPath = "/debug/api_priority_and_fairness/"

// A Flow is one user's requests of one kind.
type Flow struct {
	User        string `json:"user"`
	Schema      string `json:"flowSchema"`
	Level       string `json:"priorityLevel"`
	Verb        string `json:"verb"`
	Resource    string `json:"resource"`
	Subresource string `json:"subresource,omitempty"`
	Ref
}

// A Sighting counts how often the dumps showed a flow.
type Sighting struct {
	Flow
	Requests int `json:"requests"` // distinct ones
	Rows     int `json:"rows"`     // divided by the dumps, the mean number in flight
}

// Requests tallies dumps of the queued and executing requests of one API server.
type Requests struct {
	Dumps     int        `json:"dumps"`
	Sightings []Sighting `json:"sightings"`
	Self      string     `json:"self,omitempty"` // the user that requested the dumps

	index map[Flow]int
	seen  map[string]bool
}

// ResourceName joins a resource and its group as kubectl does. Events are one
// resource that two groups serve.
func ResourceName(resource, group string) string {
	name := strings.TrimSuffix(resource+"."+group, ".")
	if name == "events.events.k8s.io" {
		return "events"
	}
	return name
}

// Add counts one dump.
func (r *Requests) Add(dump string) error {
	if r.index == nil {
		r.index, r.seen = map[Flow]int{}, map[string]bool{}
	}
	r.Dumps++
	return eachRow(dump, "UserName", func(col func(string) string) {
		if strings.HasPrefix(col("APIPath"), DumpPath) {
			r.Self = col("UserName")
		}
		if col("Resource") == "" || col("Resource") == "<none>" {
			return
		}
		group, _, ok := strings.Cut(col("APIVersion"), "/")
		if !ok {
			group = ""
		}
		f := Flow{
			User: col("UserName"), Schema: col("FlowSchemaName"), Level: col("PriorityLevelName"), Verb: col("Verb"),
			Resource: ResourceName(col("Resource"), group), Subresource: col("SubResource"),
			Ref: Ref{col("Namespace"), col("Name")},
		}
		if f.Resource == "namespaces" {
			f.Namespace = ""
		}
		if _, ok := r.index[f]; !ok {
			r.index[f] = len(r.Sightings)
			r.Sightings = append(r.Sightings, Sighting{Flow: f})
		}
		s := &r.Sightings[r.index[f]]
		s.Rows++
		if id := f.User + col("APIPath") + col("ArriveTime"); !r.seen[id] {
			r.seen[id] = true
			s.Requests++
		}
	})
}

// Queues tallies dumps of the queues of one API server.
type Queues struct {
	Dumps int `json:"dumps"`
	// Used counts, for each queue of a priority level, the dumps in which it had served a request since the last.
	Used map[string][]int `json:"used"`

	progress map[string]string
}

// QueueDumpsPerSecond is the rate at which queues are polled.
const QueueDumpsPerSecond = 4

// Add counts one dump.
func (q *Queues) Add(dump string) error {
	if q.Used == nil {
		q.Used, q.progress = map[string][]int{}, map[string]string{}
	}
	q.Dumps++
	return eachRow(dump, "NextDispatchR", func(col func(string) string) {
		level := col("PriorityLevelName")
		i, err := strconv.Atoi(col("Index"))
		if err != nil || i < 0 || i > len(q.Used[level]) {
			return
		}
		key := level + "/" + col("Index")
		if i == len(q.Used[level]) {
			q.Used[level] = append(q.Used[level], 0)
		} else if q.progress[key] != col("NextDispatchR") {
			q.Used[level][i]++
		}
		q.progress[key] = col("NextDispatchR")
	})
}

// eachRow reads a dump by column name. The API server escapes nothing, so rows
// with another number of columns are skipped.
func eachRow(dump, required string, visit func(col func(string) string)) error {
	first, rest, _ := strings.Cut(dump, "\n")
	header := strings.Split(strings.Join(strings.Fields(first), ""), ",")
	if !slices.Contains(header, required) {
		return errors.New("the APF dump has no column " + required)
	}
	for line := range strings.Lines(rest) {
		if row := strings.Split(line, ","); len(row) == len(header) {
			visit(func(name string) string {
				if i := slices.Index(header, name); i >= 0 {
					return strings.Clone(strings.TrimSpace(row[i]))
				}
				return ""
			})
		}
	}
	return nil
}
