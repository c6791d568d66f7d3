package remediate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks/checktest"
	"github.com/ktriage/ktriage/internal/edit"
)

const notHere = "gap: out of scope: not an address of this machine"

func cadvisor(node int) string {
	return fmt.Sprintf("scrape kube:/api/v1/nodes/cp-%d/proxy/metrics/cadvisor", node)
}

// fileSystems returns a kubelet's metrics for pairs of a size and the part of it that is used, in GB.
func fileSystems(pairs ...float64) (text string) {
	for i, name := range []string{fileSystemSize, fileSystemUsed} {
		for device := 0; device < len(pairs); device += 2 {
			text += fmt.Sprintf("%s{device=\"/dev/sd%d\",id=\"/\"} %g 1767322865000\n", name, device, pairs[device+i]*1e9)
		}
		text += name + `{device="/dev/sd0",id="/kubepods"} 0` + "\n"
	}
	return text
}

// The database has 1 GiB, of which 300 MiB are in use.
func TestUnknownDiskSpaceStopsOnlyWhatCanCostQuorum(t *testing.T) {
	const only = `{"header":{"cluster_id":7,"member_id":1},"members":[{"ID":1,"name":"cp-1","clientURLs":["https://10.0.0.11:2379"]}]}`
	alone := replies{}
	for i := 1; i <= 3; i++ {
		alone[fmt.Sprintf("call etcd://10.0.0.1%d:2379/member/list", i)] = only
	}
	old := merged(alone, running("3.5.16"))
	viaExec := replies{"get config:/etcd": `{"origin":"exec"}`}
	disks := func(on replies, pairs ...float64) replies {
		return merged(on, replies{cadvisor(1): fileSystems(pairs...)})
	}
	const quorum = "etcd loses quorum"
	for _, tt := range []struct {
		name          string
		recipe        *Recipe
		change        replies
		refusal, note string
	}{
		{"three members", &Defrag, running("3.5.16"), "", "on cp-1, cp-2 and cp-3, free disk space is unknown"},
		{"three members, one measured", &Defrag, disks(nil, 50, 20), "", "on cp-2 and cp-3, free disk space is unknown"},
		{"three members, one full", &Defrag, disks(nil, 50, 49.9), "has only 95.4 MiB free", ""},
		{"one member that survives a failure", &Defrag, alone, "", "its member keeps its data"},
		{"one member that would exit", &Defrag, old, quorum, ""},
		{"its kubelet reports room", &Defrag, disks(old, 50, 20), "", ""},
		{"a full file system is too small to be etcd's", &Defrag, disks(old, 50, 20, 0.5, 0.5), "", ""},
		{"a full file system may be etcd's", &Defrag, disks(old, 50, 20, 10, 9.9), quorum, ""},
		{"a snapshot on one of three nodes", &SaveSnapshot, viaExec, "", "the others keep quorum"},
		{"a snapshot on the only node", &SaveSnapshot, merged(alone, viaExec), quorum, ""},
		{"the only node has room for it", &SaveSnapshot, disks(merged(alone, viaExec), 50, 20), "", ""},
		{"the only node has none", &SaveSnapshot, disks(merged(alone, viaExec), 50, 49), "has only 954 MiB free", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			p, err := make3(t, tt.recipe, Options{AllowSmall: true, File: "/x.db"}, tt.change)
			if (err != nil) != (tt.refusal != "") || err != nil && !strings.Contains(err.Error(), tt.refusal) {
				t.Fatalf("got %v, want %q", err, tt.refusal)
			}
			if refusal, _ := errors.AsType[*Refusal](err); tt.refusal == quorum && !strings.Contains(refusal.Hint, "nodes/proxy") {
				t.Errorf("the hint names no access: %s", refusal.Hint)
			}
			if err != nil {
				return
			}
			notes := strings.Join(p.Notes, "\n")
			if !strings.Contains(notes, tt.note) || strings.Contains(notes, "is unknown") != (tt.note != "") {
				t.Errorf("got the notes %q, want %q", p.Notes, tt.note)
			}
		})
	}
	for used, want := range map[float64]string{20: "", 48: "true"} {
		p, err := make3(t, &SaveSnapshot, Options{File: "/x.db"}, disks(merged(alone, viaExec), 50, used))
		if err != nil || p.Steps[0].Action.Args[ArgNoRestore] != want {
			t.Errorf("with %v of 50 GB used: got %+v, %v; want %s=%q", used, p, err, ArgNoRestore, want)
		}
	}
}

