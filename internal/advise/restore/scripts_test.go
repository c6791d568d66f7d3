package restore

import (
	"crypto/sha256"
	"fmt"
	"net"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/advise/recovery"
	"github.com/ktriage/ktriage/internal/analysis/staticetcd"
	"github.com/ktriage/ktriage/internal/model/etcdfile"
	"github.com/ktriage/ktriage/internal/model/unfinished"
)

// A node is a directory in which the scripts run with stand-ins, for which a database is a file that
// holds its revision. lab/recovery runs them with the real programs.
type node struct {
	t   *testing.T
	dir string
	e   Evidence
}

func newNode(t *testing.T) *node {
	n := &node{t, t.TempDir(), evidence()}
	n.e.Path, n.e.SHA256 = n.dir+"/it's $HOME @DATA@.db", fmt.Sprintf("%x", sha256.Sum256([]byte("100")))
	n.e.Node.DataDir, n.e.Node.WALDir = n.dir+"/my data", n.dir+"/wal"
	n.e.Node.Flags["wal-dir"] = "/logs/wal"
	n.bash(true, `mkdir -p /etc/kubernetes/manifests wal 'my data/member/snap'; printf 90 | tee wal/0 'my data/member/snap/db'; printf 100 >"$0"
		mkdir /etc/kubernetes/pki; printf %s '`+string(n.e.ClusterCA)+`' >/etc/kubernetes/pki/ca.crt
		cd /etc/kubernetes/manifests; touch kube-apiserver.yaml`)
	n.writeManifest(fmt.Sprintf(kubeadmManifest, n.e.Node.DataDir, n.dir))
	return n
}

const kubeadmManifest = `apiVersion: v1
kind: Pod
metadata:
  name: etcd
spec:
  containers:
  - command:
    - etcd
    - --data-dir=/var/lib/etcd
    - --initial-advertise-peer-urls=https://a:2380
    - --wal-dir=/logs/wal
    livenessProbe:
      httpGet:
        path: /livez
    name: etcd
    volumeMounts:
    - mountPath: /var/lib/etcd
      name: etcd-data
    - mountPath: /logs
      name: logs
  hostNetwork: true
  volumes:
  - hostPath:
      path: %s
      type: DirectoryOrCreate
    name: etcd-data
  - hostPath:
      path: %s
    name: logs
status: {}
`

func (n *node) writeManifest(text string) {
	n.t.Helper()
	if err := os.WriteFile(n.dir+staticetcd.Manifest, []byte(text), 0o600); err != nil {
		n.t.Fatal(err)
	}
}

func (n *node) bash(wantOK bool, script string) string {
	n.t.Helper()
	const standIns = `crictl() { :; }; systemctl() { :; }; ktriage() { echo "ktriage $*"; }
		etcdutl() {
			case ${2:-} in
			status) ! grep -vx '[0-9]*' "$5" && echo "{\"hash\":1,\"revision\":$(cat "$5"),\"totalKey\":1}" ;;
			restore) mkdir -p "$5"/member/{wal,snap}; printf 1000000100 | tee "$5/member/snap/db" >"$5/member/wal/0" ;;
			esac
		}
		`
	cmd := exec.Command("bash", "-euc", standIns+strings.ReplaceAll(script, staticetcd.ConfigDir, n.dir+staticetcd.ConfigDir), n.e.Path)
	cmd.Dir = n.dir
	out, err := cmd.CombinedOutput()
	if (err == nil) != wantOK {
		n.t.Fatalf("got %v from\n%s\n%s", err, script, out)
	}
	return string(out)
}

// print prints the runbook a minute later than before, from the node's files.
func (n *node) print(members ...string) *Runbook {
	n.t.Helper()
	n.e.At, n.e.Node.Unfinished = n.e.At.Add(time.Minute), n.state()
	r, err := New(n.e, Options{Members: members})
	if err != nil {
		n.t.Fatal(err)
	}
	return r
}

func (n *node) state() unfinished.State { return unfinished.Read(os.DirFS(n.dir)) }

