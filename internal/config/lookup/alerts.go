package lookup

import (
	_ "embed"
	"slices"
	"strings"
	"sync"

	"github.com/ktriage/ktriage/checks"
)

//go:embed alerts.txt
var alertTable string

// An Alert is an alerting rule of kubernetes-mixin or etcd's mixin.
type Alert struct {
	Name   string
	Checks []checks.ID // the closest first; empty if ktriage does not cover it
}

var alerts = sync.OnceValue(func() (out []Alert) {
	for line := range strings.Lines(alertTable) {
		words := strings.Fields(line)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		a := Alert{Name: words[0]}
		for _, id := range words[1:] {
			a.Checks = append(a.Checks, checks.ID(id))
		}
		out = append(out, a)
	}
	return out
})

// FindAlert looks an alert up by name, ignoring case.
func FindAlert(name string) (Alert, bool) {
	for _, a := range alerts() {
		if strings.EqualFold(a.Name, name) {
			return a, true
		}
	}
	return Alert{}, false
}

// AlertsOf lists the alerts that lead to a check.
func AlertsOf(id checks.ID) (names []string) {
	for _, a := range alerts() {
		if slices.Contains(a.Checks, id) {
			names = append(names, a.Name)
		}
	}
	return names
}
