package objectedit

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/ktriage/ktriage/remediate/txn"
)

func TestAPermanentErrorEndsTheWait(t *testing.T) {
	const (
		neverPulled = `{reason: ErrImageNeverPull, message: 'Container image "registry.example/web:2" is not present with pull policy of Never'}`
		noSecret    = `{reason: CreateContainerConfigError, message: 'secret "db" not found'}`
	)
	for name, c := range map[string]struct {
		waiting  []string // the state of each new pod
		obstacle string
	}{
		"an image that may not be pulled": {[]string{neverPulled}, `pod shop/new-0 cannot start (ErrImageNeverPull): Container image "registry.example/web:2" is not`},
		"an invalid image name":           {[]string{"{reason: InvalidImageName}"}, "pod shop/new-0 cannot start (InvalidImageName)"},
		"a Secret that stays missing":     {[]string{noSecret}, `(CreateContainerConfigError): secret "db" not found`},
		"a registry that may recover":     {[]string{"{reason: ImagePullBackOff}"}, ""},
		"another pod may still start":     {[]string{neverPulled, "{reason: PodInitializing}"}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newServer(t)
			s.stored = func(o document) {
				unstructured.RemoveNestedField(o, "status", "updatedReplicas")
				for i, state := range c.waiting {
					s.put(fmt.Sprint(shopPods, "new-", i), parse(t, "{status: {phase: Pending, containerStatuses: [{state: {waiting: "+state+"}}]}}"))
				}
			}
			err := s.fix("deploy/web", "set spec.template.image=new")
			failure, hasFailed := errors.AsType[*txn.Failure](err)
			if !hasFailed || !failure.Restored {
				t.Fatalf("got %v, want a failure that was restored", err)
			}
			if !strings.Contains(failure.Obstacle, c.obstacle) || (failure.Obstacle == "") != (c.obstacle == "") {
				t.Errorf("got the obstacle %q, want %q", failure.Obstacle, c.obstacle)
			}
			if hasTimedOut := strings.Contains(err.Error(), "failed: after "); hasTimedOut != (c.obstacle == "") {
				t.Errorf("it waited for the timeout: %t: %v", hasTimedOut, err)
			}
			s.wantField(web, "spec.template.image", "old")
		})
	}
}
