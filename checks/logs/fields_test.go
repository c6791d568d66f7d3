package logs

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/collectors/logs"
)

// etcdRange writes the three lines in which etcd logs one range request of two seconds.
func etcdRange(key string, objects, size int, raft string, seconds ...int) (text string) {
	for _, s := range seconds {
		head := fmt.Sprintf(`{"level":"warn","ts":"2026-01-02T00:00:%02d.000Z","caller":"txn/util.go:1","msg":`, s)
		request := `"key:\"` + key + `/\" range_end:\"` + key + `0\" "`
		text += head + fmt.Sprintf(`"apply request took too long","took":"2s","request":%s,"response":"range_response_count:%d size:%d"}`+"\n", request, objects, size) +
			head + fmt.Sprintf(`"trace[1] range","detail":"{range_begin:%s/; range_end:x; response_count:%d; }","duration":"2s",`, key, objects) +
			`"steps":["trace[1] 'agreement among raft nodes before linearized reading'  (duration: ` + raft + `)"]}` + "\n" +
			head + fmt.Sprintf(`"request stats","time spent":"2s","response count":%d,"response size":%d,"request content":%s}`+"\n", objects, size, request)
	}
	return text
}

func TestFields(t *testing.T) {
	const (
		server   = "Server Version: v1.30.2\n"
		crash    = "panic: something new\n"
		conflict = `running PreBind plugin "VolumeBinding": the object has been modified`
		metadata = "metadatainformer/informer.go:1: failed to list *v1.PartialObjectMetadata: "
		denied   = "AccessDenied: not allowed"
	)
	panicked := klog("E", "apiserver panic'd on GET /api/v1/configmaps?limit=500", 1)
	kubelet := func(v string) string { return klog("I", `"Kubelet version" kubeletVersion="`+v+`"`, 0) }
	etcd := func(binary, cluster string) string {
		return `{"level":"info","ts":"2026-01-02T00:00:00Z","msg":"starting etcd server","local-server-version":"` + binary + `","cluster-version":"` + cluster + "\"}\n"
	}
	for _, c := range []struct{ name, file, text, want, not string }{
		{"a range counts once, and the heaviest resource is named", "etcd",
			etcdRange("/registry/pods", 6000, 5<<20, "1ms", 2) + etcdRange("/registry/example.com/widgets", 9000, 50<<20, "1ms", 4, 6, 8),
			`3 reads of widgets.example.com, up to 9,?000 objects and 50(.0)? MiB, 150(.0)? MiB in all`, ""},
		{"etcd 3.3", "a", `2026-01-02 00:00:01.000000 W | etcdserver: read-only range request "key:\"/registry/minions\" range_end:\"/registry/miniont\" " ` +
			`with result "range_response_count:900 size:30000000" took too long (3s) to execute`, "1 read of nodes", ""},
		{"small ranges", "etcd", etcdRange("/registry/pods", 20, 9000, "1ms", 2, 4, 6), "slow to apply", "large LIST"},
		{"large ranges that waited for raft", "etcd", etcdRange("/registry/pods", 6000, 9<<20, "1.9s", 2, 4, 6), "slow to apply", "large LIST"},
		{"a large range among many slow ones", "etcd",
			etcdRange("/registry/roles", 1, 90, "1ms", 2, 9, 16, 23) + etcdRange("/registry/pods", 6000, 9<<20, "1ms", 24), "slow to apply", "large LIST"},
		{"the traces of one request", "kube-apiserver",
			klog("I", `Trace[1]: "SerializeObject" method:GET,url:/apis/batch/v1/namespaces/a/jobs,protocol:HTTP/2.0 (total time: 8000ms):`, 9) +
				`Trace[1]: ---"Write call succeeded" writer:*gzip.Writer,size:209715200,firstWrite:true 7000ms` + "\n" +
				klog("I", `Trace[2]: "List" url:/apis/batch/v1/namespaces/a/jobs,user-agent:reaper/v1 (linux),verb:LIST (total time: 8001ms):`, 9) +
				`Trace[2]: ---"Writing http response done" count:400 8000ms`,
			`1 read of jobs.batch, up to 400 objects and 200(.0)? MiB \(8s\); the slowest read is from reaper`, ""},
		{"lists time out", "a", klog("E", `"Timeout or abort while handling" method="GET" URI="/api/v1/events?limit=5"`, 1, 2, 3), "mostly LISTs of events", ""},
		{"gets time out", "a", klog("E", `"Timeout or abort while handling" method="GET" URI="/api/v1/namespaces/a"`, 1, 2, 3), "time out", "LIST"},
		{"watches time out", "a", klog("E", `"Timeout or abort while handling" method="GET" URI="/api/v1/events?watch=true"`, 1, 2, 3), "^$", ""},
		{"a panic", "a", panicked, "ends in a panic", ""},
		{"a panic that is a timeout", "a", klog("E", "grpc: message too large (5368709120 bytes)", 0) + panicked +
			klog("I", "killing connection/stream because serving request timed out", 1), "too large for etcd to send: 5.0 GiB, probably of configmaps", "ends in a panic"},

		{"a newer kubelet", "a", server + kubelet("v1.31.0"), "kubelet v1.31.0 is newer than kube-apiserver v1.30.2", ""},
		{"a newer k3s", "a", server + "k3s version v1.32.1+k3s1 (0a1b2c3d)", "is newer than", ""},
		{"the oldest supported kubelet", "a", server + kubelet("v1.27.0"), "^$", ""},
		{"an older one", "a", server + kubelet("v1.26.0"), "is too old", ""},
		{"one that was upgraded since", "a", server + kubelet("v1.26.0") + kubelet("v1.30.0"), "^$", ""},
		{"an old kubectl is advice", "a", "Client Version: v1.20.0\n" + server, "^$", ""},
		{"etcd skips a version", "etcd", etcd("3.6.1", "3.4") + crash, "etcd 3.6.1 fails on data of cluster version 3.4", "does not recognize"},
		{"etcd skips none", "etcd", etcd("3.6.1", "3.5") + crash, "does not recognize", "skipped"},
		{"a new etcd cluster", "etcd", etcd("3.6.1", "3.0") + crash, "does not recognize", "skipped"},
		{"k3s skips a version", "k3s", klog("I", "Starting k3s v1.28.1+k3s1 (a)", 0) + klog("I", "Starting k3s v1.31.1+k3s1 (b)", 900) + crash,
			`from v1.28.1\+k3s1 to v1.31.1\+k3s1 skipped`, ""},

		{"one conflict", "a", klog("E", conflict, 1), "^$", ""},
		{"lasting conflicts", "a", klog("E", conflict, 0, 20, 40, 60), "cannot bind", ""},
		{"a forbidden metadata list", "a", klog("E", metadata+"widgets.example.com is forbidden: no", 1), `cannot list a resource \(widgets.example.com\).* garbage collection is blocked`, ""},
		{"that of another pod", "var/log/pods/shop_web-0_0a1b2c3d-0000-4000-8000-000000000001/web/0.log",
			klog("E", metadata+"widgets.example.com is forbidden: no", 1, 20, 40), "list and watch", "garbage"},
		{"that of a deleted CRD", "a", klog("E", metadata+"the server could not find the requested resource", 1, 30, 60), "^$", ""},
		{"a controller is denied", "a", klog("E", denied, 1), "IAM", ""},
		{"another service is", "a", "Jan 02 00:00:01 n1 backup[7]: " + denied, "^$", ""},
		{"each scraped node is a target", "a", klog("E", `"Failed to scrape node" err="EOF" node="n1"`, 1) + klog("E", `"Failed to scrape node" err="EOF" node="n2"`, 1),
			`^nodes/n1: .*\nnodes/n2: `, ""},
	} {
		var bad []string
		for _, f := range findings(t, read(logs.NewReader(c.file), c.text)) {
			if f.Status.Bad() {
				bad = append(bad, fmt.Sprint(f.Target, ": ", f.Summary))
			}
		}
		slices.Sort(bad)
		if got := strings.Join(bad, "\n"); !regexp.MustCompile(c.want).MatchString(got) || c.not != "" && strings.Contains(got, c.not) {
			t.Errorf("%s: got %q, want %q and not %q", c.name, got, c.want, c.not)
		}
	}
}
