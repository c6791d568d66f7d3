package function

import "testing"

func TestEveryFunctionHasANoun(t *testing.T) {
	for _, f := range All {
		if nouns[f] == "" {
			t.Errorf("%s has no noun", f)
		}
	}
}
