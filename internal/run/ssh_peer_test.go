package run

import (
	"os"
	"path/filepath"
	"testing"
)

func TestRootsKubeconfigCountsOnlyForThisNodesAPIServer(t *testing.T) {
	for _, tt := range []struct {
		server, user, own string
		want              bool
	}{
		{"10.0.0.1:6443", "token: t", "10.0.0.1:6443", true},
		{"127.0.0.1:6443", "token: t", "10.0.0.1:6443", true},
		{"127.0.0.1:40001", "token: t", "10.0.0.1:6443", false},
		{"10.0.0.9:6443", "token: t", "10.0.0.1:6443", false},
		{"10.0.0.1:6443", "token: t", "", false},
		{"10.0.0.1:6443", "exec: {apiVersion: client.authentication.k8s.io/v1, command: login, interactiveMode: Never}", "10.0.0.1:6443", false},
	} {
		file := filepath.Join(t.TempDir(), "config")
		text := "current-context: c\ncontexts: [{name: c, context: {cluster: c, user: u}}]\n" +
			"clusters: [{name: c, cluster: {server: 'https://" + tt.server + "'}}]\nusers: [{name: u, user: {" + tt.user + "}}]\n"
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := leadsTo(file, tt.own); got != tt.want {
			t.Errorf("%+v: got %v", tt, got)
		}
	}
}
