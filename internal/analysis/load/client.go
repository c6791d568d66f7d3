package load

import (
	"cmp"
	"context"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/model/sample"
)

const (
	accountPrefix   = "system:serviceaccount:"
	enoughSightings = 3
	majority        = 0.7
	maxLookups      = 5 // of workloads by user, and by field manager
)

// WriteVerbs are the verbs that create or change an object.
var WriteVerbs = []string{"create", "update", "patch"}

// A Client is the sender of some requests. Any field may be unknown.
type Client struct {
	Manager, User string
	Schema, Level string
	Seen, Of      int     // its requests in the APF dumps, and all that matched
	InFlight      float64 // its mean number of those queued or executing
	Deduced       bool    // the user rests on circumstantial evidence
}

// A Workload is the controller of a client's pods.
type Workload struct {
	Kind string `json:"kind"`
	sample.Ref
}

func (w Workload) String() string { return w.Kind + " " + w.Ref.String() }

// SystemManager reports whether a field manager is a Kubernetes component.
func SystemManager(name string) bool {
	return slices.Contains([]string{
		"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "cloud-controller-manager",
		"k3s", "kubelite",
	}, name)
}

// SystemUser reports whether a user is a Kubernetes component that reads in bulk.
func SystemUser(user string) bool {
	if namespace, name, _ := ServiceAccount(user); namespace == "kube-system" {
		return slices.Contains([]string{"namespace-controller", "generic-garbage-collector", "resourcequota-controller"}, name)
	}
	return user == "system:apiserver" || strings.HasPrefix(user, "system:node:") || strings.HasPrefix(user, "system:kube-")
}

// ServiceAccount splits the user name of a service account.
func ServiceAccount(user string) (namespace, name string, ok bool) {
	if rest, ok := strings.CutPrefix(user, accountPrefix); ok {
		return strings.Cut(rest, ":")
	}
	return "", "", false
}

// Match selects the flows with one of the verbs on a resource.
func Match(resource string, verbs ...string) func(sample.Flow) bool {
	return func(f sample.Flow) bool { return f.Resource == resource && slices.Contains(verbs, f.Verb) }
}

// Users returns the senders of the matching requests, the most seen first.
func (s *Survey) Users(match func(sample.Flow) bool) []Client {
	by, all := map[string]Client{}, 0
	for _, x := range s.Sightings {
		if match(x.Flow) {
			c := by[x.User]
			by[x.User] = Client{
				User: x.User, Schema: x.Schema, Level: x.Level, Seen: c.Seen + x.Requests, InFlight: c.InFlight + x.InFlight,
			}
			all += x.Requests
		}
	}
	out := slices.SortedFunc(maps.Values(by), func(a, b Client) int { return cmp.Or(b.Seen-a.Seen, cmp.Compare(a.User, b.User)) })
	for i := range out {
		out[i].Of, out[i].Deduced = all, out[i].Seen < enoughSightings
	}
	return out
}

// User returns the sender of most of the matching requests, if there is one.
func (s *Survey) User(match func(sample.Flow) bool) Client {
	if users := s.Users(match); len(users) > 0 && float64(users[0].Seen) >= majority*float64(users[0].Of) {
		return users[0]
	}
	return Client{}
}

// Dominates reports whether a client keeps the API servers busy all the time, with more requests than all others together.
func (s *Survey) Dominates(c Client) bool {
	all := 0.0
	for _, x := range s.Sightings {
		all += x.InFlight
	}
	return c.InFlight >= 2 && c.InFlight > all/2
}

// Writer pairs a field manager with its user. Nothing links the two, so that
// takes a manager that makes most of the resource's writes.
func (s *Survey) Writer(r *Resource, manager string) (c Client) {
	all := 0
	for _, n := range r.Changes.Managers {
		all += n
	}
	if float64(r.Changes.Managers[manager]) >= majority*float64(all) && r.Futile() == 0 {
		c = s.User(Match(r.Name, WriteVerbs...))
	}
	c.Manager = manager
	return c
}

