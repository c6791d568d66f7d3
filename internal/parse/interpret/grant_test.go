package interpret

import (
	"regexp"
	"testing"
)

func TestNoStepGrantsAPermissionToEverybody(t *testing.T) {
	grant := regexp.MustCompile(`\bgrant\b|role and binding`)
	for user, want := range map[string]bool{
		"system:anonymous": false, "system:unauthenticated": false, "system:cattle:error": false, "system:authenticated": false, "jane": true,
	} {
		for _, operation := range []string{
			"Error from server (Forbidden): ", "error retrieving resource lock kube-system/a: ",
			"metadatainformer/informer.go:138: failed to list *v1.PartialObjectMetadata: ",
		} {
			message := operation + `widgets is forbidden: User "` + user + `" cannot list resource "widgets" in API group ""`
			r, _ := Message("kube-controller-manager", message)
			got := false
			for _, step := range r.Remedies() {
				got = got || grant.MatchString(step.Title)
			}
			if got != want {
				t.Errorf("%s: got %+v, want a grant: %v", message, r.Remedies(), want)
			}
		}
	}
}
