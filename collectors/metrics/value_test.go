package metrics

import "testing"

func TestValuesBesideSmallIntegers(t *testing.T) {
	for text, want := range map[string]float64{
		" 0": 0, "007": 7, " 999999999999999": 999999999999999, " 18446744073709551616": 1 << 64,
		" -3": -3, " 1e3": 1000, "  12": 12, " 12 1700000000000": 12,
	} {
		if got, err := value([]byte(text)); err != nil || got != want {
			t.Errorf("%q: got %v, %v, want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"", " ", " 12x"} {
		if got, err := value([]byte(text)); err == nil {
			t.Errorf("%q: got %v, want an error", text, got)
		}
	}
}
