package objects

import (
	"encoding/json"
	"testing"
)

func TestAPolicyKeepsItsSpecInJSON(t *testing.T) {
	const text = `{"metadata":{"name":"a"},"spec":{"failurePolicy":"Ignore","matchConstraints":{"resourceRules":[{"resources":["pods"]}]}},"status":{}}`
	var p ValidatingAdmissionPolicy
	if err := json.Unmarshal([]byte(text), &p); err != nil {
		t.Fatal(err)
	}
	if p.Name != "a" || p.Spec.FailurePolicy != "Ignore" || p.Spec.MatchConstraints.ResourceRules[0].Resources[0] != "pods" {
		t.Errorf("got %+v", p)
	}
	if got, err := json.Marshal(&p); err != nil || string(got) != text {
		t.Errorf("got %s, %v, want %s", got, err, text)
	}
}

func TestAPolicyKeepsNoExpressionButACertainFalse(t *testing.T) {
	const alwaysFails = `{"validations":[{"expression":"false"}]}`
	for given, want := range map[string]string{
		alwaysFails: alwaysFails,
		`{"validations":[{"expression":"object.x == 'secret'"},{"expression":" false\n"}]}`:  alwaysFails,
		`{"validations":[{"expression":"object.x == 'secret'"}]}`:                            `{}`,
		`{"validations":[{"expression":"false"}],"matchConditions":[{"expression":"true"}]}`: `{}`,
		`{"validations":[{"expression":"false"}],"paramKind":{"kind":"ConfigMap"}}`:          `{}`,
	} {
		var s PolicySpec
		if err := json.Unmarshal([]byte(given), &s); err != nil {
			t.Fatal(err)
		}
		if got, _ := json.Marshal(s); string(got) != want || s.AlwaysFails() != (want == alwaysFails) {
			t.Errorf("%s: got %s (always fails: %t), want %s", given, got, s.AlwaysFails(), want)
		}
	}
}
