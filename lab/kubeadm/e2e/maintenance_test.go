//go:build kubeadm

package e2e

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/lab/kubeadm"
)

// writeInBackground creates ConfigMaps until the file stop exists, and notes the name of each that the API server has acknowledged.
const writeInBackground = `kubectl create namespace writes; kubectl create configmap survivor --from-literal=state=intact
	(set +e; n=0; until [ -e stop ]; do n=$((n+1)); kubectl -n writes create configmap w$n -o name >>acknowledged 2>>refused; sleep 0.5; done; touch stopped) </dev/null >/dev/null 2>&1 &`

// lostWrites prints the names in a file that the cluster lacks.
const lostWrites = `lost() { kubectl -n writes get configmaps -o name | sort | comm -13 - <(sort "$1"); }; `

// TestMaintenance does the routine work of the manual on three members under writes, by each route to etcd.
func TestMaintenance(t *testing.T) {
	long(t)
	ctx, lab := t.Context(), up(t, kubeadm.Options{Nodes: 3, Kubernetes: *kubernetes})
	desk := lab.Workstation
	t.Run("read-only user", func(t *testing.T) { testTokenUser(t, lab) })
	must(t, desk.Run(ctx, writeInBackground))
	must(t, desk.Await(ctx, "test -s acknowledged"))

	t.Run("kubeconfig", func(t *testing.T) {
		typed(t, desk, "ktriage etcd status || [ $? = 1 ]", 0, "from etcd's metrics") // a busy host causes warnings
		typed(t, desk, "ktriage etcd top --window 1s", 3, "ktriage etcd top --ssh")
		typed(t, desk, "ktriage etcd snapshot none.db --yes", 4, "--ssh")
		typed(t, desk, "ktriage etcd snapshot none.db --yes --etcd-via exec", 4, "--ssh")
	})
	for _, route := range []struct {
		name, flags string
		from        kubeadm.Machine
	}{{"node", "", lab.Nodes[1]}, {"ssh", " --ssh", desk}, {"exec", " --etcd-via exec", desk}} {
		t.Run(route.name, func(t *testing.T) {
			must(t, lab.Nodes[0].Run(ctx, etcdctl+"for i in $(seq 8); do yes | head -c 1000000 | etcdctl put /garbage; done; etcdctl del /garbage"))
			before := databaseSizes(t, lab)
			typed(t, route.from, "ktriage etcd status --hash"+route.flags+" || [ $? = 1 ]", 0, "same hash")
			typed(t, route.from, "time ktriage etcd compact --yes"+route.flags, 0)
			typed(t, route.from, "time "+onTerminal("ktriage etcd defrag --compact --aggressive"+route.flags, "y"), 0, "5/5", "Defragmented 3 members")
			for endpoint, size := range databaseSizes(t, lab) {
				if size > before[endpoint]-6e6 {
					t.Errorf("%s: the database went from %d to %d bytes", endpoint, before[endpoint], size)
				}
			}
			if route.name != "exec" {
				typed(t, route.from, "ktriage etcd top --window 1s"+route.flags, 0, "configmaps")
				typed(t, route.from, "ktriage etcd snapshot "+route.name+".db --yes"+route.flags+" && ktriage doctor "+route.name+".db", 0, "is intact")
			}
		})
	}
	t.Run("full etcd", func(t *testing.T) {
		must(t, desk.Run(ctx, "kubectl run unplaced --image=none --overrides='"+`{"spec":{"nodeSelector":{"pool":"none"}}}`+"'"))
		defer func() { must(t, desk.Run(ctx, "kubectl delete pod unplaced")) }()
		must(t, desk.Run(ctx, "ktriage doctor --window 1s >/dev/null || true; kubectl label node cp-2 rack=b"))
		must(t, lab.Nodes[0].Run(ctx, raiseNoSpace))
		typed(t, desk, "time "+onTerminal("ktriage fix --ssh", "y")+"; true", 0, "FIXED", "/var/lib/ktriage/snapshots/")
		typed(t, desk, "ktriage doctor /var/lib/ktriage/snapshots/*.db; kubectl create configmap writable", 0, "NOSPACE", "is intact")

		must(t, lab.Nodes[0].Run(ctx, raiseNoSpace))
		report := typed(t, desk, "ktriage doctor --ssh=cp-2,cp-3", 2)
		if strings.Contains(report, "--etcd-via") {
			t.Error("the report suggests exec, although the run has used SSH")
		}
		typed(t, desk, "time "+problemCommand.FindString(report)+" --yes; true", 0, "FIXED")
	})
	t.Run("chart", func(t *testing.T) { testScheduledBackup(t, lab) })

	typed(t, desk, "cp acknowledged before-snapshot; "+onTerminal("ktriage etcd snapshot etcd.db", "y", "y"), 0, "(--ssh)?", "verified its hash")
	must(t, desk.Run(ctx, "touch stop"))
	must(t, desk.Await(ctx, "test -e stopped"))
	typed(t, desk, lostWrites+`wc -l acknowledged refused; cat refused; [ "$(stat -c %a etcd.db)" = 600 ] && [ -s before-snapshot ] && [ -z "$(lost acknowledged)" ]`, 0)
	for _, node := range lab.Nodes {
		typed(t, node, `! find /var/lib/etcd -name '*.db*' ! -path '*/member/*' | grep .`, 0)
	}

	t.Run("restore", func(t *testing.T) {
		must(t, desk.Run(ctx, "cp etcd.db /shared/downloaded.db; kubectl -n writes delete configmaps --all --wait=false >/dev/null"))
		for _, block := range runbookBlock.FindAllStringSubmatch(ktriage(t, lab.Nodes[0], 0, "etcd", "restore-runbook", "/shared/downloaded.db"), -1) {
			runOnNodes(t, lab, block[1], "export KTRIAGE_DISCARD_LOCAL_WRITES=yes\n"+block[2])
		}
		wantCluster(t, lab.Nodes)
		must(t, desk.Await(ctx, "kubectl get namespace writes"))
		typed(t, desk, lostWrites+`lost before-snapshot; [ -z "$(lost before-snapshot)" ]`, 0)
	})
}

