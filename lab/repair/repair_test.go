package repair

import (
	"context"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/cluster"
	"github.com/ktriage/ktriage/lab/matrix"

	"github.com/ktriage/ktriage/lab/trial"
)

// files is a cluster in a directory: a part is broken while a file has its name, and kubectl prints the file "objects".
type files struct {
	dir, fault string
	steps      []matrix.Remedy
}

func (f files) Inject(ctx context.Context) error {
	return f.Command(ctx, "", "sh", "-c", f.fault).Run()
}

func (f files) Doctor(context.Context, string) (matrix.Report, error) {
	return matrix.Report{Problems: []matrix.Problem{{Steps: f.steps}}}, nil
}

func (f files) Command(ctx context.Context, node string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Dir, cmd.Env = f.dir, []string{"PATH=" + f.dir + ":/usr/bin:/bin", "NODE=" + node}
	return cmd
}

func (f files) Health(context.Context) cluster.Probes {
	p := cluster.Probes{"etcd": nil, "scheduler": nil}
	for name := range p {
		if _, err := os.Stat(filepath.Join(f.dir, name)); err == nil {
			p[name] = errors.New(name + " is down")
		}
	}
	return p
}

func TestOutcomes(t *testing.T) {
	type steps = []matrix.Remedy
	repair := func(command string) matrix.Remedy { return matrix.Remedy{Role: matrix.Repair, Command: command} }
	verify := func(command string) matrix.Remedy { return matrix.Remedy{Role: matrix.Verify, Command: command} }
	decision := matrix.Remedy{Role: matrix.Repair, Command: "touch scheduler", Decision: true}
	then := func(r matrix.Remedy) matrix.Remedy { r.Then = true; return r }
	on := func(place, command string, nodes ...string) matrix.Remedy {
		return matrix.Remedy{Role: matrix.Repair, Command: command, Place: place, Nodes: nodes}
	}
	const broken, apiDown, empty = "touch etcd", "mv objects hidden", `echo '{"items":[]}' >objects`
	for _, test := range []struct {
		name, fault string
		steps       steps
		want        Outcome
		verified    Verification
	}{
		{"a repair works", broken, steps{repair("rm etcd"), verify("true")}, Repaired, Passes},
		{"the verify step must pass too", broken, steps{repair("rm etcd"), verify("false")}, Failed, Fails},
		{"a recipe gets its confirmation", broken, steps{repair("ktriage fix etcd")}, Repaired, ""},
		{"exit code 0 is not enough", broken, steps{repair("true"), verify("true")}, Failed, ""},
		{"a command fails", broken, steps{repair("rm etcd; false")}, Failed, ""},
		{"a later command hides a failure", broken, steps{repair("no-such-program; rm etcd")}, Failed, ""},
		{"the repair does not last", broken, steps{repair("rm etcd"), verify("touch etcd")}, Failed, Passes},
		{"something else breaks", broken, steps{repair("mv etcd scheduler")}, MadeWorse, ""},
		{"a failed command does harm", broken, steps{repair("touch scheduler; false")}, MadeWorse, ""},
		{"data is lost", broken, steps{repair("rm etcd; " + empty)}, MadeWorse, ""},
		{"older data is restored", broken, steps{repair("rm etcd; sed -i s/new/old/ objects")}, MadeWorse, ""},
		{"a workload is scaled down", broken, steps{repair("rm etcd; sed -i s/2/0/g objects")}, MadeWorse, ""},
		{"the API returns without its data", apiDown, steps{repair(empty)}, MadeWorse, ""},
		{"the API returns with its data", apiDown, steps{repair("mv hidden objects")}, Repaired, ""},
		{"the fault had lost the data", empty, steps{repair("true")}, Failed, ""},
		{"nothing runs after a decision", broken, steps{decision, repair("rm etcd")}, Decision, ""},
		{"a decision remains", broken, steps{repair("true"), decision}, Decision, ""},
		{"a decision is not needed", broken, steps{repair("rm etcd"), decision}, Repaired, ""},
		{"a repair that ends in a decision is not begun", broken, steps{repair("touch scheduler"), then(decision)}, Decision, ""},
		{"a repair has two parts", broken, steps{repair("mv etcd half"), then(repair("rm half"))}, Repaired, ""},
		{"a step runs on each node", "touch etcd scheduler", steps{on("node", "rm $NODE", "etcd", "scheduler")}, Repaired, ""},
		{"a failure spares the next node", broken, steps{on("node", "touch $NODE; false", "etcd", "scheduler")}, Failed, ""},
		{"the operator must choose the node", broken, steps{on("node", "rm etcd")}, Decision, ""},
		{"fix asks once for each node", "touch etcd scheduler", steps{on("", "ktriage fix etcd scheduler", "a", "b")}, Repaired, ""},
		{"inspection is no repair", broken, steps{{Role: "inspect", Command: "rm etcd"}}, NoRepair, ""},
		{"the lab has no node", broken, steps{on("other-node", "touch scheduler", "cp-1")}, NotExecutable, ""},
		{"no probe shows the fault", "true", steps{repair("true")}, Unmeasured, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			lab := files{t.TempDir(), test.fault, test.steps}
			for name, text := range map[string]string{
				"kubectl": "#!/bin/sh\n[ $1 != get ] || cat objects",
				"ktriage": "#!/bin/sh\nshift; for part; do read answer; [ $answer = yes ] && rm $part || exit 1; done",
				"objects": `{"items": [
					{"kind": "ConfigMap", "metadata": {"namespace": "default", "name": "witness"}, "data": {"witness": "new"}},
					{"kind": "Deployment", "metadata": {"name": "web"}, "spec": {"replicas": 2}, "status": {"availableReplicas": 2}}]}`,
			} {
				if err := os.WriteFile(filepath.Join(lab.dir, name), []byte(text), 0o755); err != nil {
					t.Fatal(err)
				}
			}
			c := Case{
				Grade: func(matrix.Report) matrix.Grade { return matrix.Exact },
				Supports: func(step matrix.Remedy) error {
					if step.Place == "other-node" {
						return clientsOnly(step)
					}
					return nil
				},
			}
			got, err := Operator{Log: io.Discard}.Try(t.Context(), c, lab, "")
			if err != nil || got.Outcome != test.want || got.Verification != test.verified {
				t.Errorf("got %+v, %v; want %q, %q", got, err, test.want, test.verified)
			}
			if fails := test.want == Failed || test.want == MadeWorse; fails != (got.Err() != nil) {
				t.Errorf("got the error %v", got.Err())
			}
		})
	}
}