// ObjectWriter returns the main writer of an object other than Kubernetes itself, and its number of writes.
func (s *Survey) ObjectWriter(r *Resource, o sample.Object) (c Client, writes int) {
	others, all := maps.Clone(o.Managers), 0
	maps.DeleteFunc(others, func(manager string, _ int) bool { return SystemManager(manager) })
	for _, n := range others {
		all += n
	}
	manager, writes := sample.Top(others)
	// A built-in controller answers each change of the spec with one of the status.
	shared := len(others) < len(o.Managers)
	if float64(writes) >= majority*float64(all) && o.Creates+o.Updates-all <= o.StatusUpdates {
		c = s.User(func(f sample.Flow) bool {
			return Match(r.Name, WriteVerbs...)(f) && f.Name == o.Name && (o.Namespace == "" || f.Namespace == o.Namespace) &&
				!(shared && f.Subresource == "status")
		})
		c.Deduced = c.Deduced && len(o.Managers) > 1
	}
	c.Manager = manager
	return c, writes
}

// Targets counts the sampled writes to a resource by object.
func (s *Survey) Targets(r *Resource) map[sample.Ref]int {
	out := map[sample.Ref]int{}
	for _, x := range s.Sightings {
		if Match(r.Name, WriteVerbs...)(x.Flow) {
			out[x.Ref] += x.Requests
		}
	}
	return out
}

// Locate adds a Secret's namespace from the APF dumps. It reports false if the name is written in several.
func (s *Survey) Locate(r *Resource, object sample.Ref) (sample.Ref, bool) {
	found := object
	for ref := range s.Targets(r) {
		if object.Namespace == "" && ref.Name == object.Name {
			if found != object {
				return object, false
			}
			found = ref
		}
	}
	return found, true
}

// findWorkloads looks up the pods of the busiest service accounts, and Deployments named like the busiest managers.
func (v *investigation) findWorkloads(ctx context.Context) {
	users, managers := map[string]int{}, map[string]int{}
	for _, x := range v.Sightings {
		if strings.HasPrefix(x.User, accountPrefix) && (v.Everything || v.Resource(x.Resource).Suspicion.Any()) {
			users[x.User] += x.Requests
		}
	}
	for _, r := range v.Resources {
		if c := v.Watcher(r); r.Suspicion.Watches && strings.HasPrefix(c.User, accountPrefix) {
			users[c.User] += int(r.During.Watches)
		}
		if r.Changes == nil {
			continue
		}
		for manager, n := range r.Changes.Managers {
			if mayBeWorkload(manager) {
				managers[manager] += n
			}
		}
	}
	for _, user := range busiest(users) {
		namespace, name, _ := ServiceAccount(user)
		var pods sample.Stock
		v.note("pods of "+user, "", v.read(ctx, sample.Census, "kube:/api/v1/namespaces/"+url.PathEscape(namespace)+
			"/pods?limit=500&fieldSelector="+url.QueryEscape("status.phase=Running,spec.serviceAccountName="+name), &pods))
		for _, f := range pods.Families {
			w := Workload{cmp.Or(f.OwnerKind, "Pod"), sample.Ref{Namespace: namespace, Name: cmp.Or(f.Owner, f.Prefix+"*")}}
			if !slices.Contains(v.Workloads[user], w) {
				v.Workloads[user] = append(v.Workloads[user], w)
			}
		}
	}
	for _, manager := range busiest(managers) {
		var refs []sample.Ref
		v.note("Deployments named "+manager, "", v.read(ctx, sample.Names, deploymentsNamed(manager), &refs))
		for _, ref := range refs {
			v.Namesakes[manager] = append(v.Namesakes[manager], Workload{"Deployment", ref})
		}
	}
}

// mayBeWorkload reports whether a field manager may have the name of the Deployment that runs it.
func mayBeWorkload(manager string) bool {
	return ValidResource(manager) && !SystemManager(manager) && !strings.HasPrefix(manager, "kubectl")
}

func deploymentsNamed(name string) string {
	return "kube:/apis/apps/v1/deployments?resourceVersion=0&fieldSelector=metadata.name%3D" + name
}

func busiest(counts map[string]int) []string {
	keys := slices.SortedFunc(maps.Keys(counts), func(a, b string) int { return cmp.Or(counts[b]-counts[a], cmp.Compare(a, b)) })
	return keys[:min(len(keys), maxLookups)]
}