// testTokenUser runs the commands of Getting started as a user who has only a token and the documented roles.
func testTokenUser(t *testing.T, lab *kubeadm.Lab) {
	must(t, lab.Workstation.Run(t.Context(), `kubectl create serviceaccount oncall
		kubectl config view --raw --minify -o json |
			jq --arg token "$(kubectl create token oncall)" '.users[0].user = {token: $token}' >oncall.conf`))
	const asUser = "export KUBECONFIG=oncall.conf XDG_STATE_HOME=$PWD/oncall; "
	typed(t, lab.Workstation, asUser+"ktriage permissions --check", 3, "permissions are missing")
	typed(t, lab.Workstation, "ktriage permissions --for serviceaccount:default/oncall | kubectl apply -f -", 0)
	typed(t, lab.Workstation, asUser+"ktriage permissions --check", 0)
	for _, command := range []string{"doctor", "doctor --full", "doctor --since 24h", "doctor -o problems", "etcd status", "vitals", "accept"} {
		out := typed(t, lab.Workstation, asUser+"ktriage "+command+" || [ $? = 1 ]", 0) // a busy host causes warnings
		if strings.Contains(unwrapped(out), "could not run") {
			t.Errorf("ktriage %s lacks a permission", command)
		}
	}
	typed(t, lab.Workstation, asUser+"time ktriage top", 0, "queued items", "leader changes")
}

// testScheduledBackup runs the chart's job until it deletes a snapshot, and once so that it fails.
func testScheduledBackup(t *testing.T, lab *kubeadm.Lab) {
	must(t, lab.Workstation.Run(t.Context(), "mkdir -m 777 /shared/backups"))
	must(t, lab.InstallChart(t.Context(), `{schedule: "0 0 29 2 *", snapshots: {enabled: true, retain: 1, hostPath: /shared/backups, schedule: "0 0 29 2 *"}}`))
	for _, run := range []struct {
		flags []string
		exit  int
	}{{}, {}, {[]string{"--members=nobody"}, 4}} {
		out, err := lab.RunJob(t.Context(), "ktriage-backup", run.flags...)
		must(t, err)
		if t.Log(out.Stdout); out.Exit != run.exit {
			t.Fatalf("got exit code %d, want %d", out.Exit, run.exit)
		}
	}
	typed(t, lab.Nodes[0], `ls -l /shared/backups; [ "$(ls /shared/backups | wc -l)" = 1 ] && ktriage doctor /shared/backups/*.db`, 0, "is intact")
	typed(t, lab.Workstation, "kubectl -n kube-system get events --field-selector reason=BackupFailed", 0, "the etcd backup")
}