// An external etcd has no kubelet, and often advertises a DNS name or a loopback address.
func TestTheDiskOfALocalProcessIsMeasured(t *testing.T) {
	for _, addr := range []string{"etcd.example:2379", "127.0.0.1:2379"} {
		for name, isLocal := range map[string]bool{"solo": true, "another": false} {
			const list = `{"header":{"cluster_id":7,"member_id":1},"members":[{"ID":1,"name":"solo","clientURLs":["https://%s"]}]}`
			s := snapshot(t, replies{
				"get config:/etcd":                            fmt.Sprintf(`{"origin":"named","endpoints":["https://%s"],"credentials":true}`, addr),
				"call etcd://" + addr + "/member/list":        fmt.Sprintf(list, addr),
				"call etcd://" + addr + "/maintenance/status": status(1, nil),
				"get config:/etcd-settings":                   fmt.Sprintf(`[{"name":%q,"advertise-client-urls":"https://%s","data-dir":"/srv/etcd"}]`, name, addr),
				"get config:/disk/@local/srv/etcd":            `{"free":5000,"size":9000}`,
			}, diskSpace)
			if free, gap := diskSpace.Of(s, target("solo")); gap != nil || (free.least == 5000) != isLocal {
				t.Errorf("%s, with a process named %s: got %+v, %v", addr, name, free, gap)
			}
		}
	}
}

// unverified is an actuator whose snapshots cannot be verified.
type unverified struct{ *fake }

func (u unverified) Do(ctx context.Context, a Action) (Outcome, error) {
	outcome, err := u.fake.Do(ctx, a)
	if a.Kind == Snapshot {
		outcome = Outcome{OutFile: "cp-2:/x.db", OutVerified: "no: only its length was checked"}
	}
	return outcome, err
}

func TestNothingIsDeletedAfterAnUnverifiedSnapshot(t *testing.T) {
	for _, tt := range []struct {
		recipe edit.RecipeID
		next   []Kind
		stops  bool
	}{
		{edit.EndNoSpace, []Kind{DeleteEventKeys, Compact}, true},
		{edit.EndNoSpace, []Kind{Compact}, false},
		{edit.RemoveMember, []Kind{RemoveMember}, true},
		{edit.SaveSnapshot, nil, true},
	} {
		p := &Plan{Recipe: tt.recipe, Created: checktest.Now, ValidFor: DefaultValid}
		if tt.recipe == edit.RemoveMember {
			p.Subject = &Subject{Name: "cp-3"}
		}
		for _, kind := range slices.Concat([]Kind{Snapshot}, tt.next) {
			p.Steps = append(p.Steps, Step{Action: Action{Kind: kind}})
		}
		f := &fake{now: checktest.Now}
		run := f.run(p)
		run.Do = unverified{f}
		err := run.Apply(t.Context())
		if !tt.stops {
			if err != nil || len(f.did) != len(p.Steps) {
				t.Errorf("%s %v: did %q: %v", tt.recipe, tt.next, f.did, err)
			}
			continue
		}
		records, _, _ := ReadJournal(&f.log, p.Digest)
		standing := Stands(records)
		run.Resume = &standing
		for _, err := range []error{err, run.Apply(t.Context())} {
			if len(f.did) != 1 || !strings.Contains(fmt.Sprint(err), "the integrity of cp-2:/x.db is unknown") {
				t.Errorf("%s %v: did %q: %v", tt.recipe, tt.next, f.did, err)
			}
		}
	}
}

func TestEtcdMustBeIdentified(t *testing.T) {
	stored := func(origin, tenants string) replies {
		r := replies{
			"get config:/etcd":                        `{"origin":"` + origin + `","endpoints":["https://10.0.0.11:2379"],"credentials":true}`,
			"get config:/selected-cluster":            "{}",
			"get kube:/api/v1/namespaces/kube-system": `{"metadata":{"uid":"a"}}`,
		}
		for i := 1; i <= 3; i++ {
			r[fmt.Sprintf("call etcd://10.0.0.1%d:2379/kv/tenants?prefix=%%2Fregistry", i)] = tenants
		}
		return r
	}
	for _, tt := range []struct {
		name         string
		change       replies
		isIdentified bool
	}{
		{"it holds the cluster", stored("named", `[{"uid":"a"}]`), true},
		{"it holds the cluster beside another", stored("named", `[{"uid":"b"},{"uid":"a"}]`), true},
		{"a member has started empty", merged(stored("named", `[{"uid":"a"}]`), replies{
			"call etcd://10.0.0.11:2379/kv/tenants?prefix=%2Fregistry": `[{"uid":"new"}]`,
			"get kube:/api/v1/namespaces/kube-system":                  `{"metadata":{"uid":"new"}}`,
		}), true},
		{"it holds another cluster", stored("named", `[{"uid":"b"}]`), false},
		{"it holds no cluster", stored("named", `[]`), false},
		{"the pods name an etcd for Events", stored("cluster", `[]`), true},
		{"the pods' addresses lead to another cluster", stored("cluster", `[{"uid":"b"}]`), false},
		{"it cannot be read", stored("cluster", hangs), false},
	} {
		switch p, err := make3(t, &Defrag, Options{}, tt.change); {
		case tt.isIdentified && (err != nil || p.State.UID != "a"):
			t.Errorf("%s: got %+v, %v", tt.name, p, err)
		case !tt.isIdentified && !strings.Contains(fmt.Sprint(err), "the cluster of this etcd is unknown"):
			t.Errorf("%s: got %v", tt.name, err)
		}
	}
}
