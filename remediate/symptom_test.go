package remediate

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
)

func TestEveryRecipeDeclaresItsSymptoms(t *testing.T) {
	for _, r := range Recipes {
		if _, ok := tolerated[r.ID]; !ok {
			t.Errorf("%s declares none", r.ID)
		}
	}
}

const (
	read1    = "call etcd://10.0.0.11:2379/kv/range?key=health"
	read3    = "call etcd://10.0.0.13:2379/kv/range?key=health"
	lateRead = "elapsed: 3s\n{}"
)

// withDelays gives each member a WAL fsync latency, and a delay that it adds to its links, in seconds.
func withDelays(fsync, distance [3]float64) map[string]string {
	histogram := func(name, labels string, mean float64) string {
		return fmt.Sprintf("\n%[1]s_bucket{%[2]sle=\"%[3]g\"} 10\n%[1]s_bucket{%[2]sle=\"+Inf\"} 10\n%[1]s_sum{%[2]s} %[4]g\n%[1]s_count{%[2]s} 10",
			name, labels, 2*mean, 10*mean)
	}
	change := map[string]string{}
	for i := range 3 {
		text := metrics(i+1, nil) + histogram("etcd_disk_wal_fsync_duration_seconds", "", fsync[i])
		for _, peer := range []int{(i + 1) % 3, (i + 2) % 3} {
			text += histogram("etcd_network_peer_round_trip_time_seconds", fmt.Sprintf(`To="%d",`, peer+1), 0.001+distance[i]+distance[peer])
		}
		for _, look := range []string{"first", "last"} {
			change[fmt.Sprintf("scrape pod+http://cp-%[1]d@kube-system/etcd-cp-%[1]d:2381/metrics #%s", i+1, look)] = text
		}
	}
	return change
}

func TestASlowLeaderIsRelievedOnlyIfThatIsSafe(t *testing.T) {
	type change = map[string]string
	disks := func(a, b, c float64) change { return withDelays([3]float64{a, b, c}, [3]float64{}) }
	relayed := change{}
	for _, read := range []string{read1, read2, read3} {
		relayed[read], relayed[read+"&serializable=true"] = "relayed\n"+lateRead, "relayed\n"+lateRead
	}
	for name, tt := range map[string]struct {
		change  change
		refusal string
	}{
		"the leader reads slowly":           {change{read1: lateRead}, ""},
		"all wait for the leader":           {change{read1: lateRead, read2: lateRead, read3: lateRead, theUID: lateRead}, ""},
		"the leader's read times out":       {change{read1: hangs, read2: lateRead}, ""},
		"the leader applies slowly":         {change{status1: status(1, change{"raftAppliedIndex": "100"})}, ""},
		"reads time out on a slow disk":     {changed(disks(3, 0.002, 0.002), change{read1: hangs, read2: hangs, read3: hangs}), ""},
		"reads time out for no reason":      {change{read1: hangs, read2: hangs, read3: hangs}, "cure-reads"},
		"only the next leader is slow":      {change{read2: lateRead}, "cure-reads: etcd/cp-2"},
		"only the API server is slow":       {change{theUID: lateRead}, "cure-kubernetes"},
		"the next leader is slow too":       {change{read1: lateRead, own2: lateRead}, "cure-reads: etcd/cp-2"},
		"the API server relays all reads":   {relayed, ""},
		"a relayed next leader is slow too": {changed(maps.Clone(relayed), change{own2: "relayed\nelapsed: 10s\n{}"}), "cure-reads: etcd/cp-2"},
		"its disk is slow too":              {disks(1, 0.8, 0.002), "would be a slow leader"},
		"every follower is as slow":         {disks(0.002, 0.11, 0.11), ""},
		"the next leader lags":              {change{read1: lateRead, status2: status(2, change{"raftIndex": "1500"})}, "cure-successor"},
		"quorum needs the slow member":      {change{read1: lateRead, status3: hangs}, "cure-reads: etcd/cp-1"},
	} {
		_, err := make3(t, &Lead, Options{To: "cp-2", AllowDown: true}, tt.change)
		if (err == nil) != (tt.refusal == "") || !strings.Contains(fmt.Sprint(err), tt.refusal) {
			t.Errorf("%s: got %v, want %q", name, err, tt.refusal)
		}
	}
	if _, err := make3(t, &Defrag, Options{}, change{read1: lateRead}); err == nil {
		t.Error("a defragmentation was planned under a slow leader")
	}
}

func TestOnlyTheTransferWaitsForASlowMember(t *testing.T) {
	for _, r := range Recipes {
		if got := r.RelievesSlowMember(); got != (r == &Lead) {
			t.Errorf("%s: got %t", r.ID, got)
		}
	}
	for name, silent := range map[string]string{"cp-1": status1, "cp-3": status3} {
		_, err := make3(t, &Lead, Options{To: "cp-2"}, map[string]string{silent: hangs})
		if want := name + " does not answer in time"; !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestOnlyTheFormerLeaderMayStaySlow(t *testing.T) {
	p, err := make3(t, &Lead, Options{To: "cp-2"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	_, clears := newGate(p).of(0)
	for slow, wantDone := range map[string]bool{theUID: true, read2: false, read3: false} {
		moved := map[string]string{"leader": "2"}
		change := map[string]string{
			status1: status(1, map[string]string{"leader": "2", "raftIndex": "500"}), status2: status(2, moved), status3: status(3, moved),
			read1: lateRead, slow: lateRead,
		}
		if err := demand(clears, checks.Run(snapshot(t, change, checks.Facts(clears)...), clears)); (err == nil) != wantDone {
			t.Errorf("%s is slow: got %v", slow, err)
		}
	}
}

func TestTheNextLeaderIsChosenByDiskAndRTT(t *testing.T) {
	for name, tt := range map[string]struct {
		fsync, distance     [3]float64
		want, wantForDefrag string
	}{
		"the fastest disk is remote": {[3]float64{0.5, 0.001, 0.005}, [3]float64{0, 0.06, 0}, "cp-3", "cp-3"},
		"the near disk is slow":      {[3]float64{0.5, 0.001, 0.3}, [3]float64{0, 0.02, 0}, "cp-2", "cp-2"},
		"they hardly differ":         {[3]float64{0.5, 0.003, 0.002}, [3]float64{}, "cp-3", "cp-2"},
	} {
		for r, want := range map[*Recipe]string{&Lead: tt.want, &Defrag: tt.wantForDefrag} {
			p, err := make3(t, r, Options{}, withDelays(tt.fsync, tt.distance))
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			got := ""
			for _, s := range p.Steps {
				got += s.Action.Args[ArgTo]
			}
			if got != want {
				t.Errorf("%s: %s chose %q, want %s", name, r.ID, got, want)
			}
		}
	}
}
