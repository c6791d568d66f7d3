package objectedit

import "testing"

func TestAChangeHoldsIfItsFieldsRemain(t *testing.T) {
	const released, reserved = "{ref: {kind: K, name: a, uid: old}}", "{ref: {name: a}}"
	for _, tt := range []struct {
		name, from, to, now string
		want                bool
	}{
		{"a reference is filled in", released, reserved, "{ref: {kind: K, name: a, uid: new}}", true},
		{"a reference is put back", released, reserved, released, false},
		{"a removed reference is replaced", released, "{}", "{ref: {kind: K, name: b, uid: new}}", true},
		{"one of two removed fields is back", "{a: 1, b: 1}", "{}", "{a: 1}", false},
		{"a third value", "{a: 1}", "{a: 2}", "{a: 3}", false},
		{"a set field is gone", "{}", "{m: {a: 2}}", "{}", false},
		{"an item gains a field", "{}", "{l: [{key: a}]}", "{l: [{key: b}, {key: a, at: 1}]}", true},
		{"a named item gains a field", "{}", "{l: [{name: a}]}", "{l: [{name: a, v: 1}]}", true},
		{"a named item is back", "{l: [{name: a, v: 1}]}", "{}", "{l: [{name: a, v: 2}]}", false},
		{"a further string", "{l: [a]}", "{l: [b]}", "{l: [b, c]}", true},
		{"a removed string is back", "{l: [a, b]}", "{l: [b]}", "{l: [b, a]}", false},
		{"the old order is back", "{l: [a, b]}", "{l: [b, a]}", "{l: [a, b, c]}", false},
	} {
		if got := holds(parse(t, tt.now), parse(t, tt.from), parse(t, tt.to)); got != tt.want {
			t.Errorf("%s: got %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestBindingAVolumeHoldsAndIsNotUndone(t *testing.T) {
	for before, refusal := range map[string]string{"{claimRef: {kind: K, name: a, uid: old}}": "has changed since", "{}": "can destroy its data"} {
		s := newServer(t)
		s.put(settings, parse(t, "{kind: PersistentVolume, spec: "+before+"}"))
		s.stored = func(document) {
			s.put(settings, parse(t, "{kind: PersistentVolume, spec: {claimRef: {kind: K, name: a, uid: new}}, status: {phase: Bound}}"))
		}
		s.want(s.fix("cm/settings", "set spec.claimRef={name: a}"), "", "is verified")
		s.want(s.undo(), refusal)
		s.wantField(settings, "spec.claimRef.uid", "new")
	}
}
