package integration

import (
	"encoding/json"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/interpret"
	"github.com/ktriage/ktriage/internal/parse/logline"
)

// successes are lines that the catalogue's "cleared" patterns match.
var successes = []string{
	"Caches are synced", "successfully acquired lease kube-system/kube-scheduler", "Successfully registered node",
	"Successfully assigned shop/web-0 to node-1", "Ensured load balancer", "Fast updating node status as it just became ready",
	"Controller detected that some Nodes are Ready. Exiting master disruption mode", "Successfully bound pod to node",
	"This node has joined the cluster", "ready to serve client requests", "bootstrap request received",
	"established TCP streaming connection with remote peer", "raft.node: 1a elected leader 2b at term 9", "alarm disarmed",
	"opened backend db", "Successfully pulled image", "etcd data store connection OK", "k3s is up and running",
	"Cluster info signature and contents are valid", "Kubelet version", "NodeHasNoDiskPressure", "Container runtime initialized",
	"Started container app", "Successfully provisioned volume pvc-1", "AttachVolume.Attach succeeded", "Active: active (running)",
}

// onlyLog returns the incident's file if that is one dated log.
func onlyLog(in incident) (logFile, bool) {
	if len(in.files) != 1 || !in.files[0].printable() {
		return logFile{}, false
	}
	l := parseLog(in.files[0])
	return l, l.dated()
}

// continued appends lines to the incident's log, or puts them into the next file of its rotation.
func continued(r *rand.Rand, in incident, lines ...string) (incident, precondition) {
	f := in.files[0]
	if r.IntN(2) == 0 {
		in.files[0] = fileOf(f.name, append(f.lines(), lines...)...)
		return in, ""
	}
	in.files[0].name += ".1"
	return in.with(fileOf(f.name, lines...))
}

// successLine adds the line that the catalogue says shows recovery from the log's last error.
func successLine(r *rand.Rand, in incident, was baseline) (incident, precondition) {
	l, ok := onlyLog(in)
	if !ok {
		return in, "one dated log"
	}
	var s interpret.Scanner
	by, last := interpret.EmitterNamed(in.files[0].name), l.lines[len(l.lines)-1]
	line := logline.Parse(last)
	ms, _ := s.Scan(by, &line)
	if len(ms) > 0 {
		entry := ms[0].Entry
		for _, i := range r.Perm(len(successes)) {
			text := shifted(lineLike(last, successes[i]), 20*time.Second)
			line := logline.Parse(text)
			if _, cleared := s.Scan(by, &line); slices.ContainsFunc(cleared, func(m interpret.Match) bool { return m.Entry == entry }) &&
				entry.Check.ID == was().first().Check {
				return continued(r, in, text)
			}
		}
	}
	return in, "a last line whose catalogue entry has a success line"
}

// runningSuccessor lets the process that exited start again and run for two hours.
func runningSuccessor(r *rand.Rand, in incident, was baseline) (incident, precondition) {
	l, ok := onlyLog(in)
	if !ok || !l.exits[len(l.exits)-1] || !interpret.EmitterNamed(in.files[0].name).Daemon() || len(was().Problems) == 0 {
		return in, "one dated log of a known program that ends with its exit"
	}
	own := slices.DeleteFunc(slices.Clone(l.lines), func(line string) bool { return logline.Parse(line).Emitter == "systemd" })
	if len(own) == 0 {
		return in, "a line of the program itself, to show how its successor logs"
	}
	last := own[len(own)-1]
	return continued(r, in, repeatedLine(harmlessLike(last), l.end().Add(20*time.Second), 120, time.Minute)...)
}

// failingPod returns the namespace and name of the only pod in a table of Events.
func failingPod(in incident, was baseline) (event []string) {
	if len(in.files) != 1 || len(in.files[0].lines()) != 2 || !podEvent.MatchString(in.files[0].lines()[1]) || len(was().Problems) == 0 {
		return nil
	}
	return podEvent.FindStringSubmatch(in.files[0].lines()[1])
}

// podEvent matches a warning about a pod: namespace, reason and name.
var podEvent = regexp.MustCompile(`^([a-z]\S*) .* Warning +(\w+) +pod/(\S+) `)

// readyPod adds a table in which the pod of an Event is Ready.
func readyPod(r *rand.Rand, in incident, was baseline) (incident, precondition) {
	m := failingPod(in, was)
	if m == nil {
		return in, "one Event of a pod that is a problem"
	}
	return in.with(fileOf(oneOf(r, "a.txt", "pods.txt"), podTable(m[1], m[3], "1/1", "Running", "0", "9m")))
}

// successEvent adds the Event that follows when the step that failed succeeds.
func successEvent(r *rand.Rand, in incident, was baseline) (incident, precondition) {
	const started = "Started   pod/NAME   Started container app"
	m := failingPod(in, was)
	if m == nil {
		return in, "one Event of a pod that is a problem"
	}
	success := map[string]string{
		"FailedScheduling": "Scheduled   pod/NAME   Successfully assigned " + m[1] + "/NAME to node-1", "FailedMount": started,
		"FailedCreatePodSandBox": started, "NetworkNotReady": started,
		"FailedAttachVolume": `SuccessfulAttachVolume   pod/NAME   AttachVolume.Attach succeeded for volume "pvc-1"`,
	}[m[2]]
	if success == "" {
		return in, "a step of the whole pod, since one container may start while another fails"
	}
	row := m[1] + "   1s   Normal   " + strings.ReplaceAll(success, "NAME", m[3])
	if r.IntN(2) == 0 {
		return in.with(fileOf("later.txt", eventsHeader, row))
	}
	in.files[0].text += row + "\n"
	return in, ""
}

// laterCapture adds a capture of the healthy lab.
func laterCapture(r *rand.Rand, in incident, was baseline) (incident, precondition) {
	if len(in.captures) == 0 || len(was().Problems) == 0 {
		return in, "a capture with a problem"
	}
	if strings.HasPrefix(was().first().Check, "host-") || strings.HasPrefix(in.captures[0], recordingsDir+"node/") {
		return in, "a problem that the API shows, since the healthy captures do not look at a host"
	}
	for _, name := range []string{"fresh", "idle-for-long", "busy", "batch-jobs", "mid-rollout", "harmless-fragmentation", "after-slow-disk"} {
		healthy := recordingsDir + name + ".tar.gz"
		members := membersOf(healthy)
		var meta struct{ StartedAt time.Time }
		i := slices.IndexFunc(members, func(m inputFile) bool { return m.name == "ktriage.json" })
		if json.Unmarshal([]byte(members[i].text), &meta) == nil && meta.StartedAt.Sub(was().StartedAt) > time.Minute {
			in.captures = slices.Insert(in.captures, r.IntN(2), healthy)
			return in, ""
		}
	}
	return in, "a healthy capture that was made later"
}
