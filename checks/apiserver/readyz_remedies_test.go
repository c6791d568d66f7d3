package apiserver

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/checks/checktest"
)

func TestEtcdIsCheckedOnlyIfItsReadinessCheckFails(t *testing.T) {
	text, err := os.ReadFile("testdata/apiserver-readyz-check-failing/one_of_three.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for failing, want := range map[string][]checks.Remedy{
		"[-]etcd":     {checkEtcd, findFailedCheck},
		"[-]informer": {findFailedCheck},
	} {
		f := checktest.Findings(t, strings.ReplaceAll(string(text), "[-]etcd", failing), ReadyzCheckFailing)[1]
		if !f.OwnRemediesOnly || !slices.Equal(f.Remedies, want) {
			t.Errorf("%s: got %+v", failing, f.Remedies)
		}
	}
}
