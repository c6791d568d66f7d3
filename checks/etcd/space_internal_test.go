package etcd

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/etcd"
	"github.com/ktriage/ktriage/collectors/host"
	"github.com/ktriage/ktriage/internal/analysis/advice"
	"github.com/ktriage/ktriage/internal/analysis/command"
	"github.com/ktriage/ktriage/internal/analysis/command/commandtest"
	"github.com/ktriage/ktriage/internal/analysis/load"
	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/internal/model/sample"
)

func TestTheRemedyFitsWhatHoldsTheSpace(t *testing.T) {
	const mib = 1 << 20
	named := func(resource, namespace, prefix string, count, size int64) load.Holding {
		return load.Holding{Resource: resource, Origin: sample.Origin{Namespace: namespace, Prefix: prefix}, Count: count, Bytes: size * mib}
	}
	helm := func(namespace, release string, count, size int64) load.Holding {
		return named("secrets", namespace, "sh.helm.release.v1."+release+".", count, size)
	}
	// db has 900 MiB of a quota of 1000.
	db := func(inUse int64, families ...load.Holding) filling {
		all := load.Holding{Resource: families[0].Resource}
		for _, f := range families {
			all.Count, all.Bytes = all.Count+f.Count, all.Bytes+f.Bytes
		}
		return filling{
			Space: etcd.Space{Size: 900 * mib, InUse: inUse * mib, Quota: 1000 * mib}, direct: true, members: 3, isStaticPod: true,
			Contents: load.Contents{Scanned: true, Complete: true, Live: all.Bytes, Resources: []load.Holding{all}, Families: families},
		}
	}
	with := func(d filling, change func(*filling)) filling {
		change(&d)
		return d
	}
	alarm := func(d *filling) { d.alarm = true }
	const (
		shrink = "ktriage fix etcd-compact --aggressive\nktriage fix etcd-defrag --rule 'free>=16*MiB'"
		raise  = "ktriage fix manifest etcd --set-flag quota-backend-bytes=2097152000"
		disarm = "ktriage fix etcd-disarm"
		stop   = "ktriage fix object deployment/scaler -n ci --set spec.replicas=0"
		prune  = "ktriage fix helm-history web -n shop"
	)
	flood := func(change func(*filling)) filling {
		d := with(db(890, named("events", "ci", "a.", 9000, 870)), alarm)
		d.now, d.mayStopWriter = time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC), true
		d.Source = &load.Source{
			Namespace: "ci", Share: 1, Manager: "scaler", Since: d.now.Add(-30 * time.Minute), IsWriting: true,
			Deployment: sample.Ref{Namespace: "ci", Name: "scaler"},
		}
		return with(d, change)
	}
	const deleteEvents = "ktriage fix etcd-nospace --delete-events"
	const pruneReports = "ktriage fix prune scanreports.kyverno.io -n ci"
	reports := func(count, size int64, owners ...string) filling {
		var families []load.Holding
		for _, owner := range owners {
			f := named("scanreports.kyverno.io", "ci", "scan-", count, size)
			if owner != "" {
				f.Origin = sample.Origin{Namespace: "ci", OwnerKind: "Pod", Owner: owner}
			}
			families = append(families, f)
		}
		return with(db(890, families...), alarm)
	}
	small := named("configmaps", "shop", "a-", 10, 50)
	for name, tt := range map[string]struct {
		filling
		says  string
		steps []string // before the verification
	}{
		"one release": {db(840, helm("shop", "web", 800, 820)),
			"800 secrets hold 820 MiB (91% of the database), all of them revisions of Helm release shop/web", []string{prune, shrink, raise}},
		"the releases of a namespace": {db(840, helm("shop", "a", 400, 410), helm("shop", "b", 400, 410)), "the Helm releases in namespace shop",
			[]string{strings.Replace(prune, " web", "", 1), shrink, raise}},
		"releases everywhere": {db(840, helm("a", "a", 400, 410), helm("b", "b", 400, 410)), "in all namespaces", []string{
			"ktriage fix helm-history --all-namespaces", shrink, raise}},
		"a release without history": {db(840, helm("shop", "web", 1, 820)), "1 named shop/sh.helm.release.v1.web.*",
			[]string{raise, listed("namespaces/shop/"), shrink}},
		"other Secrets are larger": {db(840, named("secrets", "ci", "cache-", 700, 720), helm("shop", "web", 900, 100)), "700 named ci/cache-*",
			[]string{raise, listed("namespaces/ci/"), shrink}},
		"a hostile namespace": {db(840, helm("a;reboot", "web", 800, 820)), "Helm release", []string{raise, listed(""), shrink}},
		"Events": {db(840, named("events", "ci", "a.", 9000, 400), named("events", "ci", "b.", 9000, 400)), "mostly in namespace ci",
			[]string{"ktriage fix events-prune --older-than 10m --namespaces ci", shrink, raise}},
		"free pages":    {db(300, small), "defragmenting would free 600 MiB", []string{"ktriage fix etcd-defrag"}},
		"old revisions": {db(880, small), "old revisions hold about 830 MiB", []string{shrink}},
		"a hot key": {with(db(880, small), func(d *filling) {
			d.Rewritten = []load.Holding{{Resource: "configmaps", Origin: sample.Origin{Namespace: "shop", Manager: "op"}, Name: "x", Count: 900, Bytes: 800 * mib}}
		}), "ConfigMap shop/x has been written 900 times, last by op", []string{shrink, ""}},
		"compaction is off":          {with(db(880, small), func(d *filling) { d.compactionOff = true }), "old revisions", []string{"ktriage fix manifest kube-apiserver --remove-flag etcd-compaction-interval", shrink}},
		"one member":                 {with(db(880, small), func(d *filling) { d.members = 1 }), "old revisions", []string{shrink + " --allow-single-member"}},
		"an alarm over live objects": {with(db(890, helm("shop", "web", 800, 880)), alarm), "Helm", []string{prune, "ktriage fix etcd-nospace", raise, disarm}},
		"a flood of Events": {flood(func(*filling) {}),
			"scaler (probably Deployment ci/scaler) has created most of them in the last 30m, at about 29.0 MiB a minute",
			[]string{deleteEvents + " --namespaces ci", stop, raise, disarm, stop}},
		"Events everywhere": {flood(func(d *filling) { d.Source = &load.Source{} }),
			"compaction and defragmentation alone would free only about 30.0 MiB", []string{deleteEvents, raise, disarm}},
		"the writer serves a webhook": {flood(func(d *filling) { d.mayStopWriter = false }), "scaler",
			[]string{deleteEvents + " --namespaces ci", "", raise, disarm, ""}},
		"the writer is named like another namespace's Deployment": {flood(func(d *filling) { d.Source.Deployment.Namespace = "ops" }), "scaler",
			[]string{deleteEvents + " --namespaces ci", "", raise, disarm, ""}},
		"the writer has a common name": {flood(func(d *filling) { d.Source.Manager = "manager" }), "manager",
			[]string{deleteEvents + " --namespaces ci", "", raise, disarm, ""}},
		"the disk has no room for a larger quota": {flood(func(d *filling) { d.disk = &host.Place{} }), "scaler",
			[]string{deleteEvents + " --namespaces ci", stop}},
		"the Jobs of a CronJob": {flood(func(d *filling) {
			d.Source.Manager, d.Resources[0].Resource = "kube-controller-manager", "jobs.batch"
			d.Families[0].Origin = sample.Origin{Namespace: "ci", OwnerKind: "CronJob", Owner: "sync"}
			d.disk = &host.Place{}
		}), "owned by CronJob ci/sync", []string{
			"ktriage fix prune jobs.batch --cronjob sync -n ci",
			"ktriage fix etcd-nospace",
			"ktriage fix object cronjob/sync -n ci --set spec.suspend=true",
			"ktriage fix prune jobs.batch --cronjob sync --wait-only -n ci",
			"ktriage fix etcd-nospace --no-snapshot",
			shrink,
		}},
		"Jobs that a client creates": {db(840, named("jobs.batch", "ci", "build-", 9000, 820)), "all of them named ci/build-*",
			[]string{raise, "ktriage fix prune jobs.batch --prefix build- -n ci", "ktriage fix etcd-nospace", shrink}},
		"Jobs whose client has to be stopped by hand": {flood(func(d *filling) {
			d.Resources[0].Resource, d.mayStopWriter, d.disk = "jobs.batch", false, &host.Place{}
		}), "scaler", []string{
			"ktriage fix prune jobs.batch --prefix a. -n ci",
			"ktriage fix etcd-nospace",
			"ktriage fix prune jobs.batch --prefix a. --wait-only -n ci",
			"ktriage fix etcd-nospace --no-snapshot",
			shrink,
			"",
		}},
		"the Jobs of an operator": {with(db(840, named("jobs.batch", "ci", "", 9000, 820)), func(d *filling) {
			d.Families[0].Origin = sample.Origin{Namespace: "ci", OwnerKind: "Backup", Owner: "nightly"}
		}), "owned by Backup ci/nightly", []string{
			raise,
			`kubectl get --raw "/apis/$(kubectl get --raw /apis/batch | jq -r .preferredVersion.groupVersion)/namespaces/ci/jobs?limit=50"` +
				` | jq -r '.items[].metadata | "\(.namespace) \(.name)"'`,
			shrink,
		}},
		"a scanner's reports": {with(db(840, named("scanreports.kyverno.io", "ci", "", 9000, 820)), func(d *filling) {
			d.Families[0].Origin = sample.Origin{Namespace: "ci", OwnerKind: "Pod", Owner: "web"}
		}), "scanreports", []string{raise, "ktriage fix prune scanreports.kyverno.io -n ci", shrink}},
		"an alarm over a scanner's reports": {reports(9000, 870, "web"), "scanreports", []string{pruneReports, "ktriage fix etcd-nospace", raise, disarm}},
		"objects that are only named like reports": {with(reports(9000, 870, "web"), func(d *filling) {
			d.Resources[0].Resource = "expensereports.example.com"
		}), "expensereports", []string{raise, disarm, "ktriage fix prune expensereports.example.com -n ci", "ktriage fix etcd-nospace"}},
		"reports that take longer to delete than the restarts": {reports(200000, 870, "web"), "scanreports",
			[]string{raise, disarm, pruneReports, "ktriage fix etcd-nospace"}},
		"reports of which too few have an owner": {with(reports(9000, 2000, "", "web"), func(d *filling) {
			d.Families[1].Bytes, d.Families[1].Count = mib, 1
			d.Space = etcd.Space{Size: 1000 * mib, InUse: 1000 * mib, Quota: 1000 * mib}
			d.Families[0].Bytes, d.Resources[0].Bytes, d.Live = 990*mib, 991*mib, 991*mib
		}), "scanreports", []string{raise, disarm, pruneReports, "ktriage fix etcd-nospace"}},
		"an alarm over Jobs, whose logs cannot be written again": {with(db(890, named("jobs.batch", "ci", "build-", 900, 870)), alarm), "ci/build-*", []string{
			raise, disarm,
			"ktriage fix prune jobs.batch --prefix build- -n ci",
			"ktriage fix etcd-nospace",
			"ktriage fix prune jobs.batch --prefix build- --wait-only -n ci",
			"ktriage fix etcd-nospace --no-snapshot",
			shrink,
		}},
		"the writer has stopped": {flood(func(d *filling) { d.Source.IsWriting = false }), "scaler",
			[]string{deleteEvents + " --namespaces ci", raise, disarm}},
		"the largest quota": {flood(func(d *filling) {
			d.Space, d.Live = etcd.Space{Size: quotaMost, InUse: quotaMost, Quota: quotaMost}, quotaMost
			d.Resources[0].Bytes = quotaMost
		}), "scaler", []string{deleteEvents + " --namespaces ci", stop}},
		"an alarm that needs no loss": {with(db(890, helm("shop", "web", 800, 600)), alarm), "Helm", []string{"ktriage fix etcd-nospace"}},
	} {
		var got []string
		var steps []advice.Step
		for _, r := range tt.remedies() {
			s, _ := advice.Build(command.Place{}, r)
			if got, steps = append(got, s.Line.Text), append(steps, s); s.Line.Text != "" {
				if err := commandtest.LintEverywhere(r); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			}
		}
		rs := tt.remedies()
		if strings.HasPrefix(rs[0].Command, "kubectl") && !steps[0].NeedsDecision() {
			t.Errorf("%s: deleting objects without a copy is not manual", name)
		}
		if strings.Contains(rs[0].Title, "delete the") && command.RecipeOf(rs[0].Action) != edit.EndNoSpace && !rs[1].Then {
			t.Errorf("%s: a report would leave out %q", name, rs[1].Title)
		}
		if want := strings.Join(append(tt.steps, "ktriage etcd status"), "\n"); strings.Join(got, "\n") != want {
			t.Errorf("%s: got\n%s\nwant\n%s", name, strings.Join(got, "\n"), want)
		}
		var v checks.Verdict
		tt.addNotes(&v)
		if !strings.Contains(v.Sentence(), tt.says) {
			t.Errorf("%s: got %q, want %q in it", name, v.Sentence(), tt.says)
		}
	}
	if d := with(db(880, small), func(d *filling) { d.Complete = false }); d.holder() != unknownHolder {
		t.Errorf("a partial scan blames %s", d.describe())
	}
}

func listed(scope string) string {
	return "kubectl get --raw '/api/v1/" + scope + `secrets?limit=50' | jq -r '.items[].metadata | "\(.namespace) \(.name)"'`
}

func TestAQuotaHadRoomIfTheDatabaseGrewIntoIt(t *testing.T) {
	for _, tt := range []struct {
		quota, size int64 // in MiB
		want        bool
	}{{128, 129, true}, {128, 400, false}, {8, 9, false}} {
		var d filling
		d.Quota, d.Size, d.InUse = tt.quota<<20, tt.size<<20, tt.size<<20
		if _, got := d.lastHadRoom(); got != tt.want {
			t.Errorf("%+v: got %t", tt, got)
		}
	}
}
