package apiserver

import (
	_ "embed"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
)

//go:embed resource_bytes_high.md
var resourceBytesHighDoc string

// ResourceBytesHigh looks for resources whose objects are very large together.
var ResourceBytesHigh = &checks.Check{
	ID:        "apiserver-resource-bytes-high",
	Component: collectors.APIServer,
	Title:     "no single resource is too large in etcd",
	Doc:       resourceBytesHighDoc,
	Observes:  condition.Hazard,
	Needs:     []collectors.Any{apiserver.ResourceBytes},
	Remedies: []checks.Remedy{
		{
			Title:   "find the largest resources",
			Command: "kubectl get --raw /metrics | grep '^apiserver_resource_size_estimate_bytes' | sort -k2 -g | tail",
			Risk:    checks.ReadOnly,
		},
		{
			Title: "count Helm release Secrets by namespace",
			Command: "kubectl get secrets -A --field-selector type=helm.sh/release.v1 --no-headers | awk '{print $1}' | " +
				"sort | uniq -c | sort -rn | head",
			Risk: checks.ReadOnly,
		},
	},
	Thresholds: []*checks.Threshold{bytesWarnAt},
	Run:        resourceBytesHigh,
}

const (
	// Source: kubernetes/community, sig-scalability, thresholds: all objects of a
	// type together up to 800 MB. Above, it is not tested; that is no failure.
	bytesWarn   = 800_000_000
	bytesSource = "sig-scalability thresholds: 800 MB a type"
)

var bytesWarnAt = checks.NewThreshold("warn", checks.InBytes, bytesWarn, "total size of one resource", bytesSource)

func resourceBytesHigh(p *checks.Pass) {
	for t, by := range checks.Each(p, apiserver.ResourceBytes) {
		var most string
		var all int64
		for _, r := range slices.Sorted(maps.Keys(by)) {
			all += by[r]
			if most == "" || by[r] > by[most] {
				most = r
			}
		}
		if most == "" {
			p.Nothing(t, "no resource size estimates yet")
			continue
		}
		s := checks.OK
		if by[most] > p.Whole(bytesWarnAt) {
			s = checks.Warning
		}
		p.Judge(t, s, "%s use %s of %s in total", most, checks.Bytes(by[most]), checks.Bytes(all)).
			Record(apiserver.ResourceBytes, checks.Measurement{
				Field: most, Label: "estimated size", Value: checks.BytesOf(by[most]), Limit: checks.BytesOf(p.Whole(bytesWarnAt)), Source: bytesSource,
			}).
			Number("bytes", float64(by[most])).With(condition.Resource, most)
	}
}
