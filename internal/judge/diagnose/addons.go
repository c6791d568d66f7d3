package diagnose

import (
	"slices"
	"strings"

	"github.com/ktriage/ktriage/internal/analysis/entity"
	"github.com/ktriage/ktriage/internal/analysis/impact"
	"github.com/ktriage/ktriage/internal/model/function"
)

var (
	// networkPlugin requires that the cause is about the pod, the owner or the image of a CNI plugin.
	networkPlugin = clause{observed: true, masks: true, effect: func(t *topology, p *prediction, _ *observation) bool {
		return p.steps == 1 && t.subject(p.source).IsAddOnOf(function.StartPods)
	}}
	// namedAfterObject requires that the cause's pod is named after the missing object. Charts name the Jobs
	// that generate a webhook's certificate after its Secret.
	namedAfterObject = clause{observed: true, masks: true, identifies: true, effect: func(_ *topology, p *prediction, e *observation) bool {
		pod := entity.Of(p.source.Target).Base()
		return p.steps == 1 && slices.ContainsFunc(e.Values(impact.Object), func(object string) bool {
			return strings.HasPrefix(pod, object+"-create") || strings.HasPrefix(pod, object+"-patch")
		})
	}}
)