// paste runs steps on node a. A negative one must fail.
func (n *node) paste(r *Runbook, numbers ...int) (output string) {
	n.t.Helper()
	for _, number := range numbers {
		s := steps[max(number, -number)-1]
		if !hasPeer(r.Members, n.e.Node.Peer) {
			s.script = s.leftOut
		}
		output += n.bash(number > 0, r.script(s.script, n.e.Node.Peer))
	}
	return output
}

func (n *node) wantRestored() {
	n.t.Helper()
	got := n.bash(true, `cat my*/member/snap/db wal/0; echo; grep -lx 90 my*/member.*/snap/db wal.*/0 | wc -l; ls /etc/kubernetes/manifests`)
	if want := "10000001001000000100\n2\netcd.yaml\nkube-apiserver.yaml\n"; got != want || n.state().Kind != unfinished.None {
		n.t.Errorf("got %q in state %+v, want %q", got, n.state(), want)
	}
}

func TestCRIONeedsPodmanOrEtcdutl(t *testing.T) {
	const onlyStandIns = `command() { declare -F "$2"; }; `
	n := newNode(t)
	n.e.Runtime = CRIO
	r := n.print()
	before := n.bash(true, "find . | sort")
	for _, script := range []string{prepareScript, leaveOutScript} {
		got := n.bash(false, onlyStandIns+"unset -f etcdutl\n"+r.script(script, n.e.Node.Peer))
		if !strings.Contains(got, "neither podman nor etcdutl") || n.bash(true, "find . | sort") != before {
			t.Errorf("without a tool: got %q, or a change", got)
		}
	}
	prepare := r.script(prepareScript, n.e.Node.Peer)
	if got := n.bash(false, onlyStandIns+`podman() { echo "podman $1"; false; }`+"\n"+prepare); !strings.Contains(got, "podman run") {
		t.Errorf("with podman: got %q", got)
	}
	for _, number := range []int{1, 2, 3, 5} {
		n.bash(true, onlyStandIns+r.script(steps[number-1].script, n.e.Node.Peer))
	}
	n.wantRestored()
}

func TestScriptsKeepDataInAnyOrder(t *testing.T) {
	n := newNode(t)
	r := n.print()
	n.bash(true, `printf cut >"$0"`)
	n.paste(r, -1) // a bad copy
	n.bash(true, `printf 100 >"$0"`)
	n.bash(false, r.script(steps[0].script, r.Members[1])) // another node's block
	for _, flag := range []string{"--force-new-cluster", "--force-new-cluster=true"} {
		n.bash(true, "echo '    - "+flag+"' >>"+staticetcd.Manifest)
		n.paste(r, -1)
		n.bash(true, "sed -i '$s/^/#/' "+staticetcd.Manifest)
	}
	n.bash(true, "sed -i s,=/logs/wal,=/logs/other, "+staticetcd.Manifest)
	n.paste(r, -1)
	n.bash(true, "sed -i s,=/logs/other,=/logs/wal, "+staticetcd.Manifest)
	n.paste(r, -2, -3, -5, 1, 1, -3, 2, 2, -5, 3, 3, 5, 5, 1, 2, 3)
	n.wantRestored()
	if got := n.bash(true, `ls my* | wc -l`); got != "2\n" {
		t.Errorf("got %s entries in the data directory, want the new and the old member", got)
	}
}

func TestPrintingAgainAtEveryStep(t *testing.T) {
	all := []int{1, 2, 3, 5}
	for done, want := range []unfinished.Step{unfinished.NotBegun, unfinished.Prepared, unfinished.Stopped, unfinished.Switched} {
		for _, members := range [][]string{nil, {"a", "c=https://c:2380", "b"}} {
			n := newNode(t)
			first := n.print()
			if n.paste(first, all[:done]...); n.state().Record.Done != want {
				t.Errorf("after %v: got %+v", all[:done], n.state())
			}
			if want == unfinished.Switched {
				n.e.Files.Store = etcdfile.Identified{Summary: etcdfile.Summary{Keys: 1, Revision: 1000000100}, Bumped: true, Latest: []etcdfile.Write{{Revision: 100}}}
			}
			second := n.print(members...)
			if same := second.Stamp == first.Stamp && second.Bump == first.Bump; same != (members == nil && done > 0) {
				t.Errorf("after %v with members %v: same cluster token and bump: %v", all[:done], members, same)
			}
			if n.paste(second, 1); !second.Continues {
				n.paste(first, -2, -3, -5)
			}
			n.paste(second, all[1:]...)
			n.wantRestored()
		}
	}
}

