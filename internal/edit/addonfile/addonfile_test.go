package addonfile

import (
	"strings"
	"testing"

	"github.com/ktriage/ktriage/internal/edit"
)

const corefile = `# other zones first {
corp.example:53 {
    forward . 10.1.0.2
    lgo
}
.:54 {
    rewirte name a.example b.example
    rewirte name c.example d.example
    hosts {
       10.0.0.7 registry.example
    }
    forward . 10.9.9.9 { # the old resolver
       max_concurrent 50
    }
    cache {$TTL}
}
`

const proxyConfig = "# tuned for large nodes\nclusterCIDR: 10.9.0.0/16\nconntrack:\n  maxPerCore: 1 # too low\n  min: 9\n"

func TestOnlyTheSettingChanges(t *testing.T) {
	for _, tt := range []struct {
		change   edit.Change
		from, to string
	}{
		{edit.Change{Op: edit.RenamePlugin, Name: "rewirte", Value: "rewrite"}, "rewirte", "rewrite"},
		{edit.Change{Op: edit.RenamePlugin, Name: "lgo", Value: "log"}, "lgo", "log"},
		{edit.Change{Op: edit.SetPlugin, Name: "forward", Value: ". /etc/resolv.conf"}, "10.9.9.9", "/etc/resolv.conf"},
		{edit.Change{Op: edit.SetPlugin, Name: "cache", Value: "30"}, "{$TTL}", "30"},
		{edit.Change{Op: edit.RemovePlugin, Name: "hosts"}, "    hosts {\n       10.0.0.7 registry.example\n    }\n", ""},
		{edit.Change{Op: edit.AddPlugin, Name: "ready"}, "{$TTL}\n", "{$TTL}\n    ready\n"},
		{edit.Change{Op: edit.AddPlugin, Name: "cache 30"}, "", ""},
		{edit.Change{Op: edit.SetRootZone, Name: ".:53"}, ".:54", ".:53"},
		{edit.Change{Op: edit.SetInFile, Name: "config.conf:clusterCIDR", Value: "10.244.0.0/16"}, "10.9.0.0", "10.244.0.0"},
		{edit.Change{Op: edit.RemoveInFile, Name: "config.conf:conntrack.maxPerCore"}, "  maxPerCore: 1 # too low\n", ""},
	} {
		got, err := Apply(map[string]any{"data": map[string]any{"Corefile": corefile, "config.conf": proxyConfig}}, tt.change)
		if err != nil {
			t.Fatalf("%v: %v", tt.change, err)
		}
		for key, text := range map[string]string{"Corefile": corefile, "config.conf": proxyConfig} {
			if got, want := got.(map[string]any)["data"].(map[string]any)[key], strings.ReplaceAll(text, tt.from, tt.to); got != want {
				t.Errorf("%v: got\n%s\nwant\n%s", tt.change, got, want)
			}
		}
	}
}

func TestAFileThatHasChangedAgainIsRefused(t *testing.T) {
	for text, want := range map[string]string{".:53 {\n loop\n}\n": `no plugin "forwrad"`, ".:53 {\n forwrad\n": "unbalanced", "": "no server block"} {
		_, err := Apply(map[string]any{"data": map[string]any{"Corefile": text}}, edit.Change{Op: edit.RenamePlugin, Name: "forwrad", Value: "forward"})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}
