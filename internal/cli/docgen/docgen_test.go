package docgen

import (
	"testing"

	"github.com/ktriage/ktriage/checks/suite"
)

func TestEveryCheckHasAPage(t *testing.T) {
	pages, err := pages("../../../docs")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range suite.All() {
		if pages[string(c.ID)] == "" {
			t.Errorf("check %s has no page beside its code with the heading \"# %s\"", c.ID, c.ID)
		}
		delete(pages, string(c.ID))
	}
	for id, file := range pages {
		t.Errorf("%s is the page of %q, which is no check", file, id)
	}
}