// TestRestoreLeftByTheFirstRunbooks continues from the files that 8816147b leaves after its step 2.
func TestRestoreLeftByTheFirstRunbooks(t *testing.T) {
	n := newNode(t)
	n.bash(true, `cd /etc/kubernetes; mkdir ktriage-restore-2026010{1,2}T030405.000Z; mv manifests/* ktriage-restore-20260102T030405.000Z/`)
	if s := n.state(); s.Kind != unfinished.Restore || s.Record.Done != unfinished.Stopped || len(s.Held) != 2 {
		t.Errorf("got %+v", s)
	}
	n.paste(n.print(), 1, 2, 3, 5)
	n.wantRestored()
}

func TestStartFailsWithoutTheAPIServerManifest(t *testing.T) {
	n := newNode(t)
	n.bash(true, "rm /etc/kubernetes/manifests/kube-apiserver.yaml")
	n.paste(n.print(), 1, 2, 3, -5)
}

func TestNewerDataStopsTheSteps(t *testing.T) {
	for name, tt := range map[string]struct {
		before, change string
		step           int
	}{
		"from the start":          {"", `printf 101 >my*/member/snap/db`, 1},
		"written after step 1":    {"1", `printf 101 >my*/member/snap/db`, 2},
		"moved aside by a repair": {"", `cd my*; printf 101 >member/snap/db; mv member member.ktriage-1`, 1},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t)
			r := n.print()
			if tt.before != "" {
				n.paste(r, 1)
			}
			n.bash(true, tt.change)
			_, hint, _ := strings.Cut(n.paste(r, -tt.step, -3), "on a: ")
			keep, _, _ := strings.Cut(hint, "\n")
			if got := n.bash(true, keep+"; cat my*/etcd-a-101.db"); got != "101" {
				t.Errorf("%s saved %q", keep, got)
			}
			n.bash(true, DiscardVariable+"=yes\n"+r.script(steps[tt.step-1].script, r.Members[0]))
			n.paste(r, []int{2, 3, 5}[tt.step-1:]...)
			n.bash(true, `grep -qx 101 my*/member.*/snap/db`)
		})
	}
}

func TestLeftOutMember(t *testing.T) {
	n := newNode(t)
	r := n.print("b")
	n.bash(true, "cd /etc/kubernetes/pki; mv ca.crt ours; echo another cluster >ca.crt")
	n.paste(r, -2)
	n.bash(true, "test -e "+staticetcd.Manifest+"; cd /etc/kubernetes/pki; mv ours ca.crt")
	n.paste(r, -7, 2, 2)
	if s := n.state(); s.Record.Done != unfinished.LeftOut || s.Holds("etcd.yaml") != staticetcd.StoppedManifest || s.Holds("kube-apiserver.yaml") == "" {
		t.Errorf("got %+v", s)
	}
	if got := n.paste(r, 7); !strings.Contains(got, "ktriage fix etcd-member-replace") || strings.Contains(got, recovery.DiscardFlag) {
		t.Errorf("got %s", got)
	}
	n.bash(true, "test -e /etc/kubernetes/manifests/kube-apiserver.yaml")
}

func TestNoSwitchWhileALeftOutMemberRuns(t *testing.T) {
	peer, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer peer.Close()
	n := newNode(t)
	n.e.Snapshot.Members[1].PeerURLs = []string{"https://" + peer.Addr().String()}
	r := n.print("a")
	got := n.paste(r, 1, 2, -3)
	_, reused, _ := strings.Cut(got, "paste the block again: ")
	if !strings.Contains(got, "would be a second cluster") {
		t.Errorf("got %s", got)
	}
	n.bash(true, reused+r.script(swapScript, n.e.Node.Peer))
	peer.Close()
	n.paste(r, 3, 5)
	n.wantRestored()
}

