package objectedit

import (
	"fmt"
	"path"
	"slices"
	"testing"

	"github.com/ktriage/ktriage/internal/analysis/canary"
	"github.com/ktriage/ktriage/internal/edit"
)

func (s *server) revert(resource, name string, changes ...edit.Change) error {
	e, err := s.cluster.Plan(s.t.Context(), &edit.Object{Resource: resource, Namespace: "shop", Name: name, Changes: changes, Revert: &edit.Revert{Source: "the test"}})
	if err != nil {
		return err
	}
	return s.runner.Run(s.t.Context(), e.Entry, e)
}

func creation(kind, name, fields string) edit.Change {
	return edit.Change{Op: edit.Create, Name: fmt.Sprintf(`{"apiVersion":"v1","kind":%q,"metadata":{"namespace":"shop","name":%q},%s}`, kind, name, fields)}
}

func TestAnUndoDeletesWhatWasCreated(t *testing.T) {
	s, at := newServer(t), path.Dir(settings)+"/limits"
	create := creation("ConfigMap", "limits", `"data":{"most":"3"}`)
	s.want(s.revert("configmap", "limits", create), "", "+  most: \"3\"")
	s.wantField(at, "data.most", "3")
	s.want(s.revert("configmap", "limits", create), "exists")
	s.change(at, "data.most", "4")
	s.want(s.undo(), "has changed since")
	s.change(at, "data.most", "3")
	s.want(s.undo(), "")
	if s.objects[at] != nil {
		t.Error("the ConfigMap remains")
	}
}

func TestRefusedRevertsChangeNothing(t *testing.T) {
	s := newServer(t)
	version := s.version
	s.want(s.revert("secret", "pin", creation("Secret", "pin", `"data":{}`)), "cannot be undone safely")
	s.want(s.revert("service", "web", creation("Service", "web", `"spec":{"type":"LoadBalancer"}`)), "cannot be undone safely")
	s.want(s.revert("configmap", "a", creation("ConfigMap", "b", `"data":{}`)), "another object")
	s.want(s.revert("configmap", "settings", edit.Change{Op: edit.Set, Name: "data.mode", Value: "redacted-password"}), "was redacted")
	s.want(s.revert("configmap", "settings", edit.Change{Op: edit.Set, Name: "data.mode", Value: "old"}), "would change nothing")
	s.want(s.revert("configmap", "settings", edit.Change{Op: edit.Set, Name: "data.mode", Value: "new"}, edit.Change{Op: edit.Restart, Name: "deployment/gone"}), "does not exist")
	s.want(s.revert("deployment", "web", edit.Change{Op: edit.RestoreTemplate, Name: edit.PodTemplate}), "has no earlier spec.template")
	_, err := s.cluster.Plan(t.Context(), &edit.Object{Resource: "configmap", Name: "settings", Revert: &edit.Revert{Unsafe: "back it up first"}})
	s.want(err, "back it up first")
	if s.version != version {
		t.Error("something was written")
	}
}

func TestATemplateOrOneOfItsFieldsComesFromTheRevisionHistory(t *testing.T) {
	for _, tt := range []struct{ resource, at, history, format string }{
		{"deployment", web, "replicasets", "annotations: {deployment.kubernetes.io/revision: '%d'}}, spec: {template: {metadata: {labels: {pod-template-hash: a}}, image: %s, port: 8080}}}"},
		{"daemonset", "/apis/apps/v1/namespaces/shop/daemonsets/web", "controllerrevisions", "}, revision: %d, data: {spec: {template: {$patch: replace, image: %s, port: 8080}}}}"},
	} {
		s := newServer(t)
		if s.objects[tt.at] == nil {
			s.put(tt.at, parse(t, "{apiVersion: apps/v1, kind: DaemonSet, spec: {selector: {}, template: {image: old}}}"))
		}
		own := string(meta(s.objects[tt.at]).GetUID())
		for i, r := range []struct{ image, day, owner string }{{"first", "02", own}, {"good", "01", own}, {"foreign", "03", "other"}, {"old", "05", own}} {
			head := "{metadata: {creationTimestamp: '2026-01-" + r.day + "T00:00:00Z', ownerReferences: [{controller: true, uid: " + r.owner + "}], "
			s.put("/apis/apps/v1/namespaces/shop/"+tt.history+"/"+r.image, parse(t, head+fmt.Sprintf(tt.format, i+9, r.image)))
		}
		s.stored = func(document) { s.pod("new", "True") }
		s.want(s.revert(tt.resource, "web", edit.Change{Op: edit.RestoreTemplate, Name: edit.PodTemplate}), "")
		for field, want := range map[string]any{"image": "good", "port": int64(8080), "$patch": nil, "metadata.labels.pod-template-hash": nil} {
			s.wantField(tt.at, "spec.template."+field, want)
		}
		s.want(s.undo(), "")
		s.wantField(tt.at, "spec.template.image", "old")

		// A restart makes one more revision with the same image.
		head := "{metadata: {ownerReferences: [{controller: true, uid: " + own + "}], "
		s.put("/apis/apps/v1/namespaces/shop/"+tt.history+"/restarted", parse(t, head+fmt.Sprintf(tt.format, 20, "old")))
		s.stored = func(document) { s.pod("newer", "True") }
		s.want(s.revert(tt.resource, "web", edit.Change{Op: edit.RestoreTemplate, Name: "spec.template.image"}), "")
		s.wantField(tt.at, "spec.template.image", "good")
		s.wantField(tt.at, "spec.template.port", nil)
	}
}

func TestAFileIsWrittenBeforeItsReadersRestart(t *testing.T) {
	for _, tt := range []struct {
		before, after     canary.Outcome
		err, output, file string
	}{
		{canary.Failed, canary.Done, "", "is verified", "mode: iptables # as before\n"},
		{canary.Done, canary.Done, "", "has not tested what depends on this ConfigMap", "mode: iptables # as before\n"},
		{canary.Done, canary.Failed, "the previous content was restored", "worked before and fails now", "mode: ipvs # as before\n"},
	} {
		s := newProxyServer(t, func(writes int) canary.Outcome { return []canary.Outcome{tt.before, tt.after}[writes/2%2] })
		s.change(settings, "data.config", "mode: ipvs # as before\n")
		var kinds []string
		stored := s.stored
		s.stored = func(o document) { kinds = append(kinds, meta(o).GetKind()); stored(o) }
		err := s.revert("configmap", "settings", edit.Change{Op: edit.SetInFile, Name: "config:mode", Value: "iptables"}, edit.Change{Op: edit.Restart, Name: "daemonset/proxy"})
		s.want(err, tt.err, tt.output, "restarts 1 running replica")
		s.wantField(settings, "data.config", tt.file)
		if tt.err == "" {
			s.want(s.undo(), "")
		}
		if want := []string{"ConfigMap", "DaemonSet", "ConfigMap", "DaemonSet"}; !slices.Equal(kinds, want) {
			t.Errorf("wrote %q, want %q", kinds, want)
		}
		s.wantField(proxy, "spec.template.metadata", nil)
	}
}
