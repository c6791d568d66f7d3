package live

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/ktriage/ktriage/internal/edit"
	"github.com/ktriage/ktriage/remediate"
)

func TestOnlyPruningProceedsWithoutALeaseUnderNoSpace(t *testing.T) {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			http.NotFound(w, r)
			return
		}
		http.Error(w, `{"message":"etcdserver: mvcc: database space exceeded"}`, http.StatusInternalServerError)
	}))
	defer srv.Close()
	kube, err := NewKube(&rest.Config{Host: srv.URL}, "test")
	if err != nil {
		t.Fatal(err)
	}
	for recipe, want := range map[edit.RecipeID]bool{edit.PruneEvents: true, edit.OpenWebhook: false} {
		lock, err := New(Config{Kube: kube}).LockFor(t.Context(), &remediate.Plan{Recipe: recipe}, t.TempDir(), "test")
		if (err == nil) != want {
			t.Errorf("%s: got %v", recipe, err)
		}
		if err == nil {
			lock.Release()
		}
	}
}

func TestADeadWebhookDoesNotBlockItsRepair(t *testing.T) {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			http.NotFound(w, r)
			return
		}
		http.Error(w, `{"message":"Internal error occurred: failed calling webhook \"a.example\": no endpoints"}`, http.StatusInternalServerError)
	}))
	defer srv.Close()
	kube, err := NewKube(&rest.Config{Host: srv.URL}, "test")
	if err != nil {
		t.Fatal(err)
	}
	for recipe, want := range map[edit.RecipeID]bool{edit.PruneEvents: false, edit.OpenWebhook: true} {
		lock, err := New(Config{Kube: kube}).LockFor(t.Context(), &remediate.Plan{Recipe: recipe}, t.TempDir(), "test")
		if (err == nil) != want {
			t.Errorf("%s: got %v", recipe, err)
		}
		if err == nil {
			lock.Release()
		}
	}
}
