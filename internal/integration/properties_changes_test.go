package integration

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/ktriage/ktriage/internal/parse/interpret"
)

type change = func(r *rand.Rand, in incident, was baseline) (incident, precondition)

func between(r *rand.Rand, least, most int) int { return least + r.IntN(most-least+1) }

func oneOf[T any](r *rand.Rand, all ...T) T { return all[r.IntN(len(all))] }

// pick returns the index of a random text file that is suitable, or -1.
func pick(r *rand.Rand, files []inputFile, suitable func(inputFile) bool) int {
	for _, i := range r.Perm(len(files)) {
		if files[i].printable() && suitable(files[i]) {
			return i
		}
	}
	return -1
}

// diluting restricts a change that adds to the input. A rare error is a problem only while it makes up most of an excerpt.
func diluting(add change) change {
	return func(r *rand.Rand, in incident, was baseline) (incident, precondition) {
		if len(in.captures) == 0 && strings.Contains(was().first().Summary, "the input has little besides this message") {
			return in, "a problem that does not rest on its share of the excerpt"
		}
		return add(r, in, was)
	}
}

// unrelatedFiles adds notes, manifests, healthy tables and the logs of applications, which end days before or after the incident.
func unrelatedFiles(least, most int) change {
	return func(r *rand.Rand, in incident, was baseline) (incident, precondition) {
		for i := range between(r, least, most) {
			name := fmt.Sprintf("%s%d", oneOf(r, "a-billing", "z-mailer", "apps/report"), i)
			at := was().StartedAt.Add(oneOf(r, -72*time.Hour, -time.Hour, 0, time.Hour, 72*time.Hour))
			in.files = append(in.files, oneOf(r,
				fileOf(name+".md", "# Handover", "", "Ask the storage team about the new racks."),
				fileOf(name+".yaml", "apiVersion: v1", "kind: ConfigMap", "metadata: {name: colours, namespace: intranet}", "data: {banner: blue}"),
				fileOf(name+".txt", "NAMESPACE   NAME   READY   STATUS   RESTARTS   AGE", fmt.Sprintf("intranet   wiki-%d   1/1   Running   0   9d", i)),
				fileOf(name+".log", repeatedLine(`level=info msg="sent 3 invoices"`, at.Add(-time.Minute), 7, 10*time.Second)...),
				fileOf(name+".log", repeatedLine(`I0102 03:04:05.000000       1 main.go:40] "Sent invoices" count=3`, at.Add(-time.Minute), 7, 10*time.Second)...),
			))
		}
		return in, ""
	}
}

// harmlessLines adds lines to a log, between two lines of one writer. It adds none after an exit, where they would show a successor.
func harmlessLines(least, most int) change {
	return func(r *rand.Rand, in incident, _ baseline) (incident, precondition) {
		files := in.files
		if len(in.captures) > 0 {
			in.rewritten = membersOf(in.captures[0])
			files = in.rewritten
		}
		var l logFile
		var places []int // of the lines that others may precede
		i := pick(r, files, func(f inputFile) bool {
			if len(in.captures) > 0 && !strings.Contains(requestOf(files, f), "/log?") {
				return false
			}
			l, places = parseLog(f), nil
			for i := 1; i < len(l.lines); i++ {
				if !l.at[i-1].IsZero() && !l.at[i].Before(l.at[i-1]) && l.writer[i] == l.writer[i-1] && !l.exits[i-1] {
					places = append(places, i)
				}
			}
			if len(l.lines) == 1 && len(in.captures) == 0 && !strings.HasPrefix(l.lines[0], `"`) { // a quoted cell is no log
				places = []int{0}
			}
			return len(places) > 0
		})
		if i < 0 {
			return in, "a log with two dated lines of one run, or a single line"
		}
		added := map[int]int{}
		for range between(r, least, most) {
			added[oneOf(r, places...)]++
		}
		var lines []string
		for n, line := range l.lines {
			if added[n] == 0 {
				lines = append(lines, line)
				continue
			}
			before := max(0, n-1)
			harmless := harmlessLike(l.lines[before])
			// klog has no year, so its lines are not years away from the other formats in the same log.
			gap := max(0, l.at[n].AddDate(l.at[before].Year()-l.at[n].Year(), 0, 0).Sub(l.at[before]))
			byShift := map[time.Duration]string{} // many lines fall into one second
			for k := range added[n] {
				by := (gap * time.Duration(k+1) / time.Duration(added[n]+1)).Truncate(time.Second)
				if byShift[by] == "" {
					byShift[by] = shifted(harmless, by)
				}
				lines = append(lines, byShift[by])
			}
			lines = append(lines, line)
		}
		files[i] = fileOf(files[i].name, lines...)
		return in, ""
	}
}

// requestOf returns the request that a member of a capture answers, as JSON.
func requestOf(members []inputFile, body inputFile) string {
	name, ok := strings.CutSuffix(body.name, ".body")
	if i := slices.IndexFunc(members, func(m inputFile) bool { return m.name == name+".json" }); ok && i >= 0 {
		return members[i].text
	}
	return ""
}