func TestADamagedDatabaseIsGivenUpOnlyWithConsent(t *testing.T) {
	n := newNode(t)
	n.bash(true, "echo 'Error: invalid database' >my*/member/snap/db")
	r := n.print()
	if output := n.paste(r, -1); !strings.Contains(output, CannotCompare) {
		t.Errorf("got %s", output)
	}
	n.bash(true, "export "+DiscardVariable+"=yes\n"+r.script(steps[0].script, n.e.Node.Peer))
}

func TestAMemberThatAnswersHasMoreThanDamagedData(t *testing.T) {
	r := newNode(t).print()
	if r.HasOnlyDamagedData() {
		t.Error("an intact database counts as damaged")
	}
	if r.Files.Damage = "the file is missing"; !r.HasOnlyDamagedData() {
		t.Error("the missing database of a stopped member does not count")
	}
	if r.Views = []recovery.View{{ID: "a", Quorum: true, Members: records("a")}}; r.HasOnlyDamagedData() {
		t.Error("the data of a running member would be given up")
	}
}

func TestAWALWithoutItsDatabaseIsGivenUpOnlyWithConsent(t *testing.T) {
	for name, tt := range map[string]struct{ change, damage string }{
		"missing":                     {`rm snap/db`, "the file is missing"},
		"recreated by a failed start": {`printf 0 >snap/db`, "it is empty, but its WAL has writes"},
		"unknown to the runbook":      {`rm snap/db; mkdir wal; touch wal/0-0.wal`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNode(t)
			n.bash(true, "cd my*/member; "+tt.change)
			n.e.Files.Damage = tt.damage
			r := n.print()
			if warns := strings.Contains(r.Markdown(), "The steps stop on a"); warns != (tt.damage != "") {
				t.Errorf("got the warnings %q", r.Warnings)
			}
			if output := n.paste(r, -1); !strings.Contains(output, CannotCompare) {
				t.Errorf("got %s", output)
			}
			n.bash(true, "export "+DiscardVariable+"=yes\n"+r.script(steps[0].script, n.e.Node.Peer))
			n.paste(r, 2, 3, 5)
		})
	}
}

func TestAnAbandonedRestoreIsForgotten(t *testing.T) {
	n := newNode(t)
	r := n.print()
	n.bash(true, DiscardVariable+"=yes\n"+r.script(prepareScript, n.e.Node.Peer))
	n.paste(r, 2)
	n.bash(true, "cd /etc/kubernetes; mv ktriage-restore/*.yaml manifests/; cd -; printf 200 >my*/member/snap/db")
	if s := n.state(); s.Kind != unfinished.None {
		t.Errorf("got %+v", s)
	}
	n.bash(true, "mv "+staticetcd.Manifest+" "+staticetcd.StoppedManifest)
	if s := n.state(); s.Kind != unfinished.Replacement || n.print().Continues {
		t.Errorf("during a later replacement: got %+v", s)
	}
	n.bash(true, "mv "+staticetcd.StoppedManifest+" "+staticetcd.Manifest)
	n.paste(r, -2, -3) // the old consent does not cover the writes since
}

func TestPrintingAgainWhereTheRestoreIsComplete(t *testing.T) {
	n := newNode(t)
	first := n.print()
	if n.paste(first, 1, 2, 3, 5); n.print().Continues {
		t.Error("a restore of a cluster that has failed again would change nothing")
	}
	n.e.Views = []recovery.View{{ID: "a", Quorum: true, Members: records("a", "b")}}
	if again := n.print(); again.Stamp != first.Stamp || !strings.Contains(again.Markdown(), "complete on this node") {
		t.Errorf("the other nodes cannot continue with\n%.900s", again.Markdown())
	}
}

func TestRejoinDiscardsOnlyWithConsent(t *testing.T) {
	for _, step := range []string{leaveOutScript, rejoinScript} {
		n := newNode(t)
		r, got := n.print("b"), ""
		for _, script := range []string{leaveOutScript, rejoinScript} {
			text := r.script(script, n.e.Node.Peer)
			if script == step {
				text = DiscardVariable + "=yes\n" + text
			}
			got = n.bash(true, text)
		}
		if !strings.Contains(got, recovery.DiscardFlag) {
			t.Errorf("got %s", got)
		}
	}
}

