package remediate

import (
	"encoding/json"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
)

type replies = map[string]string

func merged(all ...replies) replies {
	out := replies{}
	for _, r := range all {
		maps.Copy(out, r)
	}
	return out
}

// onSecond is the node of cp-2.
func onSecond(change func(*staticetcd.Node)) replies {
	n := staticetcd.Node{HasState: true, FreeBytes: 8 << 30}
	n.Flags = map[string]string{"advertise-client-urls": "https://10.0.0.12:2379"}
	n.Name, n.URLs, n.DataDir = "cp-2", []string{"https://10.0.0.12:2380"}, "/var/lib/etcd"
	if change != nil {
		change(&n)
	}
	b, _ := json.Marshal(n)
	return replies{"get " + staticetcd.NodeURL: string(b), "get " + recovery.FilesURL: "{}", "get " + recovery.FilesURL + recovery.InClusterQuery: "{}"}
}

func deadSecond(change func(*staticetcd.Node)) replies {
	return merged(onSecond(change), hashes(5, 0, 5), replies{status2: hangs, read2: hangs, own2: hangs, scrape2f: hangs, scrape2l: hangs})
}

func leaderReceives(bytes int) replies {
	const scrape, counter = "scrape pod+http://cp-1@kube-system/etcd-cp-1:2381/metrics #", "\netcd_network_peer_received_bytes_total{From=\"2\"} "
	return replies{scrape + "first": metrics(1, nil) + counter + "100", scrape + "last": fmt.Sprint(metrics(1, nil), counter, 100+bytes)}
}

func hashes(values ...int) replies {
	out := replies{}
	for i, h := range values {
		out[fmt.Sprintf("call etcd://10.0.0.1%d:2379/maintenance/hashkv?rev=1000", i+1)] = fmt.Sprintf(`{"hash":%d,"compact_revision":900}`, h)
	}
	return out
}

func accuses(member int) replies {
	return replies{status1: status(1, replies{"errors": fmt.Sprintf(`["memberID:%d alarm:CORRUPT "]`, member)})}
}

// membersAre lists cp-N for each N. cp-4 and cp-5 are healthy.
func membersAre(ids ...int) replies {
	out := replies{}
	var list []string
	for _, i := range ids {
		list = append(list, fmt.Sprintf(
			`{"ID":%d,"name":"cp-%[1]d","peerURLs":["https://10.0.0.1%[1]d:2380"],"clientURLs":["https://10.0.0.1%[1]d:2379"]}`, i))
		if at := fmt.Sprintf("call etcd://10.0.0.1%d:2379", i); i > 3 {
			out[at+"/maintenance/status"], out[at+"/kv/range?key=health"] = status(i, nil), "{}"
		}
	}
	out[list1] = `{"header":{"cluster_id":7,"member_id":1},"members":[` + strings.Join(list, ",") + `]}`
	out["call etcd://10.0.0.12:2379/member/list"], out["call etcd://10.0.0.13:2379/member/list"] = hangs, hangs
	return out
}

