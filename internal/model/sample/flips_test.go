package sample

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

// revision is a watch event of an object whose only field, section.key, a manager has just set.
func revision(manager, section, key, value string) string {
	return fmt.Sprintf(`{"type":"MODIFIED","object":{"metadata":{"name":"x","managedFields":[`+
		`{"manager":%q,"fieldsV1":{"f:%s":{"f:%s":{}}}}]},%[2]q:{%[3]q:%[4]s}}}`+"\n", manager, section, key, value)
}

func TestFlips(t *testing.T) {
	replicas := func(manager string, values ...int) (out string) {
		for _, n := range values {
			out += revision(manager, "spec", "replicas", fmt.Sprint(n))
		}
		return out
	}
	thrice := func(s string) string { return strings.Repeat(s, 3) }
	for name, tt := range map[string]struct{ stream, want string }{
		"two managers": {thrice(replicas("a", 2) + replicas("b", 12)), "[{.spec.replicas [{b  [12] 3} {a  [2] 2}]}]"},
		"one manager":  {thrice(replicas("kubectl", 2, 12)), "[{.spec.replicas [{kubectl  [12] 3} {kubectl  [2] 2}]}]"},
		"a rival that varies": {
			replicas("hpa", 3, 4) + replicas("git", 2) + replicas("hpa", 5) + replicas("git", 2) + replicas("hpa", 6) + replicas("git", 2),
			"[{.spec.replicas [{git  [2] 3} {hpa  [4 5 6] 3}]}]",
		},
		"an autoscaler alone": {replicas("hpa", 2, 3, 4, 3, 5, 3, 6), "[]"},
		"a rollback":          {replicas("a", 2) + replicas("b", 12) + replicas("a", 2), "[]"},
		"a fight that ended":  {thrice(replicas("a", 2)+replicas("b", 12)) + replicas("c", 5, 6, 7), "[]"},
		"a status":            {thrice(revision("a", "status", "ready", "1") + revision("b", "status", "ready", "2")), "[]"},
		"an image": {
			thrice(revision("a", "spec", "image", `"web:1"`) + revision("b", "spec", "image", `"web:2"`)),
			`[{.spec.image [{b  ["web:2"] 3} {a  ["web:1"] 2}]}]`,
		},
		"free text is withheld": {
			thrice(revision("a", "spec", "dsn", `"hunter2"`) + revision("b", "spec", "dsn", `"hunter3"`)),
			"[{.spec.dsn [{b  [(not shown)] 3} {a  [(not shown)] 2}]}]",
		},
		"a ConfigMap's data is withheld": {
			thrice(revision("a", "data", "type", `"hunter2"`) + revision("b", "data", "type", `"hunter3"`)),
			"[{.data.type [{b  [(not shown)] 3} {a  [(not shown)] 2}]}]",
		},
	} {
		if flips, err := ReadFlips(strings.NewReader(tt.stream)); err != nil || fmt.Sprint(flips) != tt.want {
			t.Errorf("%s: got %v, %v; want %s", name, flips, err, tt.want)
		}
	}
}

func TestAnExpiredWatchNamesTheOldestVersion(t *testing.T) {
	_, err := ReadFlips(strings.NewReader(`{"type":"ERROR","object":{"kind":"Status","message":"too old resource version: 1 (731)"}}`))
	if got := (Expired{}); !errors.As(err, &got) || got.Oldest != "731" {
		t.Errorf("got %v", err)
	}
}
