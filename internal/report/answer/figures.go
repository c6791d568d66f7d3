package answer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/internal/report"
	"github.com/ktriage/ktriage/internal/report/vitals"
)

// figures gives the vital signs of a component: the sum of its instances' rates, and the worst of their other values.
func figures(r *report.Report, component collectors.Component) string {
	named := func(name string) []vitals.Vital {
		return slices.DeleteFunc(slices.Clone(r.Vitals), func(v vitals.Vital) bool { return v.Component != component || v.Name != name || v.Of != "" })
	}
	var parts []string
	addWorst := func(own []vitals.Vital, word func(vitals.Vital) string) {
		if len(own) == 0 {
			return
		}
		worst := slices.MaxFunc(own, func(a, b vitals.Vital) int { return cmp.Compare(a.Value, b.Value) })
		switch text := word(worst); {
		case !worst.IsHigh():
			parts = append(parts, text)
		case len(r.Problems) == 0:
			parts = append(parts, text+" (high, but too mild or rare to warn)")
		default:
			parts = append(parts, text+" (high)")
		}
	}
	switch component {
	case collectors.APIServer:
		addWorst(sum(named("qps")), counted("request", "/s"))
		addWorst(named("write p99"), formatted("write p99 %s"))
		addWorst(named("error ratio"), formatted("%s errors"))
	case collectors.Etcd:
		addWorst(named("fsync p99"), formatted("WAL fsync p99 %s"))
		addWorst(named("db size"), formatted("database %s"))
		isOld := func(v vitals.Vital) bool { return v.Basis == checks.OverLifetime }
		addWorst(slices.DeleteFunc(named("leader changes"), isOld), counted("leader change", ""))
	case collectors.Scheduler:
		addWorst(named("pending pods"), counted("Pending pod", ""))
		parts = append(parts, leaseHolder(r, "kube-scheduler")...)
	case collectors.Controllers:
		addWorst(named("queued"), counted("queued item", ""))
		parts = append(parts, leaseHolder(r, "kube-controller-manager")...)
	}
	return strings.Join(parts, ", ")
}

func formatted(format string) func(vitals.Vital) string {
	return func(v vitals.Vital) string { return fmt.Sprintf(format, v) }
}

func counted(noun, suffix string) func(vitals.Vital) string {
	return func(v vitals.Vital) string { return checks.Count(v.Value, noun) + suffix }
}

// sum returns one vital with the total value, or none.
func sum(all []vitals.Vital) []vitals.Vital {
	for i := 1; i < len(all); i++ {
		all[0].Value += all[i].Value
	}
	return all[:min(1, len(all))]
}

// leaseHolder names the holder of a Lease that is still valid.
func leaseHolder(r *report.Report, name string) []string {
	for _, v := range r.Vitals {
		if v.Component == collectors.Leases && v.Target.Name == "kube-system/"+name && v.Value < v.Limit && v.Text != vitals.NoHolder {
			return []string{"Lease held by " + v.Text}
		}
	}
	return nil
}