// podRow matches a row of kubectl get pods: namespace, name, ready, status, restarts, age and the rest.
var podRow = regexp.MustCompile(`(?m)^(?:([a-z][\w-]*) +)?([a-z][\w.-]*) +(\d+/\d+) +([A-Z][\w:/]+) +(\d+(?: \(\w+ ago\))?) +(\d\w+)(.*)$`)

// healthyRows adds running pods of another workload to a table.
func healthyRows(least, most int) change {
	return func(r *rand.Rand, in incident, _ baseline) (incident, precondition) {
		i := pick(r, in.files, func(f inputFile) bool { return podRow.MatchString(f.text) })
		if i < 0 {
			return in, "a table of pods"
		}
		text := in.files[i].text
		m := oneOf(r, podRow.FindAllStringSubmatchIndex(text, -1)...)
		var rows strings.Builder
		for n := range between(r, least, most) {
			row := ""
			for group, cell := range []string{"wiki", fmt.Sprintf("w-%d", n), "1/1", "Running", "0", "9d"} {
				if start := m[2*group+2]; start >= 0 {
					row += strings.Repeat(" ", max(0, start-m[0]-len(row))) + cell + "  "
				}
			}
			rows.WriteString(strings.TrimSpace(row) + "\n")
		}
		in.files[i].text = text[:m[0]] + rows.String() + text[m[0]:]
		return in, ""
	}
}

// splitFile rotates a log, or cuts YAML between two documents, or a table between two rows.
func splitFile(r *rand.Rand, in incident, _ baseline) (incident, precondition) {
	var head, tail []string
	i := pick(r, in.files, func(f inputFile) bool {
		lines := f.lines()
		if len(lines) < 2 {
			return false
		}
		n := between(r, 1, len(lines)-1)
		switch separator := slices.Index(lines[1:], "---") + 1; {
		case parseLog(f).dated():
			head, tail = lines[:n], lines[n:]
		case separator > 0 && strings.HasSuffix(f.name, ".yaml"):
			head, tail = lines[:separator], lines[separator+1:]
		case n > 1 && (strings.HasPrefix(lines[0], "NAME") || strings.HasPrefix(lines[0], "LAST SEEN")) && !strings.Contains(lines[0], ":") &&
			!slices.ContainsFunc(lines[1:], func(row string) bool { return !strings.Contains(row, "  ") || strings.HasPrefix(row, "NAME") }):
			head, tail = lines[:n], slices.Concat(lines[:1], lines[n:])
		default:
			return false
		}
		return true
	})
	if i < 0 {
		return in, "a file that is one dated log, one table or several YAML documents"
	}
	name := in.files[i].name
	in.files[i] = fileOf(name, tail...)
	return in.with(fileOf(name+".1", head...))
}

// joinFiles concatenates the files in any order. It keeps the names that tell something, as tail -n +1 prints them.
func joinFiles(r *rand.Rand, in incident, _ baseline) (incident, precondition) {
	if len(in.files) < 2 || slices.ContainsFunc(in.files, func(f inputFile) bool { return !f.printable() }) {
		return in, "several text files"
	}
	headers := r.IntN(2) == 0 || slices.ContainsFunc(in.files, func(f inputFile) bool {
		return interpret.EmitterNamed(f.name) != "" || strings.Contains(f.name, "/")
	})
	var lines []string
	for _, i := range r.Perm(len(in.files)) {
		if headers {
			lines = append(lines, "==> "+in.files[i].name+" <==")
		}
		lines = append(append(lines, in.files[i].lines()...), "")
	}
	in.files = []inputFile{fileOf("all.txt", lines...)}
	return in, ""
}

// renameFiles changes the order in which files are read. A name still tells the program that it told.
func renameFiles(r *rand.Rand, in incident, _ baseline) (incident, precondition) {
	if len(in.files) == 0 {
		return in, "files"
	}
	if slices.ContainsFunc(in.files, func(f inputFile) bool { return strings.Contains(f.name, "/") }) {
		for i := range in.files { // the rest of the path is a bundle's layout
			in.files[i].name = "ticket-4711/" + in.files[i].name
		}
		return in, ""
	}
	for i, place := range r.Perm(len(in.files)) {
		in.files[i].name = fmt.Sprintf("%02d-%s", place, in.files[i].name)
	}
	return in, ""
}

// reorderArguments names the files one by one.
func reorderArguments(r *rand.Rand, in incident, _ baseline) (incident, precondition) {
	if len(in.files) < 2 || slices.ContainsFunc(in.files, func(f inputFile) bool { return path.Dir(f.name) != "." }) {
		return in, "several files in one directory"
	}
	for _, i := range r.Perm(len(in.files)) {
		in.arguments = append(in.arguments, in.files[i].name)
	}
	return in, ""
}

