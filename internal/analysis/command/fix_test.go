package command

import (
	"reflect"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

func TestFixSurvivesItsArguments(t *testing.T) {
	for _, line := range []string{
		"manifest etcd --set-flag quota-backend-bytes=1 --untab --allow-single-member --ssh=cp-1,admin@cp-2 --cluster-id=0a1b2c",
		"kubelet-config --set failSwapOn=false",
		"credentials --renew",
		"restart kubelet",
		"unit backup.service --limit-cpu 20%",
		"object deployment/web -n shop --roll-back",
		"nodes w-1 w-2 --remove spec.unschedulable",
		"evict a b -n shop --unscheduled",
		"prune jobs.batch --prefix import- --all-namespaces",
		"prune policyreports",
		"helm-history web --configmaps --history-max 5 -n shop",
		"rbac-defaults clusterrole/view --except=a,b",
		"throttle alice --verbs=list,watch --resource=pods",
		"ca-bundle hook -n policy --renew",
		"finalizers example.com/a -n old",
		"retry-workloads",
		"admin-certificate --ssh=cp-1",
		"revert 4f2a9c --ssh=cp-1",
		"undo 4f2a9c-1 --plan-scope=unfinished --keep",
		"etcd-nospace --delete-events --namespaces a,b --allow-down --etcd-via exec",
		"etcd-snapshot --kubeconfig /dev/null --etcd-endpoints https://10.0.0.1:2379 --members cp-1",
		"events-prune --older-than 10m",
		"etcd-defrag --settle 5s",
	} {
		args := Args{"fix"}.With(strings.Fields(line)...)
		if fix, err := DecodeFix(args); err != nil || !reflect.DeepEqual(fix.Args(), args) {
			t.Errorf("%s: got %+v, %v", line, fix, err)
		}
	}
}

func TestOnlyAChangeIsAStep(t *testing.T) {
	for _, line := range []string{
		"", "--problem 1c0ffee5", "nonsense", "revert", "undo --list", "etcd-restore etcd.db", "object node/a",
		"etcd-defrag --dry-run", "etcd-defrag --yes", "etcd-defrag --from demo", "etcd-snapshot --aggressive",
	} {
		if fix, err := DecodeFix(Args{"fix"}.With(strings.Fields(line)...)); err == nil {
			t.Errorf("%q: got %+v", line, fix)
		}
	}
}

func TestTemplateIsReadWithoutTheConnection(t *testing.T) {
	at := Place{EtcdReached: true, Known: map[string]string{"member": "a1", etcdStore: "events"}, Connection: Connection{
		Kube:        []Flag{{"context", "prod"}},
		Subcommands: func() map[string][]string { return map[string][]string{"fix": {"context"}} },
	}}
	line, _ := at.Call(ActionOf("{ktriage fix etcd-member-remove --members {member}}"))
	want := edit.NewRecipe(edit.RemoveMember)
	want.Options.Members = []string{"a1"}
	want.Access.Store = "events"
	if !strings.Contains(line.Text, "--context prod") || !reflect.DeepEqual(line.Fixes, []Fix{{Action: want}}) {
		t.Errorf("got %q with %+v", line.Text, line.Fixes)
	}
}
