package quotation

import "testing"

func TestBothEndsOfAQuotationAreMarked(t *testing.T) {
	for text, want := range map[string]string{
		`no leader`:           `"no leader"`,
		`"no leader"`:         `"no leader"`,
		`claim "a" not found`: `“claim "a" not found”`,
		`"failed" err="EOF"`:  `“"failed" err="EOF"”`,
	} {
		if got := Mark(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
