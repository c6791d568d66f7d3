package controllers

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/ktriage/ktriage/collectors"
	"github.com/ktriage/ktriage/collectors/objects"
	"github.com/ktriage/ktriage/internal/model/fit"
)

// ComparedClaims are the UnboundClaims. Those for which nothing provisions a volume are
// compared with the existing volumes, which are listed only if there is such a claim.
var ComparedClaims = &collectors.Fact[map[string]UnboundClaim]{
	ID: "controllers.compared-claims", Doc: "why the nearest PersistentVolume does not bind to each pending claim",
	Needs: []collectors.Any{UnboundClaims}, Targets: Claims.Targets, Partial: true, Abridged: collectors.AnyView,
	Ask: func(s *collectors.Snapshot, _ collectors.Target) []collectors.Request {
		unbound, _ := UnboundClaims.One(s)
		for _, u := range unbound {
			if u.static != nil {
				return []collectors.Request{collectors.ListOf("/api/v1/persistentvolumes")}
			}
		}
		return nil
	},
	Fold: func(s *collectors.Snapshot, _ collectors.Target) collectors.Folder[map[string]UnboundClaim] {
		unbound, gap := UnboundClaims.One(s)
		nearest := map[string]*fit.Nearest{}
		for id, u := range unbound {
			if u.static != nil {
				nearest[id] = &fit.Nearest{Claim: u.static}
			}
		}
		return collectors.Folder[map[string]UnboundClaim]{
			Add: func(_ int, o objects.Object) {
				for _, n := range nearest {
					if n.Claim.Spec.Selector == nil || objects.ViewOf(o) != objects.Row { // a row has no labels
						n.Add(o.(*corev1.PersistentVolume))
					}
				}
			},
			Done: func(rs []collectors.Answered) (map[string]UnboundClaim, error) {
				if gap != nil {
					return nil, gap
				}
				out := maps.Clone(unbound)
				for id, n := range nearest {
					if why := n.String(); why != "" && rs[0].Gap == nil {
						if n.Claim.Spec.StorageClassName == nil && n.Claim.Spec.VolumeName == "" {
							why += "; " + noDefaultClass
						}
						out[id] = UnboundClaim{Why: why, Compared: true}
					}
				}
				return out, nil
			},
		}
	},
}

// StorageLeft says how a namespace's quotas limit new claims, or returns "". A rejected
// claim leaves no trace, so this is a possible reason for a missing one and no proof.
func StorageLeft(quotas []Quota, namespace string) string {
	hint := ""
	for _, q := range quotas {
		if q.Namespace != namespace {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(q.Hard)) {
			left, used := q.Hard[name], q.Used[name]
			left.Sub(used)
			size := strings.HasSuffix(string(name), string(corev1.ResourceRequestsStorage))
			switch {
			case left.Sign() <= 0 && (size || strings.HasSuffix(string(name), string(corev1.ResourcePersistentVolumeClaims))):
				return fmt.Sprintf("ResourceQuota %s has no %s left for it", q.Name, name)
			case size && hint == "":
				hint = fmt.Sprintf("ResourceQuota %s rejects it if it requests more than the %s of %s left", q.Name, left.String(), name)
			}
		}
	}
	return hint
}
