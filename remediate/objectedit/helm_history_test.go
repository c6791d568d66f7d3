package objectedit

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestWhichHelmRevisionsAreDeleted(t *testing.T) {
	for history, want := range map[string][]int{
		"superseded superseded deployed":                                 nil,
		"superseded failed superseded superseded deployed":               {1, 2},
		"superseded superseded deployed failed failed failed failed":     {1, 4},
		"superseded superseded failed failed pending-upgrade":            {1},
		"uninstalled deployed superseded superseded superseded deployed": {3},
		strings.Repeat("failed ", 11):                                    {1, 2, 3, 4, 5, 6, 7, 8},
	} {
		var revisions []helmRevision
		for i, status := range strings.Fields(history) {
			var r helmRevision
			r.Name = fmt.Sprint("sh.helm.release.v1.web.v", i+1)
			r.Labels = map[string]string{"name": "web", "version": fmt.Sprint(i + 1), "status": status}
			revisions = append(revisions, r)
		}
		var got []int
		for _, r := range obsoleteRevisions(revisions, 3) {
			got = append(got, r.version())
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", history, got, want)
		}
	}
}
