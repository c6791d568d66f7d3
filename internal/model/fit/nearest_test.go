package fit

import (
	"testing"

	v1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestNearestVolume(t *testing.T) {
	const (
		claim = `{metadata: {name: data, namespace: shop}, spec: {storageClassName: local, accessModes: [ReadWriteOnce],
  resources: {requests: {storage: 5Gi}}, selector: {matchLabels: {disk: ssd}}}}`
		volume = `{metadata: {name: a, labels: {disk: ssd}}, spec: {storageClassName: local, accessModes: [ReadWriteOnce], capacity: {storage: 5Gi}}}`
		bound  = `spec: {claimRef: {namespace: shop, name: old}}, status: {phase: Bound}`
		small  = `spec: {capacity: {storage: 1Gi}}`
	)
	for _, c := range []struct {
		changes []string // one volume each
		want    string
	}{
		{[]string{small}, "a, has capacity 1Gi where the claim requests 5Gi"},
		{[]string{`spec: {accessModes: [ReadOnlyMany]}`}, "a, has access mode ReadOnlyMany where the claim requests ReadWriteOnce"},
		{[]string{`spec: {storageClassName: slow}`}, `a, has StorageClass "slow" where the claim requests "local"`},
		{[]string{`metadata: {labels: {disk: hdd}}`}, "a, does not match the claim's selector disk=ssd"},
		{[]string{bound}, "a, is already bound to claim shop/old"},
		{[]string{bound, `metadata: {name: b}, ` + small}, "b, has capacity 1Gi where the claim requests 5Gi"},
		{[]string{`spec: {storageClassName: slow, claimRef: {namespace: shop, name: old}}`}, ""},
		{[]string{small, `metadata: {name: b}`}, ""},
	} {
		n := Nearest{Claim: &v1.PersistentVolumeClaim{}}
		decode := func(text string, into any) {
			if err := yaml.Unmarshal([]byte(text), into); err != nil {
				t.Fatal(err)
			}
		}
		decode(claim, n.Claim)
		for _, change := range c.changes {
			var v v1.PersistentVolume
			decode(volume, &v)
			decode("{"+change+"}", &v)
			n.Add(&v)
		}
		if c.want != "" {
			c.want = "the best-matching PersistentVolume, " + c.want
		}
		if got := n.String(); got != c.want {
			t.Errorf("%q: got %q, want %q", c.changes, got, c.want)
		}
	}
}
