package canary

import "testing"

func TestOnlyAmbiguousFailuresOfOldCapturesAreWithdrawn(t *testing.T) {
	const initializing = "after 1m0s, the canary's pod is not Ready: PodInitializing; last Event: "
	for _, test := range []struct {
		revision int
		stage    Stage
		detail   string
		want     Outcome
	}{
		{0, Ready, initializing + "Started: Started container mesh", Skipped},
		{0, Ready, initializing + "FailedCreatePodSandBox: no network", Failed},
		{0, Reached, "dial tcp 10.96.0.7:8081: connect: no route to host", Skipped},
		{0, Reached, "dial tcp 10.96.0.7:8081: i/o timeout", Failed},
		{Revision, Reached, "dial tcp 10.96.0.7:8080: connect: no route to host", Failed},
	} {
		r := Result{Revision: test.revision, Steps: []Step{{Stage: test.stage, Outcome: Failed, Detail: test.detail}}}
		if r.migrate(); r.Steps[0].Outcome != test.want {
			t.Errorf("%+v: got %s", test, r.Steps[0].Outcome)
		}
	}
}
