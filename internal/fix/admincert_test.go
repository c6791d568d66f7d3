package fix

import (
	"context"
	"crypto/tls"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/ktriage/ktriage/internal/analysis/pki/pkitest"
	"github.com/ktriage/ktriage/remediate/txn"
)

func userIn(file string) *clientcmdapi.AuthInfo {
	config := clientcmd.GetConfigFromFileOrDie(file)
	return config.AuthInfos[config.Contexts[config.CurrentContext].AuthInfo]
}

func TestRenewal(t *testing.T) {
	now := time.Now()
	ca, other := pkitest.NewCA("kubernetes", now.AddDate(-3, 0, 0)), pkitest.NewCA("kubernetes", now.AddDate(-3, 0, 0))
	admin := pkitest.Leaf{Name: adminUser, Groups: []string{"kubeadm:cluster-admins"}}
	for name, tt := range map[string]struct {
		client  pkitest.Pair
		refusal string
	}{
		"an expired copy":  {ca.Issue(admin), ""},
		"another cluster":  {other.Issue(admin), "has not signed"},
		"another user":     {ca.Issue(pkitest.Leaf{Name: "jane"}), "not a copy of admin.conf"},
		"a long-lived one": {ca.Issue(pkitest.Leaf{Name: adminUser, Through: now.AddDate(5, 0, 0)}), "less than a day"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			file, before := filepath.Join(dir, "config"), "# production\n"+pkitest.Kubeconfig("https://cp-1:6443", ca, tt.client)
			write := func(name, text string) error { return os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600) }
			if err := errors.Join(write("ca.crt", ca.Cert), write("ca.key", ca.Key), write("config", before)); err != nil {
				t.Fatal(err)
			}
			r := adminCertRenewal{User: userIn(file), Sign: func(_ context.Context, der []byte) ([]byte, error) { return signAdminCert(dir, der, now) }}
			_, err := r.Preview(t.Context())
			if err == nil {
				_, err = r.Do(t.Context())
			}
			after, _ := os.ReadFile(file)
			if tt.refusal != "" {
				if err == nil || !strings.Contains(err.Error(), tt.refusal) || string(after) != before {
					t.Errorf("got %v, want %q and an unchanged file", err, tt.refusal)
				}
				return
			}
			pair, pairErr := tls.X509KeyPair(userIn(file).ClientCertificateData, []byte(tt.client.Key))
			if err := errors.Join(err, pairErr); err != nil {
				t.Fatal(err)
			}
			if got := pair.Leaf; got.NotAfter.Before(now.AddDate(0, 11, 0)) || !slices.Equal(got.Subject.Organization, admin.Groups) {
				t.Errorf("got %s until %s", got.Subject, got.NotAfter)
			}
			if files, _ := os.ReadDir(dir); len(files) != 3 || !strings.HasPrefix(string(after), "# production\n") {
				t.Errorf("got the files %v, and:\n%s", files, after)
			}
		})
	}
}

// renewalOf returns the renewal of a certificate that has expired long ago, and is followed by its CA's.
func renewalOf(t *testing.T, nodeTime time.Time) (r *adminCertRenewal, file string) {
	dir := t.TempDir()
	ca := pkitest.NewCA("kubernetes", time.Now().AddDate(-5, 0, 0))
	client := ca.Issue(pkitest.Leaf{Name: adminUser, Through: time.Now().AddDate(-3, 0, 0)})
	client.Cert += ca.Cert
	for name, text := range map[string]string{"ca.crt": ca.Cert, "ca.key": ca.Key, "config": pkitest.Kubeconfig("https://cp-1:6443", ca, client)} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	file = filepath.Join(dir, "config")
	return &adminCertRenewal{User: userIn(file), Sign: func(_ context.Context, der []byte) ([]byte, error) { return signAdminCert(dir, der, nodeTime) }}, file
}

func TestARenewalKeepsTheChain(t *testing.T) {
	r, file := renewalOf(t, time.Now())
	_, errPreview := r.Preview(t.Context())
	_, errDo := r.Do(t.Context())
	pair, err := tls.X509KeyPair(userIn(file).ClientCertificateData, r.User.ClientKeyData)
	if err := errors.Join(errPreview, errDo, err); err != nil || len(pair.Certificate) != 2 {
		t.Errorf("got %d certificates and %v, want 2", len(pair.Certificate), err)
	}
}

func TestANodeWhoseClockIsBehindRenewsNothing(t *testing.T) {
	r, _ := renewalOf(t, time.Now().AddDate(-2, 0, 0))
	if _, err := r.Preview(t.Context()); err == nil || !strings.Contains(err.Error(), "correct the clock") {
		t.Errorf("got %v, want a refusal that names the clock", err)
	}
}

func TestAKubeconfigThatHasChangedStays(t *testing.T) {
	r, file := renewalOf(t, time.Now())
	_, err := r.Preview(t.Context())
	if err := errors.Join(err, os.WriteFile(file, []byte("later"), 0o600)); err != nil {
		t.Fatal(err)
	}
	_, err = r.Do(t.Context())
	if got, _ := os.ReadFile(file); !errors.Is(err, txn.ErrChanged) || string(got) != "later" {
		t.Errorf("got %v and\n%s", err, got)
	}
}
