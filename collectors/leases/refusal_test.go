package leases

import (
	"testing"

	"github.com/ktriage/ktriage/collectors"
)

func TestRefusalOf(t *testing.T) {
	for _, test := range []struct {
		err  error
		want Refusal
	}{
		{nil, None},
		{&collectors.Gap{Reason: collectors.ServerError, Hop: collectors.HopKubelet, Message: `error dialing backend: Unauthorized`}, None},
		{&collectors.Gap{Reason: collectors.Unreachable, Message: `"/metrics": Unauthorized`}, None},
		{&collectors.Gap{Reason: collectors.ServerError, Message: `panic`}, None},
		{&collectors.Gap{Reason: collectors.Forbidden, Message: `User "system:serviceaccount:monitor:ktriage" cannot get path "/metrics"`}, None},
		{&collectors.Gap{Reason: collectors.ServerError, Message: `Internal Server Error: "/metrics": Unauthorized`}, Unknown},
		{&collectors.Gap{Reason: collectors.ServerError, Message: `Internal Server Error: "/metrics": subjectaccessreviews.authorization.k8s.io is forbidden: User "system:kube-scheduler" cannot create resource "subjectaccessreviews" in API group "authorization.k8s.io" at the cluster scope`}, Forbidden},
	} {
		if got := RefusalOf(test.err); got != test.want {
			t.Errorf("%v: got %d, want %d", test.err, got, test.want)
		}
	}
}
