package arch

import (
	"fmt"
	"regexp"
	"testing"

	"github.com/ktriage/ktriage/internal/kube/lifecycle"
)

func TestTheTablesAreAsNewAsClientGo(t *testing.T) {
	got := regexp.MustCompile(`k8s\.io/client-go v0\.(\d+)\.`).FindStringSubmatch(readPage(t, "go.mod"))
	if got == nil || got[1] != fmt.Sprint(lifecycle.Newest) {
		t.Errorf("go.mod has %q, but the tables end at 1.%d; run make tables", got, lifecycle.Newest)
	}
}
