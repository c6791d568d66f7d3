package diagnose

import (
	"slices"
	"strings"

	c "github.com/ktriage/ktriage/checks/condition"
	"github.com/ktriage/ktriage/internal/model/subject"
	"github.com/ktriage/ktriage/internal/parse/lazyregexp"
)

// failuresOfItsPods links a failing pod to the finding that says more about it: why that pod exits, or that its workload is
// unavailable. The rows of the model cannot, as they know a pod only by its program and node.
func (t *topology) failuresOfItsPods(cause *observation) (out []edge) {
	if cause.Kind != c.WorkloadUnavailable && !slices.Contains(startupFailures, cause.Kind) {
		return nil
	}
	about := cause.ref()
	for _, e := range t.byKind[c.PodFailing] {
		pod := e.ref()
		if pod.Kind != c.RefPod || pod.Name == "" || pod.Namespace != about.Namespace || e.State != c.Present || !timely(cause, e) {
			continue
		}
		if about.Kind == c.RefPod && about.Name == pod.Name && slices.Contains(startupFailures, cause.Kind) {
			out = append(out, newEdge(cause, e, identified, 1, "the pod fails because of it"))
		} else if cause.Kind == c.WorkloadUnavailable && e.Logged && !blamesAnother(cause, e) && isPodOf(pod, about) {
			out = append(out, newEdge(cause, e, duplicate, 0, "it is a pod of that workload"))
		}
	}
	return out
}

// ref returns the observation's subject, which its check may have left to the target.
func (o *observation) ref() c.Ref {
	if o.Subject.Kind != "" {
		return o.Subject
	}
	return subject.Of(o.Target, o.Entity)
}

// generatedSuffix is what controllers add to a workload's name: an ordinal, or five random characters that may follow a
// template's hash. The alphabet is that of k8s.io/apimachinery/pkg/util/rand.
var generatedSuffix = lazyregexp.New(`^-(\d+|([bcdfghjklmnpqrstvwxz2456789]{6,10}-)?[bcdfghjklmnpqrstvwxz2456789]{5})$`)

func isPodOf(pod, workload c.Ref) bool {
	suffix, ok := strings.CutPrefix(pod.Name, workload.Name)
	return ok && generatedSuffix().MatchString(suffix)
}
