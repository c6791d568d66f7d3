package admincert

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

	"github.com/ktriage/ktriage/internal/model/pki/pkitest"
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
			r := Renewal{User: userIn(file), Sign: func(_ context.Context, der []byte) ([]byte, error) { return Sign(dir, der, now) }}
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
