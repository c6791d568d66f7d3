package healthy

import (
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func summariesOf(changes []Change) (out []string) {
	for _, c := range changes {
		out = append(out, c.Summary)
	}
	return out
}

func TestARoleThatWasNotLookedUpIsNotDeleted(t *testing.T) {
	role := func(name string) Part { return Part{Kind: "ClusterRole", Name: name} }
	kinds := []string{"ClusterRole"}
	record := &Record{Setup: Setup{Kinds: kinds, Parts: []Part{role("view"), role("edit"), role("system:coredns")}}}
	later := Setup{Kinds: kinds, Parts: []Part{role("view"), role("admin")}, Absent: []string{"ClusterRole edit"}}
	if got, want := summariesOf(record.Compare(later)), []string{"ClusterRole edit was deleted"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnAddedMountIsOneChange(t *testing.T) {
	with := func(mounts, paths map[string]string) *Record {
		return &Record{Setup: Setup{Parts: []Part{
			{Kind: "etcd", Name: "cp-1", Aspect: "mounts", Values: mounts}, {Kind: "etcd", Name: "cp-1", Aspect: "hostPaths", Values: paths},
		}}}
	}
	later := with(map[string]string{"/backup": "mounted"}, map[string]string{"the hostPath of /backup": "/srv/backup"})
	if got, want := summariesOf(with(nil, nil).Changes(later)), []string{"etcd on cp-1: the mount /backup (hostPath /srv/backup) was added"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestARestartIsNoChange(t *testing.T) {
	recorded := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	deployment := func(generation int64, managers ...string) Setup {
		d := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Name: "coredns", Generation: generation}}
		for i, manager := range managers {
			at := metav1.NewTime(recorded.Add(time.Duration(i) * time.Minute))
			d.ManagedFields = append(d.ManagedFields, metav1.ManagedFieldsEntry{Manager: manager, Time: &at})
		}
		return Setup{Kinds: []string{"Deployment"}, Parts: []Part{partOf("Deployment", d)}}
	}
	record := &Record{At: recorded, Setup: deployment(1, "kubeadm")}
	if got := record.Compare(deployment(3, "kubeadm", "kubectl-rollout")); len(got) > 0 {
		t.Errorf("after restarts: got %q", summariesOf(got))
	}
	if got := record.Compare(deployment(3, "kubeadm", "kubectl-edit", "kubectl-rollout")); len(got) != 1 || got[0].Action != Edited {
		t.Errorf("after an edit and a restart: got %q, want the edit", summariesOf(got))
	}
}

func TestALaterEditIsNotTheCreation(t *testing.T) {
	recorded := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	record := &Record{At: recorded, Setup: Setup{Kinds: []string{"Deployment"}}}
	for editedAfter, want := range map[time.Duration]string{
		0:               "Deployment audit was created at 2026-01-02 03:01:00 UTC by kubectl",
		5 * time.Minute: "Deployment audit was created at 2026-01-02 03:01:00 UTC, and last changed at 2026-01-02 03:06:00 UTC by kubectl",
	} {
		d := &appsv1.Deployment{Name: "audit", CreationTimestamp: metav1.NewTime(recorded.Add(time.Minute))}
		d.ManagedFields = []metav1.ManagedFieldsEntry{{Manager: "kubectl", Time: new(metav1.NewTime(d.CreationTimestamp.Add(editedAfter)))}}
		got := record.Compare(Setup{Kinds: record.Setup.Kinds, Parts: []Part{partOf("Deployment", d)}})
		if len(got) != 1 || got[0].Summary+" "+got[0].When() != want {
			t.Errorf("got %+v, want %q", got, want)
		}
	}
}
