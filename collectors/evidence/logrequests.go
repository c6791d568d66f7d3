package evidence

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// A logRequest is one of kubectl cluster-info dump that failed between the API server and the kubelet.
type logRequest struct {
	file, quote string
	line        int
	pod         objectRef
}

var (
	// kubectl drops the body of the response, and client-go words the status: 500, 504 or 401. A container that has not started gives 400.
	kubeletFailure = lazyregexp.New(`an error on the server|unable to return a response|provide credentials|:10250|error dialing backend`)
	tunnelAgent    = lazyregexp.New(`^(konnectivity-agent|tunnelfront|aks-link|vpn-shoot)-`)
)

// readLogRequest reports whether a line stands in place of a log that could not be fetched.
func (f *textFile) readLogRequest(l *logline.Line) bool {
	why, ok := strings.CutPrefix(l.Text, "Request log error: ")
	if !ok || f.dumped.name == "" {
		return false
	}
	if kubeletFailure().MatchString(why) && len(f.requests) < maxSections {
		f.requests = append(f.requests, logRequest{f.name, strings.Clone(clipMessage(why)), l.Number, f.dumped})
	}
	return true
}

// judgeLogRequests returns a state for each node of which several pods' logs were asked for and none came.
func (e *Evidence) judgeLogRequests() (states []*hostState) {
	failed := map[objectRef]logRequest{}
	for _, r := range e.requests {
		failed[r.pod] = r
	}
	byNode, u := map[string][]logRequest{}, unpacker{packs: &e.packs}
	agent := ""
	for _, o := range e.held("v1", "Pod") {
		ref := podRef(o)
		r, ok := failed[ref]
		if !ok {
			continue
		}
		if p := u.pod(o); p != nil && p.Spec.NodeName != "" {
			byNode[p.Spec.NodeName] = append(byNode[p.Spec.NodeName], r)
		}
		if tunnelAgent().MatchString(ref.name) && (agent == "" || e.restarts[ref] >= restless) && ref.namespace == "kube-system" {
			agent = ref.name
		}
	}
	if len(byNode) == 0 { // the pods are not in the input
		byNode[""] = slices.CompactFunc(e.requests, func(a, b logRequest) bool { return a.pod == b.pod })
	}
	answered := func(node string) bool {
		return slices.ContainsFunc(e.logs, func(l logs.Log) bool {
			return l.Container.Pod != "" && l.Lines > 0 && cmp.Or(node, l.Host) == l.Host
		})
	}
	for _, node := range slices.Sorted(maps.Keys(byNode)) {
		all := byNode[node]
		if len(all) < 2 || answered(node) {
			continue
		}
		s := &hostState{
			tool: interpret.Statuses, file: all[0].file, line: all[0].line, quote: all[0].quote, node: node,
			entry: interpret.LogRequestsFail, entities: map[string]string{"pods": strconv.Itoa(len(all)), "process": string(interpret.Kubelet)},
		}
		if !answered("") { // all nodes share the tunnel
			s.entities["agent"] = agent
			if n := e.restarts[objectRef{podKind, "kube-system", agent}]; n >= restless {
				s.entities["restarts"] = strconv.Itoa(n)
			}
		}
		states = append(states, s)
	}
	return states
}
