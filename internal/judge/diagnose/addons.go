package diagnose

import (
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/judge/trait"
	"github.com/ktriage/ktriage/internal/model/entity"
)

var (
	// networkPlugin requires that the cause is about the pod or the image of a CNI plugin.
	networkPlugin = clause{observed: true, masks: true, effect: func(_ *topology, p *prediction, _ *observation) bool {
		names := strings.Join(p.values(c.Image), " ") + " " + entity.Of(p.source.Target).Base()
		return p.steps == 1 && slices.ContainsFunc(trait.NetworkPlugins, func(plugin string) bool { return strings.Contains(names, plugin) })
	}}
	// namedAfterObject requires that the cause's pod is named after the missing object. Charts name the Jobs
	// that generate a webhook's certificate after its Secret.
	namedAfterObject = clause{observed: true, masks: true, identifies: true, effect: func(_ *topology, p *prediction, e *observation) bool {
		pod := entity.Of(p.source.Target).Base()
		return p.steps == 1 && slices.ContainsFunc(e.Values("object"), func(object string) bool {
			return strings.HasPrefix(pod, object+"-create") || strings.HasPrefix(pod, object+"-patch")
		})
	}}
)
