package apiserver

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/checks/effect"
	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/apiserver"
	"github.com/ktriage/ktriage/collectors/metrics"
	"github.com/ktriage/ktriage/internal/analysis/timeline"
)

//go:embed decode_errors.md
var decodeErrorsDoc string

// DecodeErrors looks for stored objects that an instance cannot read. One of
// them makes every list of its resource fail.
var DecodeErrors = &checks.Check{
	ID:        "apiserver-decode-errors",
	Component: collectors.APIServer,
	Title:     "every stored object can be read",
	Doc:       decodeErrorsDoc,
	Observes:  condition.ObjectUndecodable,
	Needs:     []collectors.Any{apiserver.StoreIntegrity},
	Remedies: []checks.Remedy{
		{
			Title:   "find the unreadable objects in the API server logs",
			Command: "{logs kube-apiserver 1h} | grep -iE 'decode|decrypt|transform'",
			Risk:    checks.ReadOnly,
		},
		{
			Title:   "compare the encryption configuration",
			Command: "sha256sum {encryption-config}",
			Risk:    checks.ReadOnly,
			Where:   effect.EachControlPlaneNode,
		},
	},
	Run: decodeErrors,
}

// No public source gives a limit: the check ends at warning.
const decodeSource = "project default"

func decodeErrors(p *checks.Pass) {
	for t, i := range checks.Each(p, apiserver.StoreIntegrity) {
		decode, resource := worstGrowth(i.Undecodable)
		crypt, status := worstGrowth(i.Untransformed)
		now := decode.Window + crypt.Window
		// What cannot be read is read again, to fill a cache, after half a minute
		// at most or twice that (k8s.io/apiserver, cacher.go): if a full window
		// has nothing, it is most likely over, as after a conversion webhook was
		// away.
		verdict, role, when := checks.Info, checks.NoteCaveat, "no such error occurred during the run"
		switch {
		case now > 0:
			verdict, role, when = checks.Warning, checks.NoteTime, fmt.Sprintf("%.0f of these errors occurred during the run", now)
		case i.Broken != "":
			verdict, when = checks.Warning, fmt.Sprintf(rateUnknown, i.Broken)
		}
		var v *checks.Verdict
		switch {
		case decode.Lifetime > 0:
			v = p.Judge(t, verdict, "%.0f storage decode errors occurred since startup, mostly for %s", decode.Lifetime, resource).
				Note(role, "%s", when).
				SawAmount(apiserver.StoreIntegrity, "undecodable "+resource, checks.CountOf(decode.Lifetime), checks.CountOf(0), decodeSource).
				With(condition.Resource, resource)
		case crypt.Lifetime > 0:
			v = p.Judge(t, verdict, "encryption or decryption failed %s since the process started%s", checks.Times(crypt.Lifetime), grpcStatus(status)).
				Note(role, "%s", when).
				SawAmount(apiserver.StoreIntegrity, "transformations "+status, checks.CountOf(crypt.Lifetime), checks.CountOf(0), decodeSource).Mark("encryption")
		default:
			v = p.OK(t, "no decode or decryption errors since startup")
		}
		if i.Broken != "" {
			timeline.Measured(v, checks.OverLifetime)
		}
		if verdict == checks.Info && decode.Lifetime+crypt.Lifetime > 0 {
			v.TooFew()
		}
	}
}

// grpcStatus words the status label of failed transformations. The API server sets unknown-non-grpc for every error that
// is not the reply of a KMS plugin. Source: k8s.io/apiserver, pkg/storage/value/metrics.go.
func grpcStatus(label string) string {
	if label == "unknown-non-grpc" {
		return ""
	}
	return ", with gRPC status " + label
}

// worstGrowth returns the sum of all, and the name of the largest part.
func worstGrowth(by map[string]metrics.Growth) (sum metrics.Growth, name string) {
	most := 0.0
	for _, k := range slices.Sorted(maps.Keys(by)) {
		sum.Window += by[k].Window
		sum.Lifetime += by[k].Lifetime
		if by[k].Lifetime > most {
			most, name = by[k].Lifetime, k
		}
	}
	return sum, name
}
