package audit

import (
	"strconv"
	"testing"
	"time"
)

func TestParse(t *testing.T) {
	const (
		ref   = `{"resource":"pods","namespace":"shop","name":"web","apiVersion":"v1","subresource":"status"}`
		at    = `"1970-01-01T00:01:00Z"`
		plain = `{"auditID":"1","stage":"ResponseComplete","verb":"patch","user":{"username":"ci"},"objectRef":` + ref +
			`,"responseStatus":{"code":403},"requestObject":{"verb":"\"}\\"},"stageTimestamp":` + at + `}`
	)
	want := Event{
		ID: "1", Verb: "patch", User: "ci", Version: "v1", Resource: "pods", Subresource: "status", Namespace: "shop", Name: "web",
		Code: 403, At: time.Unix(60, 0).UTC(),
	}
	for _, s := range []string{
		plain,
		`{"properties":{"log":` + strconv.Quote(plain) + `}}`,
		`{"AuditId":"1","Stage":"ResponseComplete","Verb":"patch","ImpersonatedUser":{"username":"ci"},` +
			`"User":{"username":"proxy"},"ObjectRef":` +
			strconv.Quote(ref) + `,"ResponseStatus":{"code": 403 },"StageReceivedTime":` + at + `}`,
		`{"insertId":"1","protoPayload":{"authenticationInfo":{"principalEmail":"ci"},"methodName":"io.k8s.core.v1.pods.status.patch",` +
			`"resourceName":"core/v1/namespaces/shop/pods/web/status","status":{"code":7}},"timestamp":` + at + `}`,
	} {
		got, ok := Parse(s)
		if got.Stage, got.URI = "", ""; !ok || got != want {
			t.Errorf("%s: got %+v", s, got)
		}
		for n := range len(s) {
			if e, ok := Parse(s[:n]); ok && !e.Truncated {
				t.Errorf("%s passes for whole", s[:n])
			}
		}
	}
	for _, s := range []string{
		`{"ts":1,"msg":"Timeout or abort while handling","auditID":"1"}`,
		`{"protoPayload":{"serviceName":"compute.googleapis.com"}}`,
		`[` + plain + `]`,
	} {
		if _, ok := Parse(s); ok {
			t.Errorf("%s passes for one event", s)
		}
	}
}
