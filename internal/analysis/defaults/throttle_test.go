package defaults

import (
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

func TestNoAccountOfTheBootstrapPolicyMayBeThrottled(t *testing.T) {
	for minor := oldest; minor <= newest; minor++ {
		for _, d := range Upstream(minor) {
			for _, subject := range d.Subjects {
				if user := User(subject); subject.Kind == "ServiceAccount" && edit.MayThrottle(user) {
					t.Errorf("1.%d: %s may be throttled", minor, user)
				}
			}
		}
	}
}
