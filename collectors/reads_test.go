package collectors

import "testing"

func TestAPreviousLogThatIsGoneIsNoLostSource(t *testing.T) {
	const log = "kube:/api/v1/namespaces/kube-system/pods/etcd-cp-1/log?container=etcd"
	badRequest := &Gap{Reason: ServerError, HTTPStatus: 400}
	for _, c := range []struct {
		url    string
		gap    *Gap
		isLost bool
	}{
		{log + "&previous=true", badRequest, false},
		{log + "&previous=true", &Gap{Reason: Forbidden}, true},
		{log, badRequest, true},
	} {
		if read := ReadOf(Request{Verb: Get, URL: c.url}, c.gap); (read.Gap != nil) != c.isLost {
			t.Errorf("%s with %s: got the gap %v", c.url, c.gap.Reason, read.Gap)
		}
	}
}