// chronicTrouble adds a development namespace in which pods have been failing for days.
func chronicTrouble(r *rand.Rand, in incident, was baseline) (incident, precondition) {
	first, now := was().first(), was().StartedAt
	switch {
	case first.Check == "" || first.Impact == "risk" || first.Condition == "hazard":
		return in, "a problem with an effect, since failing pods matter more than a risk"
	case first.Impact == "limited" && first.LastSeen.Sub(first.FirstSeen) >= 24*time.Hour:
		return in, "a problem that is not itself chronic trouble of one namespace"
	}
	since := now.Add(-threeDays).Format(time.RFC3339)
	pod := fmt.Sprintf(`{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "gpu-test", "namespace": "playground", "creationTimestamp": %q},
 "spec": {"schedulerName": "default-scheduler", "nodeSelector": {"gpu": "true"}, "containers": [{"name": "app", "image": "app"}]},
 "status": {"phase": "Pending", "conditions": [{"type": "PodScheduled", "status": "False", "reason": "Unschedulable", "message": %q, "lastTransitionTime": %[1]q},
  {"type": "Ready", "status": "False", "lastProbeTime": %[3]q}]}}`,
		since, noSuchNode, now.Format(time.RFC3339))
	if len(in.captures) > 0 {
		return withPendingPod(in, pod)
	}
	table := "NAMESPACE   NAME   READY   STATUS   RESTARTS   AGE"
	kinds := []inputFile{
		fileOf("playground.txt", eventsHeader, `playground   2m (x310 over 3d)   Warning   FailedCreate   replicaset/try-5d8f   `+
			`Error creating: pods "try-5d8f-x" is forbidden: exceeded quota: team, requested: pods=1, used: pods=4, limited: pods=4`),
		fileOf("playground.json", pod),
		fileOf("playground.txt", table, "playground   try-0   0/1   ImagePullBackOff   0   3d"),
		fileOf("playground.txt", table, "playground   try-0   0/1   CrashLoopBackOff   812 (2m ago)   3d"),
	}
	if first.State == "undated" { // a line with no time and no object may well be the reason why those pods fail
		kinds = kinds[:1]
	}
	return in.with(oneOf(r, kinds...))
}

// withPendingPod adds a pod to the list of Pending pods that a capture holds.
func withPendingPod(in incident, pod string) (incident, precondition) {
	in.rewritten = membersOf(in.captures[0])
	for i, m := range in.rewritten {
		var list map[string]any
		if strings.Contains(requestOf(in.rewritten, m), "/api/v1/pods?fieldSelector=status.phase%3DPending") &&
			json.Unmarshal([]byte(m.text), &list) == nil && list["kind"] != "Status" {
			items, _ := list["items"].([]any)
			list["items"] = append(items, json.RawMessage(pod))
			text, _ := json.Marshal(list)
			in.rewritten[i].text = string(text)
			return in, ""
		}
	}
	return in, "a capture with a list of Pending pods"
}

// repairedFaults are errors, each with the line that shows its repair.
var repairedFaults = []struct{ program, failure, success string }{
	{"etcd", `{"level":"warn","ts":"2026-01-02T03:04:05.000Z","caller":"etcdserver/server.go:2000","msg":"alarm raised","alarm":"NOSPACE","from":"8e9e05c52164694d"}`,
		"alarm disarmed"},
	{"kubelet", `E0102 03:04:05.000000     812 kubelet_node_status.go:96] "Unable to register node with API server" err="Unauthorized" node="old-1"`,
		"Successfully registered node"},
	{"kube-scheduler", `E0102 03:04:05.000000       1 leaderelection.go:332] error retrieving resource lock kube-system/kube-scheduler: ` +
		`Get "https://10.9.9.9:6443/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler": dial tcp 10.9.9.9:6443: connect: connection refused`,
		"successfully acquired lease kube-system/kube-scheduler"},
}

// earlierFault adds a fault that was repaired hours before, in a log of its own or at the start of its program's log. That log
// must already show how its trouble began: otherwise the earlier lines are news, since they show that a pasted error is rare.
func earlierFault(r *rand.Rand, in incident, was baseline) (incident, precondition) {
	fault := oneOf(r, repairedFaults...)
	history := func(before time.Time) []string {
		from := before.Add(-time.Duration(between(r, 2, 9)) * time.Hour)
		lines := repeatedLine(fault.failure, from, 30, 10*time.Second)
		return slices.Concat(lines, []string{shifted(lineLike(lines[29], fault.success), 10*time.Second)},
			repeatedLine(harmlessLike(lines[0]), from.Add(6*time.Minute), 5, time.Minute))
	}
	for i, f := range in.files {
		if f.name != fault.program+".log" {
			continue
		}
		if l := parseLog(f); l.dated() && was().first().FirstSeen.Sub(l.at[0]) > 10*time.Minute {
			in.files[i] = fileOf(f.name, append(history(l.at[0]), l.lines...)...)
			return in, ""
		}
	}
	began := was().StartedAt
	if seen := was().first().FirstSeen; !seen.IsZero() && seen.Before(began) {
		began = seen
	}
	return in.with(fileOf(oneOf(r, "earlier/", "old-")+fault.program+".log", history(began)...))
}