func TestDedicatedEtcdNodes(t *testing.T) {
	member, controlPlane := newNode(t), newNode(t)
	member.bash(true, "rm /etc/kubernetes/manifests/kube-apiserver.yaml")
	member.e.HasAPIServer = false
	r := member.print()
	var got []string
	for _, block := range regexp.MustCompile("(?s)\nOn ([^\n]+):.*?'step (.) done'\n\\)").FindAllStringSubmatch(r.Markdown(), -1) {
		got = append(got, block[2]+" "+block[1])
	}
	const every = "every control-plane node that uses this etcd"
	want := []string{"1 a", "1 b", "2 " + every, "2 a", "2 b", "3 a, b", "4 a", "5 " + every, "5 a, b", "6 one control-plane node"}
	if !slices.Equal(got, want) {
		t.Errorf("got the blocks %q, want %q", got, want)
	}

	stop, start := r.script(stopAPIScript, r.Members[0]), r.script(startAPIScript, r.Members[0])
	member.bash(false, stop)
	controlPlane.bash(false, stop) // it has a member
	controlPlane.bash(true, "sed -i s,a:2380,events:2380, "+staticetcd.Manifest)
	controlPlane.bash(false, start)
	for range 2 {
		controlPlane.bash(true, stop)
	}
	if s := controlPlane.state(); s.Kind != unfinished.Restore || s.Record.Done != unfinished.Paused || len(s.Held) != 1 || s.Holds("kube-apiserver.yaml") == "" {
		t.Errorf("got %+v", s)
	}
	member.paste(r, 1, 2, 3, 5)
	for _, script := range []string{start, start, stop} {
		controlPlane.bash(true, script)
	}
	if s := controlPlane.state(); s.Kind != unfinished.None {
		t.Errorf("got %+v", s)
	}
}

func TestScriptsIgnoreTheContainerOfAnotherEtcd(t *testing.T) {
	n := newNode(t)
	n.e.Node.OtherPods = []string{"etcd-events"}
	const crictl = `crictl() { case "$*" in pods*' ^etcd-events-') echo p ;; *'--pod p') echo events ;; ps*) printf '%s\n' $ids ;; esac; }; `
	script := n.print().script("@CONTAINERS@ '^etcd$'", n.e.Node.Peer)
	for running, want := range map[string]string{"events main": "main\n", "events": "\n"} {
		if got := n.bash(true, crictl+"ids='"+running+"'; "+script); got != want {
			t.Errorf("with %s: got %q, want %q", running, got, want)
		}
	}
}

func TestOnlyTheRestoreOfOneMemberRunsLocally(t *testing.T) {
	n := newNode(t)
	for _, members := range [][]string{nil, {"a"}} {
		if _, err := n.print(members...).LocalBlocks(); err == nil || !strings.Contains(err.Error(), "other etcd members: b") {
			t.Errorf("with the members %q: got %v", members, err)
		}
	}
	n.e.Snapshot.Members = records("a")
	blocks, err := n.print().LocalBlocks()
	if err != nil || len(blocks) != 6 {
		t.Fatalf("got %d blocks and %v", len(blocks), err)
	}
	n.bash(true, "printf 200 >my*/member/snap/db; export "+DiscardVariable+"=yes\n"+blocks[0].Script)
	n.bash(false, blocks[0].Script) // a later run has no consent to lose those writes
	n.bash(true, "export "+DiscardVariable+"=yes\n"+blocks[0].Script)
	n.paste(n.print(), -2) // nor has a printed runbook that continues it
	n.bash(true, "printf 90 >my*/member/snap/db\n"+blocks[0].Script)
	n.bash(true, blocks[1].Script)
	n.bash(false, strings.Replace(blocks[2].Script, "\nmark 3\n", "\nfalse\n", 1))
	for _, i := range []int{0, 1, 2, 4} { // the others only ask etcd and the API server
		n.bash(true, blocks[i].Script)
	}
	n.wantRestored()

	n.e.HasAPIServer = false
	if _, err := n.print().LocalBlocks(); err == nil {
		t.Error("the API servers of other nodes would keep running")
	}
}