func TestMembershipPlans(t *testing.T) {
	const rejoin = "move-data add-learner start-member promote-learner"
	const plain, disarming = "snapshot stop-member remove-member " + rejoin, "snapshot stop-member remove-member disarm-corrupt " + rejoin
	run := func(n *staticetcd.Node) { n.Running = true }
	dead, running, second := deadSecond(nil), onSecond(run), Options{Members: []string{"cp-2"}}
	gone, thirdDown := merged(dead, leaderReceives(0)), replies{status3: hangs}
	for _, tt := range []struct {
		name           string
		recipe         *Recipe
		options        Options
		replies        replies
		steps, refusal string
	}{
		{"dead", &MemberReplace, Options{}, dead, plain, ""},
		{"hung", &MemberReplace, Options{}, merged(deadSecond(run), leaderReceives(0)), plain, ""},
		{"alive for its peers", &MemberReplace, Options{}, merged(deadSecond(run), leaderReceives(9)), "", "but alive"},
		{"healthy", &MemberReplace, Options{}, merged(running, hashes(5, 5, 5)), "", ""},
		{"hashes unavailable", &MemberReplace, Options{}, running, "", "could not be compared"},
		{"silently corrupt", &MemberReplace, Options{}, merged(running, hashes(5, 6, 5)), plain, ""},
		{"revision far behind", &MemberReplace, Options{}, merged(running, hashes(5, 5, 5),
			replies{status2: strings.Replace(status(2, nil), `"revision":1000`, `"revision":400`, 1)}), plain, ""},
		{"corrupt, another accused", &MemberReplace, Options{}, merged(running, hashes(5, 6, 5), accuses(3)), disarming, ""},
		{"accused by a corrupt leader", &MemberReplace, Options{}, merged(running, hashes(6, 5, 5), accuses(2)), "", "does not differ"},
		{"dead, and the others differ", &MemberReplace, Options{}, merged(dead, hashes(5, 0, 6)), "", "equal KV hashes"},
		{"wrong node", &MemberReplace, Options{}, merged(running, thirdDown), "", "it is cp-3 that does not"},
		{"wrong node by name", &MemberReplace, Options{Members: []string{"cp-3"}}, dead, "", "this node's member is cp-2"},
		{"second member down", &MemberReplace, Options{AllowDown: true}, merged(dead, thirdDown), "", "no quorum without cp-2"},
		{"two members", &MemberReplace, Options{}, merged(dead, membersAre(1, 2)), "", "no quorum without cp-2"},
		{"two of five down", &MemberReplace, Options{AllowDown: true}, merged(dead, thirdDown, membersAre(1, 2, 3, 4, 5)), "", "either"},
		{"not a member", &MemberReplace, Options{}, merged(dead, membersAre(1, 3)), "", "is not a member"},
		{"rejoins a single member", &MemberReplace, second, merged(dead, membersAre(1)), "snapshot stop-member " + rejoin, ""},
		{"in another cluster", &MemberReplace, second, merged(running, hashes(5, 0, 5), membersAre(1, 3)), "", "cp-2 runs a separate etcd cluster"},
		{"new address", &MemberReplace, Options{}, deadSecond(func(n *staticetcd.Node) { n.URLs[0] += "1" }), "", "manifest has"},
		{"full disk", &MemberReplace, Options{}, deadSecond(func(n *staticetcd.Node) { n.FreeBytes = 1 << 30 }), "", "cure-disk"},
		{"node fault", &MemberReplace, Options{}, deadSecond(func(n *staticetcd.Node) { n.Obstacles = []string{"x"} }), "", "either: x"},

		{"gone", &MemberRemove, second, gone, "snapshot remove-member", ""},
		{"by ID", &MemberRemove, Options{Members: []string{"2"}}, gone, "snapshot remove-member", ""},
		{"unnamed", &MemberRemove, Options{}, gone, "", "exactly one"},
		{"responds", &MemberRemove, second, nil, "", "cp-2 responds"},
		{"no metrics", &MemberRemove, second, dead, "", "only the leader's metrics"},
		{"assumed down", &MemberRemove, Options{Members: second.Members, AssumeDown: true}, dead, "snapshot remove-member", ""},
		{"assumed down, but alive", &MemberRemove, Options{Members: second.Members, AssumeDown: true},
			merged(dead, leaderReceives(9)), "", "but alive"},
		{"two of five down", &MemberRemove, Options{Members: second.Members, AllowDown: true},
			merged(gone, thirdDown, membersAre(1, 2, 3, 4, 5)), "snapshot remove-member", ""},
	} {
		t.Run(string(tt.recipe.ID)+"/"+tt.name, func(t *testing.T) {
			o := tt.options
			o.File, o.SettleLimit = "/backup/etcd.db", Duration(time.Minute)
			p, err := tt.recipe.Make(snapshotOver(t, peerWindow, tt.replies, tt.recipe.Facts(o, checktest.Now)...), o, "test")
			if err != nil || tt.refusal != "" {
				if tt.refusal == "" || !strings.Contains(fmt.Sprint(err), tt.refusal) {
					t.Fatalf("got error %v, want %q", err, tt.refusal)
				}
				return
			}
			var kinds []string
			for _, s := range p.Steps {
				kinds = append(kinds, strings.TrimPrefix(string(s.Action.Kind), "etcd."))
				if s.Action.Kind == Snapshot && s.Action.Target.Name == "cp-2" {
					t.Error("the snapshot is taken from the faulty member")
				}
			}
			if got := strings.Join(kinds, " "); got != tt.steps {
				t.Errorf("got steps %q, want %q", got, tt.steps)
			}
		})
	}
}

func TestALearnerThatDoesNotAnswerIsExplained(t *testing.T) {
	g := newGate(&Plan{State: State{ClusterID: "7"}, Subject: &Subject{Name: "cp-2", PeerURLs: []string{"https://10.0.0.12:2380"}}})
	for want, change := range map[string]func(*staticetcd.Node){
		"systemctl restart kubelet":    func(n *staticetcd.Node) { n.HasState = false },
		"has exited":                   nil,
		"still receiving the database": func(n *staticetcd.Node) { n.Running = true },
		"cannot start: unknown flag":   func(n *staticetcd.Node) { n.Obstacles = []string{"unknown flag"} },
	} {
		guard := []*checks.Check{g.caughtUp()}
		if got := checks.Run(snapshot(t, deadSecond(change), checks.Facts(guard)...), guard); !strings.Contains(got[0].Summary, want) {
			t.Errorf("got %q, want %q", got[0].Summary, want)
		}
	}
}

func TestAStepThatWaitsSaysWhatFor(t *testing.T) {
	p, f := planOf(t)
	until := f.now.Add(time.Duration(p.Options.Settle) + 40*time.Second)
	f.bad = func(f *fake, id checks.ID) checks.Status {
		if id == shrunkID && f.now.Before(until) {
			return checks.Warning
		}
		return checks.OK
	}
	var said []string
	r := f.run(p)
	r.Say = func(format string, a ...any) { said = append(said, fmt.Sprintf(format, a...)) }
	if err := r.Apply(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := strings.Count(strings.Join(said, "\n"), "step 1 is waiting: "+shrunkID); got != 3 {
		t.Errorf("got %d reminders in 40s, want 3: %q", got, said)
	}
}
