package fileedit

import (
	"strings"
	"testing"
	"time"

	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
	"github.com/ktriage/ktriage/internal/live/journal"
	"github.com/ktriage/ktriage/remediate/txn"
)

func TestRenewalRefreshesTheOperatorsCopyOfAdminConf(t *testing.T) {
	t.Parallel()
	const admin, copied, comment = pkitest.Etc + "admin.conf", "/root/.kube/config", "# my clusters\n"
	now := time.Now()
	login := func(r pkiRig, ca pkitest.Pair, name string, daysLeft int) string {
		leaf := pkitest.Leaf{
			Name: name, Groups: []string{"kubeadm:cluster-admins"}, From: now.AddDate(-1, 0, daysLeft), Through: now.AddDate(0, 0, daysLeft),
		}
		return pkitest.Kubeconfig(strings.TrimPrefix(r.API(), "https://"), r.CA, ca.Issue(leaf))
	}
	for name, tt := range map[string]struct {
		content     func(pkiRig) string
		isRefreshed bool
	}{
		"the same certificate": {func(r pkiRig) string { return r.content(admin) }, true},
		"an expired one":       {func(r pkiRig) string { return login(r, r.CA, "kubernetes-admin", -1) }, true},
		"another valid one":    {func(r pkiRig) string { return login(r, r.CA, "kubernetes-admin", 100) }, false},
		"another user":         {func(r pkiRig) string { return login(r, r.CA, "jane", -1) }, false},
		"another cluster":      {func(r pkiRig) string { return login(r, r.Etcd, "kubernetes-admin", -1) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := newPKIRig(t, true)
			r.must(r.Write(admin, login(r, r.CA, "kubernetes-admin", 3)))
			r.must(r.Write(copied, comment+tt.content(r)))
			e, err := r.node().Plan(t.Context(), renewal)
			r.must(err)
			text, isWritten := e.after[copied]
			if isWritten != tt.isRefreshed {
				t.Fatalf("the copy is written: %t", isWritten)
			}
			got, _ := currentLogin(text)
			want, _ := currentLogin(e.after[admin])
			hasNewLogin := string(got.ClientCertificateData)+string(got.ClientKeyData) == string(want.ClientCertificateData)+string(want.ClientKeyData)
			if isWritten && (!hasNewLogin || !strings.HasPrefix(string(text), comment)) {
				t.Error("the copy lacks its comment, or the new certificate and key")
			}

			r.must(e.writeFiles())
			r.must(r.Write(copied, "# edited since\n"))
			e.Entry.Stage = journal.Verifying
			if state, _ := e.State(t.Context()); state != txn.After {
				t.Errorf("an edited copy gives the state %v, which blocks a rollback", state)
			}
			r.must(e.kind.write(txn.Back))
			r.holds(copied, "# edited since\n")
		})
	}
}
