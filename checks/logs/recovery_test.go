package logs

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/evidence"
	"github.com/ktriage/ktriage/collectors/logs"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

type fileSet map[string]string

// currentIn returns the findings that are problems now.
func currentIn(t *testing.T, given fileSet) []checks.Finding {
	t.Helper()
	var files []evidence.File
	for name, text := range given {
		files = append(files, evidence.Bytes(name, midnight.AddDate(0, 1, 0), []byte(text)))
	}
	e, err := evidence.New(t.Context(), files, evidence.Options{})
	if err != nil {
		t.Fatal(err)
	}
	all := checks.Run(collectors.Collect(t.Context(), e, e.At, 0, collectors.Options{}, logs.Seen).Snapshot, All())
	return slices.DeleteFunc(all, func(f checks.Finding) bool { return !f.Status.Bad() })
}

type recoveryCase struct {
	name  string
	files fileSet
	want  string // the checks with a current problem
}

func testRecovery(t *testing.T, cases []recoveryCase) {
	t.Helper()
	for _, c := range cases {
		var got []string
		for _, f := range currentIn(t, c.files) {
			got = append(got, string(f.Check))
		}
		slices.Sort(got)
		if got := strings.Join(slices.Compact(got), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func second(s int) time.Time { return midnight.Add(time.Duration(s) * time.Second) }

func timeAt(s int) string { return second(s).Format(time.RFC3339) }

// journalOf writes a klog message of a unit at each of the given seconds.
func journalOf(unit, level, message string, seconds ...int) (text string) {
	for _, s := range seconds {
		text += second(s).Format("Jan 02 15:04:05") + " n1 " + unit + "[7]: " + klog(level, message, s)
	}
	return text
}

func TestALaterRunEndsFailedStarts(t *testing.T) {
	const unit = "kube-router"
	const header = "-- Logs begin at Thu 2026-01-01 08:00:00 UTC, end at Fri 2026-01-02 02:00:00 UTC. --\n"
	exits := func(seconds ...int) string {
		return journalOf(unit, "E", `"command failed" err="open /etc/router.conf: no such file or directory"`, seconds...)
	}
	runs := func(seconds ...int) string { return journalOf(unit, "I", "syncing routes", seconds...) }
	slowLoop := runs(0, 20) + exits(40) + runs(50, 70) + exits(90)
	testRecovery(t, []recoveryCase{
		{"it runs for 40 seconds", fileSet{"a.log": exits(0, 10, 20) + runs(30, 50, 70)}, ""},
		{"it has only just started", fileSet{"a.log": exits(0, 10, 20) + runs(30, 35)}, "log-system-error"},
		{"only another unit runs", fileSet{"a.log": exits(0, 10, 20) + journalOf("cron", "I", "tick", 30, 50, 70)}, "log-system-error"},
		{"the journal goes on without an exit", fileSet{"a.log": header + exits(0, 10, 20) + runs(30, 42)}, ""},
		{"the file may have been cut in a failed run", fileSet{"a.log": header + slowLoop + runs(100, 120, 135)}, "log-system-error"},
		{"the failed runs lasted as long", fileSet{"a.log": slowLoop + runs(100, 120, 140)}, "log-system-error"},
		{"it outlasts them", fileSet{"a.log": slowLoop + runs(100, 140, 190)}, ""},
		{"it exits again", fileSet{"a.log": exits(0, 10) + runs(20, 70) + exits(80)}, "log-system-error"},
	})
}

func TestLinesAfterAnExitAreNoNewRun(t *testing.T) {
	starts := func(s int) string { return journalOf("kubelet", "I", `"Kubelet version"`, s) }
	failedRun := starts(0) + journalOf("kubelet", "E", `"command failed" err="open /etc/a.conf: no such file or directory"`, 5) +
		journalOf("kubelet", "I", "shutting down", 7)
	testRecovery(t, []recoveryCase{
		{"it has only just started", fileSet{"a.log": failedRun + starts(50)}, "log-system-error"},
		{"it keeps running", fileSet{"a.log": failedRun + starts(50) + journalOf("kubelet", "I", "fine", 70, 110)}, ""},
	})
}

func TestErrorsOfARequestedStopEndWithIt(t *testing.T) {
	systemd := func(message string, s int) string {
		return second(s).Format("Jan 02 15:04:05") + " n1 systemd[1]: " + message + "\n"
	}
	runs := func(s int) string {
		return journalOf("kubelet", "I", `"Kubelet version"`, s) + journalOf("kubelet", "I", "fine", s+5)
	}
	exits := func(s int) string { return journalOf("kubelet", "F", "context canceled", s) }
	after := func(message string, s int) string { return systemd(message, s) + exits(s) }
	const stop = "Stopping kubelet: The Kubernetes Node Agent..."
	const signalled = "Shutting down kubernetes service endpoint reconciler"
	const noEtcd = `grpc: addrConn.createTransport failed to connect to {Addr: "127.0.0.1:2379"}. Err: dial tcp 127.0.0.1:2379: connect: connection refused`
	testRecovery(t, []recoveryCase{
		{"three restarts", fileSet{"a.log": runs(0) + after(stop, 900) + runs(902) + after(stop, 1800) + runs(1802) + after(stop, 2700) + runs(2702)}, ""},
		{"it does not start again", fileSet{"a.log": runs(0) + after(stop, 900)}, ""},
		{"it fails long after the request", fileSet{"a.log": runs(0) + systemd(stop, 900) + exits(990)}, "log-unclassified"},
		{"it fails because its runtime was stopped", fileSet{"a.log": runs(0) + after("Stopping containerd container runtime...", 900)}, "log-unclassified"},
		{"k3s exits with an error", fileSet{"a.log": systemd("Stopping Lightweight Kubernetes...", 900) + journalOf("k3s", "F", "context canceled", 901) +
			systemd("k3s.service: Main process exited, code=exited, status=1/FAILURE", 901)}, ""},
		{"the API server loses etcd while it stops", fileSet{"a.log": klog("I", signalled, 900) + klog("W", noEtcd, every(1, 901, 920)...)}, ""},
		{"it lost etcd before", fileSet{"a.log": klog("W", noEtcd, every(1, 880, 899)...) + klog("I", signalled, 900) + klog("W", noEtcd, 901)}, "apiserver-log-etcd-dial"},
		{"another unit was stopped", fileSet{"a.log": runs(0) + after("Stopping User Manager for UID 0...", 900) + runs(902)}, "log-unclassified"},
		{"the next run fails too", fileSet{"a.log": runs(0) + after(stop, 900) + runs(902) + exits(910) + runs(912)}, "log-unclassified"},
	})
}

func TestAJournalEndsWhereItsHeaderSays(t *testing.T) {
	const header = "-- Journal begins at Thu 2026-01-01 08:00:00 CET, ends at Fri 2026-01-02 02:00:00 CET. --\n"
	fine := func(seconds ...int) string { return journalOf("etcd", "I", "fine", seconds...) }
	stall := fine(every(10, 0, 590)...) + journalOf("etcd", "W", "sync duration of 2s, expected less than 1s", 600)
	testRecovery(t, []recoveryCase{
		{"without a header", fileSet{"a.log": stall + fine(620, 700)}, "etcd-log-slow-fsync"},
		{"with one", fileSet{"a.log": header + stall + fine(620, 700)}, ""},
		{"the file may have been cut at the error", fileSet{"a.log": header + stall + fine(605)}, "etcd-log-slow-fsync"},
		{"a few lines are pasted below it", fileSet{"a.log": header + stall[strings.Index(stall, "Jan 02 00:09:50"):] + fine(650)}, "etcd-log-slow-fsync"},
	})
}

func TestAGapInAPasteIsNoRecovery(t *testing.T) {
	full := klog("E", "failed to create pod sandbox: write /var/lib/a: no space left on device", 0, 1, 2)
	fine := func(seconds ...int) string { return klog("I", "fine", seconds...) }
	alone := currentIn(t, fileSet{"a.log": full})
	for name, c := range map[string]struct {
		rest string
		open bool
	}{
		"one later line":            {fine(3600), true},
		"other errors":              {klog("E", "something else", 3600, 3601, 3602), true},
		"routine lines":             {fine(3600, 3601, 3602), false},
		"lines after an ellipsis":   {"[...]\n" + fine(3600, 3601, 3602), true},
		"a whole log of only noise": {klog("W", "something else", every(60, 60, 3600)...), false},
	} {
		if got := currentIn(t, fileSet{"a.log": full + c.rest}); len(alone) == 0 || (len(got) == len(alone)) != c.open {
			t.Errorf("%s: got %d of %d problems, want open=%t", name, len(got), len(alone), c.open)
		}
	}
}

func TestSignsOfSlowEtcdCountTogether(t *testing.T) {
	line := func(s int, level, fields string) string {
		return fmt.Sprintf(`{"level":%q,"ts":%q,"caller":"etcdserver/a.go:1",%s}`+"\n", level, timeAt(s), fields)
	}
	// whole writes a log of two hours, with warnings at the given seconds.
	whole := func(lines map[int]string) fileSet {
		text := ""
		for s := 0; s <= 7200; s += 60 {
			text += line(s, "info", `"msg":"fine"`)
			if fields := lines[s]; fields != "" {
				text += line(s, "warn", fields)
			}
		}
		return fileSet{"etcd.log": text}
	}
	const (
		fsync = `"msg":"slow fdatasync","took":"2s"`
		stats = `"msg":"request stats","time spent":"1.5s"`
		index = `"msg":"waiting for ReadIndex response took too long, retrying"`
	)
	apply := func(took string) string { return `"msg":"apply request took too long","took":"` + took + `"` }
	testRecovery(t, []recoveryCase{
		{"a slow fsync, then silence", whole(map[int]string{6000: fsync}), ""},
		{"slow reads follow it", whole(map[int]string{6000: fsync, 6480: apply("700ms"), 6960: apply("700ms")}), "etcd-log-slow-fsync"},
		{"slight delays follow it", whole(map[int]string{6000: fsync, 6480: apply("120ms"), 6960: apply("120ms")}), ""},
		{"one slow read comes long after", whole(map[int]string{6000: fsync, 7140: apply("700ms")}), ""},
		{"two stalls", whole(map[int]string{6960: apply("1.5s"), 7080: stats}), ""},
		{"three stalls in three wordings", whole(map[int]string{6840: index, 6960: apply("1.5s"), 7080: stats}),
			"etcd-log-expensive-unary etcd-log-readindex-slow etcd-log-slow-apply"},
		{"two quoted lines", fileSet{"a.log": line(0, "warn", fsync) + line(3000, "warn", apply("700ms"))}, "etcd-log-slow-apply etcd-log-slow-fsync"},
	})
}

func TestAPodThatBecameReadyEndsItsErrors(t *testing.T) {
	pod := func(ready string, since, restarts int) string {
		return fmt.Sprintf(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"sync-0","namespace":"shop"},"spec":{"nodeName":"n1"},"status":{
"phase":"Running","conditions":[{"type":"Ready","status":%q,"lastTransitionTime":%q}],"containerStatuses":[{"name":"a","restartCount":%d}]}}`,
			ready, timeAt(since), restarts)
	}
	refused := klog("E", "cannot sync: dial tcp 10.0.0.5:5432: connect: connection refused", 600, 605, 610)
	with := func(pod string) fileSet { return fileSet{"sync-0.log": refused, "pod.json": pod} }
	testRecovery(t, []recoveryCase{
		{"it became Ready", with(pod("True", 700, 0)), ""},
		{"it was Ready before", with(pod("True", 0, 0)), "log-network-error"},
		{"it is not Ready", with(pod("False", 700, 0)), "log-network-error"},
		{"it keeps restarting", with(pod("True", 700, 9)), "log-network-error"},
		{"the log is another pod's", fileSet{"sync-1.log": refused, "pod.json": pod("True", 700, 0)}, "log-network-error"},
	})
}

func TestAnAggregatedAPIRecovers(t *testing.T) {
	const check = "apiserver-log-apiservice"
	down := klog("E", "v1.wardle.example failed with: failing or missing response from https://10.0.0.5:443/apis/wardle.example/v1: bad status: 503", every(30, 600, 900)...)
	request := func(path string, code int) string {
		return klog("I", fmt.Sprintf(`"HTTP" verb="GET" URI=%q latency="2ms" resp=%d`, path, code), 910)
	}
	scrape := func(unavailable, at int) string {
		return fmt.Sprintf("# TYPE aggregator_unavailable_apiservice gauge\naggregator_unavailable_apiservice{name=\"v1.wardle.example\"} %d\n"+
			"go_memstats_last_gc_time_seconds %d\n", unavailable, second(at).Unix())
	}
	status := func(since int) string {
		return fmt.Sprintf(`{"apiVersion":"apiregistration.k8s.io/v1","kind":"APIService","metadata":{"name":"v1.wardle.example"},
"status":{"conditions":[{"type":"Available","status":"True","lastTransitionTime":%q}]}}`, timeAt(since))
	}
	const log = "kube-apiserver.log"
	testRecovery(t, []recoveryCase{
		{"it answers a request", fileSet{log: down + request("/apis/wardle.example/v1/flunders", 200)}, ""},
		{"the request fails", fileSet{log: down + request("/apis/wardle.example/v1", 503)}, check},
		{"the aggregator lists its group", fileSet{log: down + request("/apis/wardle.example", 200)}, check},
		{"another version answers", fileSet{log: down + request("/apis/wardle.example/v2", 200)}, check},
		{"a later scrape", fileSet{log: down, "a.metrics": scrape(0, 1200)}, ""},
		{"an earlier scrape", fileSet{log: down, "a.metrics": scrape(0, 300)}, check},
		{"one of two servers cannot reach it", fileSet{log: down, "a.metrics": scrape(0, 1200), "b.metrics": scrape(1, 1200)}, check},
		{"it became Available", fileSet{log: down, "a.json": status(1000)}, ""},
		{"it was Available before", fileSet{log: down, "a.json": status(0)}, check},
	})
}

func TestAnInstallersLastErrorLastsAsLongAsItsExit(t *testing.T) {
	const probe = `stopped: https://127.0.0.1:50001/healthz: Get "https://127.0.0.1:50001/healthz": EOF`
	text := "==> Last Start <==\n" + klog("I", probe, every(5, 600, 900)...) + klog("W", "X Exiting due to GUEST_START: timed out", 905) +
		"==> kube-scheduler [0123456789ab] <==\n" + klog("I", "fine", 600, 1100)
	got := currentIn(t, fileSet{"minikube/logs.txt": text})
	if len(got) != 1 || !strings.Contains(got[0].Summary, "cannot reach the API server") {
		t.Errorf("got %+v, want the failed probe", got)
	}
}

func TestProgramsThatRanDuringAnError(t *testing.T) {
	refused := klog("I", `stopped: https://127.0.0.1:50001/healthz: Get "https://127.0.0.1:50001/healthz": dial tcp 127.0.0.1:50001: connect: connection refused`, every(20, 600, 900)...)
	node := fmt.Sprintf(`{"apiVersion":"v1","kind":"Node","metadata":{"name":"n1"},"status":{"conditions":[
{"type":"Ready","status":"True","lastTransitionTime":%q,"lastHeartbeatTime":%q}]}}`, timeAt(500), timeAt(1200))
	row := func(age, state, name string, attempt int) string {
		return fmt.Sprintf("0123456789abc   0123456789abd   %s ago   %s   %s   %d   0123456789abe   %[3]s-n1\n", age, state, name, attempt)
	}
	list := `{"apiVersion":"v1","kind":"List","items":[` + node + `]}`
	const header = "CONTAINER       IMAGE           CREATED         STATE     NAME   ATTEMPT   POD ID   POD\n"
	for rows, want := range map[string]string{
		row("12 minutes", "Running", "kube-apiserver", 0) + row("2 hours", "Running", "kube-controller-manager", 7): "kube-apiserver kube-controller-manager kubelet",
		row("12 minutes", "Exited", "kube-apiserver", 0) + row("12 minutes", "Running", "etcd", 0):                  "etcd",
		row("3 minutes", "Running", "kube-apiserver", 0):                                                            "", // it started after the errors
		row("8 minutes", "Running", "kube-apiserver", 6):                                                            "", // it may be in a crash loop
	} {
		got := currentIn(t, fileSet{"start.log": refused, "node.json": list, "ps.txt": header + rows})
		if len(got) != 1 || strings.Join(got[0].Values(timeline.Running), " ") != want {
			t.Errorf("%s: got %+v, want one finding with %q", rows, got, want)
		}
	}
	described := "Name:  n1\nRoles:  control-plane\nTaints:  <none>\nUnschedulable:  false\nConditions:\n  Type    Status  Reason        Message\n  ----    ------  ------        -------\n  Ready   True    KubeletReady  ok\n"
	for shown, isOnlyNode := range map[string]bool{
		node: false, // it may be one of many
		"$ kubectl describe node n1\n" + described: false,
		"$ kubectl describe nodes\n" + described:   true,
		"==> describe nodes <==\n" + described:     true,
	} {
		later := klog("I", "fine", 1200)
		got := currentIn(t, fileSet{"start.log": refused, "later.log": later, "node.txt": shown, "ps.txt": header + row("2 hours", "Running", "etcd", 0)})
		if len(got) != 1 || (len(got[0].Values(timeline.Running)) > 0) != isOnlyNode {
			t.Errorf("%s: got %+v, want one finding with running programs: %t", shown, got, isOnlyNode)
		}
	}
}

func TestErrorsOfAPodEndWithIt(t *testing.T) {
	crashes := func(container, uid string) string {
		const text = `"Error syncing pod, skipping" err="back-off 5m0s restarting failed container=%[1]s pod=%[1]s-0_shop(%[2]s)" pod="shop/%[1]s-0" podUID=%[2]q`
		return journalOf("kubelet", "E", fmt.Sprintf(text, container, uid), every(12, 0, 240)...)
	}
	removed := func(uid string) string {
		return journalOf("kubelet", "I", fmt.Sprintf(`"Cleaned up orphaned pod volumes dir" podUID=%q path="/var/lib/kubelet/pods/%[1]s/volumes"`, uid), 245)
	}
	testRecovery(t, []recoveryCase{
		{"the pod is removed", fileSet{"a.log": crashes("web", "1a") + removed("1a")}, ""},
		{"another pod is removed", fileSet{"a.log": crashes("web", "1a") + removed("2b")}, "pod-start-error"},
		{"its successor has the same name and crashes too", fileSet{"a.log": crashes("web", "1a") + crashes("web", "2b") + removed("1a")}, "pod-start-error"},
	})
	if got := currentIn(t, fileSet{"a.log": crashes("etcd", "1a") + removed("1a")}); len(got) == 0 {
		t.Error("the removal of etcd's pod ends its crash loop")
	}
}

func TestAFinishedInstallerEndsItsFailedPolls(t *testing.T) {
	polls := strings.Repeat("DEBU[0028] [healthcheck] Service [kube-apiserver] is not healthy on host [10.0.0.1]. Response code: [500]\nhealthz check failed\n", 3)
	testRecovery(t, []recoveryCase{
		{"it finishes", fileSet{"up.txt": polls + "INFO[0090] Finished building Kubernetes cluster successfully\n"}, ""},
		{"it does not", fileSet{"up.txt": polls}, "apiserver-log-readyz"},
	})
}

func TestAUsersMistakesAreNotTheClusters(t *testing.T) {
	const (
		pods    = "NAME    READY   STATUS    RESTARTS   AGE\nweb-1   1/1     Running   0          5d\n"
		noType  = "$ kubectl get pds\nerror: the server doesn't have a resource type \"pds\"\n"
		noPod   = "$ kubectl exec web-1 -- date\nError from server (NotFound): pods \"web-1\" not found\n"
		strange = "$ kubectl exec web-1 -- date\nError from server: the moon is out of phase\n"
		noTLS   = "$ etcdctl get /a\n" + `{"level":"warn","ts":"2026-01-02T00:00:00Z","logger":"etcd-client","msg":"retrying of unary invoker failed",` +
			`"error":"connection error: desc = \"error reading server preface: EOF\""}` + "\nError: context deadline exceeded\n"
	)
	for name, tt := range map[string]struct {
		session   string
		isProblem bool
	}{
		"a mistyped flag":                      {"$ kubectl apply --filenam a.yaml\nerror: unknown flag: --filenam\n", false},
		"a mistyped command":                   {"$ etcdctl membr list\nError: unknown command \"membr\" for \"etcdctl\"\n", false},
		"a component's flag in its log":        {"$ kubectl logs kube-scheduler-n1\nError: unknown flag: --port\n", true},
		"a corrected resource type":            {noType + noType + "$ kubectl get pods\n" + pods, false},
		"a resource type that stays unknown":   {noType + "$ kubectl get deployments\nNo resources found\n", true},
		"a forgotten namespace":                {noPod + "$ kubectl exec -n shop web-1 -- date\nFri Jan 2\n", false},
		"another pod answers":                  {strange + "$ kubectl exec web-2 -- date\nFri Jan 2\n", true},
		"etcdctl lacks TLS, and the API works": {"$ kubectl get pods\n" + pods + noTLS, false},
		"nothing shows that etcd works":        {noTLS, true},
	} {
		if got := currentIn(t, fileSet{"session.txt": tt.session}); (len(got) > 0) != tt.isProblem {
			t.Errorf("%s: got %+v, want a problem: %t", name, got, tt.isProblem)
		}
	}
}

func TestTheElectionAtAStartIsNoRelapse(t *testing.T) {
	line := func(s int, message string) string {
		return fmt.Sprintf(`{"level":"info","ts":%q,"logger":"raft","caller":"etcdserver/zap_raft.go:77","msg":%q}`+"\n", timeAt(s), message)
	}
	elections := func(seconds ...int) string {
		text := line(0, "starting an etcd server")
		for _, s := range seconds {
			text += strings.Repeat(line(s, "8e9e05c52164694d is starting a new election at term 7"), 2) +
				line(s+1, "raft.node: 8e9e05c52164694d elected leader 8e9e05c52164694d at term 8")
		}
		return text + line(400, "published local member to cluster through raft")
	}
	testRecovery(t, []recoveryCase{
		{"three elections after the first", fileSet{"etcd.log": elections(3, 200, 260, 320)}, ""},
		{"four after the first", fileSet{"etcd.log": elections(3, 140, 200, 260, 320)}, "etcd-log-election"},
	})
}

func TestADenialAtAStartIsNoRelapse(t *testing.T) {
	const denied = `"Failed to watch" err="failed to list *v1.Pod: pods is forbidden: User \"system:kube-scheduler\" cannot list resource \"pods\" in API group \"\" at the cluster scope"`
	denials := func(seconds ...int) string {
		text := klog("I", `"Starting Kubernetes Scheduler" version="v1.34.3"`, 0)
		for _, s := range seconds {
			text += strings.Repeat(klog("E", denied, s), 3) + klog("I", `"Caches are synced"`, s+1)
		}
		return text + klog("I", `"Successfully bound pod to node" pod="a/b" node="n1"`, 400)
	}
	testRecovery(t, []recoveryCase{
		{"three after the first", fileSet{"kube-scheduler.log": denials(3, 200, 260, 320)}, ""},
		{"four after the first", fileSet{"kube-scheduler.log": denials(3, 140, 200, 260, 320)}, "refl-watch"},
	})
}

func TestAnAddedMemberEndsItsRejection(t *testing.T) {
	line := func(s int, level, rest string) string {
		return `{"level":"` + level + `","ts":"` + timeAt(s) + `","caller":"etcdserver/server.go:1","msg":` + rest + "}\n"
	}
	rejected := line(0, "warn", `"rejecting member add request","error":"etcdserver: unhealthy cluster"`)
	testRecovery(t, []recoveryCase{
		{"the retry succeeds", fileSet{"etcd.log": rejected + line(2, "info", `"added member"`)}, ""},
		{"a member is only loaded", fileSet{"etcd.log": rejected + line(2, "info", `"recovered/added member from store"`)}, "etcd-log-membership"},
	})
}
