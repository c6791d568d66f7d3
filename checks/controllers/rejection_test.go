package controllers

import (
	"strings"
	"testing"
)

func TestNothingIsGrantedToEverybody(t *testing.T) {
	for user, want := range map[string]bool{
		"system:anonymous": false, "system:unauthenticated": false, "system:authenticated": false, "system:serviceaccount:shop:operator": true,
	} {
		message := `User "` + user + `" cannot create resource "pods" in API group "" in the namespace "shop"`
		got := rejection{client: "operator", namespace: "shop", message: message}.grant()
		if strings.Contains(got.Title, "grant") != want || got.Command != "" {
			t.Errorf("%s: got %+v, want a grant: %v, and never a command", user, got, want)
		}
	}
}