func TestClientsOnly(t *testing.T) {
	for command, want := range map[string]string{
		`ktriage fix etcd-defrag # rm; it's safe`:                      "",
		`echo '{"a":"b; rm $(x)"}' | kubectl apply -f - 2>&1`:          "",
		`kubectl get pod a -o yaml > a.yaml && kubectl delete pod a`:   "",
		`kubectl exec etcd-cp-1 -- etcdctl member remove 1`:            "runs in a container",
		`etcdctl compact "$(etcdctl get a -w json | jq .header.rev)" `: "",
		`systemctl restart kubelet`:                                    "runs systemctl",
		`kubectl get pods && mv a b`:                                   "runs mv",
		"kubectl get pods # first\ncp a b":                             "runs cp",
		`kubectl delete pod "$(crictl ps -q)"`:                         "runs crictl",
		`kubectl apply -f <(sed s/a/b/ c)`:                             "runs sed",
		"kubectl delete pod `hostname`":                                "runs `",
		`for p in a b; do kubectl delete pod $p; done`:                 "runs for",
	} {
		got := ""
		if err := clientsOnly(matrix.Remedy{Command: command}); err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", command, got, want)
		}
	}
}

func TestTable(t *testing.T) {
	dir := t.TempDir()
	open := func() *trial.Store[Result] {
		store, err := trial.Open[Result](dir, trial.LatestBuild)
		if err != nil {
			t.Fatal(err)
		}
		return store
	}
	builds := map[string]string{"d": "other"}
	for _, r := range []Result{
		{Name: "retired", Outcome: MadeWorse},
		{Name: "a", Confidence: "confirmed", Grade: matrix.Wrong, Outcome: Repaired},
		{Name: "b", Confidence: "confirmed", Grade: matrix.Exact, Outcome: Decision, Replayed: true},
		{Name: "c", Confidence: "confirmed", Grade: matrix.Exact, Outcome: NotExecutable, Detail: "echo | " + strings.Repeat("kubectl ", 20)},
		{Name: "d", Confidence: "likely", Grade: matrix.Exact, Outcome: Repaired, Verification: Passes},
	} {
		if err := open().Save(trial.Identity{ID: r.Name}, builds[r.Name], r); err != nil {
			t.Fatal(err)
		}
	}
	got := Markdown(open(), []Case{{Name: "slow"}, {Name: "a"}, {Name: "b"}, {Name: "c"}, {Name: "d"}})
	for _, want := range []string{
		"Of 4 faults, 2 are repaired by their printed steps and 1 need a decision. Failed: 0. Made worse: 0.",
		"| repaired | 1 | 2 |", "from 2 builds", "not counted: `slow`.", "| echo \\| kubectl ", " kubectl … |",
		"(wrong) | confirmed | repaired |", "\n| c |", "passes for 1 of the 2", "1 of the results come from replaying",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("the page lacks %q:\n%s", want, got)
		}
	}
	if strings.Contains(got, "\n| b |") || strings.Contains(got, "\n| d |") {
		t.Errorf("the page has a row that is no exception:\n%s", got)
	}
}

func TestThePageMatchesTheCommittedResults(t *testing.T) {
	store, err := trial.Open[Result](filepath.Join("..", trial.DefaultDir, "repairs"), trial.LatestBuild)
	if err != nil {
		t.Fatal(err)
	}
	want, err := os.ReadFile("../results/repairs.md")
	if err != nil {
		t.Fatal(err)
	}
	// A new fault does not outdate the page.
	cases := slices.DeleteFunc(slices.Concat(new(KubeadmLab).Cases(), new(ProcessLab).Cases()), func(c Case) bool {
		return !slices.ContainsFunc(store.Records(), func(r trial.Record[Result]) bool { return r.Fault == c.Name })
	})
	notRun := regexp.MustCompile(`The run is partial.*\n\n`)
	if got := Markdown(store, cases); got != notRun.ReplaceAllString(string(want), "") {
		t.Errorf("results/repairs.md differs from its results, which give:\n%s", got)
	}
}
