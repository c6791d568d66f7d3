package objects

import (
	"encoding/json"
	"testing"
)

func TestAPolicyKeepsItsSpecInJSON(t *testing.T) {
	const text = `{"metadata":{"name":"a"},"status":{},"spec":{"failurePolicy":"Ignore","matchConstraints":{"resourceRules":[{"resources":["pods"]}]}}}`
	var p ValidatingAdmissionPolicy
	if err := json.Unmarshal([]byte(text), &p); err != nil {
		t.Fatal(err)
	}
	if p.Name != "a" || p.Spec.FailurePolicy != "Ignore" || p.MatchConstraints.ResourceRules[0].Resources[0] != "pods" {
		t.Errorf("got %+v", p)
	}
	if got, err := json.Marshal(&p); err != nil || string(got) != text {
		t.Errorf("got %s, %v, want %s", got, err, text)
	}
}
