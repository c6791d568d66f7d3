package gate

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"k8s.io/client-go/rest"
	"k8s.io/client-go/util/cert"

	"github.com/ktriage/ktriage/internal/ui/usererr"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// newCA returns a CA certificate as kubeadm makes it.
func newCA() []byte {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	return must(cert.EncodeCertificates(must(cert.NewSelfSignedCACert(cert.Config{CommonName: "kubernetes"}, key))))
}

// A server keeps objects by their name. It answers with a status in place of an object that has one.
type server struct {
	mu      sync.Mutex
	objects map[string]string
	status  map[string]int
}

func serve(t *testing.T, s *server, g *Gate) *API {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.mu.Lock()
		defer s.mu.Unlock()
		name := strings.Replace(path.Base(r.URL.Path), "leases", "ktriage", 1)
		switch object, found := s.objects[name]; {
		case s.status[name] != 0:
			w.WriteHeader(s.status[name])
		case r.Method != http.MethodGet:
			s.objects[name] = string(must(io.ReadAll(r.Body)))
		case !found:
			w.WriteHeader(http.StatusNotFound)
		default:
			io.WriteString(w, object)
		}
	}))
	t.Cleanup(web.Close)
	return g.API(&rest.Config{Host: web.URL})
}

func writeNode(t *testing.T, files map[string]string) Node {
	root := t.TempDir()
	writeFiles(t, root, files)
	return ReadNode(root)
}

func writeFiles(t *testing.T, root string, files map[string]string) {
	for name, text := range files {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func kubeconfig(field, value string) string {
	return fmt.Sprintf("clusters: [{name: c, cluster: {server: 'https://cp-1:6443', %s: %s}}]\n"+
		"contexts: [{name: c, context: {cluster: c}}]\ncurrent-context: c\n", field, value)
}

func TestANodeIsKnownByAnyOfItsCAs(t *testing.T) {
	own, other := newCA(), newCA()
	embedded := kubeconfig("certificate-authority-data", base64.StdEncoding.EncodeToString(own))
	trusted := new(Gate).API(&rest.Config{TLSClientConfig: rest.TLSClientConfig{CAData: own}}).Trusted()
	for name, c := range map[string]struct {
		files map[string]string
		want  bool
	}{
		"kubeadm":                   {map[string]string{"etc/kubernetes/pki/ca.crt": string(own)}, true},
		"another cluster":           {map[string]string{"etc/kubernetes/pki/ca.crt": string(other)}, false},
		"the CA file is the fault":  {map[string]string{"etc/kubernetes/pki/ca.crt": string(other), "etc/kubernetes/kubelet.conf": embedded}, true},
		"a CA rotation":             {map[string]string{"etc/kubernetes/pki/ca.crt": string(slices.Concat(other, own))}, true},
		"a worker that names a CA":  {map[string]string{"ca.pem": string(own), "var/lib/kubelet/kubeconfig": kubeconfig("certificate-authority", "/ca.pem")}, true},
		"a machine that is no node": {map[string]string{"etc/hostname": "cp-1"}, false},
	} {
		if node := writeNode(t, c.files); node.Identity.Is(trusted) != c.want || node.RunsOnlyEtcd {
			t.Errorf("%s: got %+v for the cluster %s, want a match: %t", name, node, trusted, c.want)
		}
	}
}

func TestClustersMayShareARoot(t *testing.T) {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	root := must(cert.NewSelfSignedCACert(cert.Config{CommonName: "company"}, key))
	chain := func() []*x509.Certificate {
		template := must(cert.ParseCertsPEM(newCA()))[0]
		der := must(x509.CreateCertificate(rand.Reader, template, root, template.PublicKey, key))
		return []*x509.Certificate{must(x509.ParseCertificate(der)), root}
	}
	if a, b := identityOf(chain()), identityOf(chain()); a.Is(b) {
		t.Errorf("%s is taken for %s", a, b)
	}
}

func TestAClusterBehindAProxyIsIdentifiedByItsAPI(t *testing.T) {
	own := newCA()
	s := &server{status: map[string]int{"kube-system": http.StatusForbidden}, objects: map[string]string{
		"kube-root-ca.crt": string(must(json.Marshal(map[string]any{"data": map[string]string{"ca.crt": string(own)}}))),
		"namespaces":       `{"items": [{"metadata": {"uid": "1"}}]}`,
	}}
	found := serve(t, s, new(Gate)).Identify(t.Context())
	if node := writeNode(t, map[string]string{"etc/kubernetes/pki/ca.crt": string(own)}); !found.HasUID() || !found.Is(node.Identity) {
		t.Errorf("got %s for the node %s", found, node.Identity)
	}
}

func TestAnUnreadableHaltSwitchStopsAChangeOfANodeOnlyIfItIsForbidden(t *testing.T) {
	for _, status := range []int{http.StatusForbidden, http.StatusUnauthorized, http.StatusInternalServerError} {
		api := serve(t, &server{status: map[string]int{"ktriage-halt": status}}, new(Gate))
		if err := api.CheckHalt(t.Context()); (err != nil) != (status == http.StatusForbidden) {
			t.Errorf("%d: got %v for the repair of a node", status, err)
		}
		api.IsNeeded = true
		err := api.CheckHalt(t.Context())
		if err == nil || strings.Contains(usererr.HintOf(err), "permission") != (status == http.StatusForbidden) {
			t.Errorf("%d: got %v for an edit of an object", status, err)
		}
	}
}

func TestACachedHaltStopsTheRepairOfANodeOnlyWhileEtcdServesIt(t *testing.T) {
	const hangsUp, timeoutOfProxy = 0, 1
	for consistent, wantHalt := range map[int]bool{
		http.StatusOK: true, http.StatusTooManyRequests: true, http.StatusBadGateway: true, hangsUp: true, timeoutOfProxy: true,
		http.StatusGatewayTimeout: false, http.StatusInternalServerError: false, http.StatusNotFound: false,
	} {
		web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch query := r.URL.Query(); {
			case query.Get("resourceVersion") == "0":
			case consistent == hangsUp, !query.Has("timeout"): // the default of a minute outlasts the client
				panic(http.ErrAbortHandler)
			case consistent == timeoutOfProxy:
				w.WriteHeader(http.StatusGatewayTimeout)
			default:
				w.Header().Set("Audit-Id", "1")
				w.WriteHeader(consistent)
			}
		}))
		t.Cleanup(web.Close)
		var note string
		g := &Gate{Note: func(format string, args ...any) { note = fmt.Sprintf(format, args...) }}
		api := g.API(&rest.Config{Host: web.URL})
		if err := api.CheckHalt(t.Context()); (err != nil) != wantHalt || strings.Contains(note, "ktriage-halt does not halt") == wantHalt {
			t.Errorf("%d: got %v and the note %q, want a halt: %t", consistent, err, note, wantHalt)
		}
		if api.IsNeeded = true; api.CheckHalt(t.Context()) == nil {
			t.Errorf("%d: an edit of an object is not halted", consistent)
		}
	}
}

func TestOneRunHasTheLock(t *testing.T) {
	s := &server{objects: map[string]string{}}
	first := &Gate{Holder: fmt.Sprint("ops@laptop pid ", os.Getpid())}
	farEnd := &Gate{Holder: first.Holder, IsFarEnd: true}
	second := &Gate{Holder: "ops@laptop pid 1"}
	for _, g := range []*Gate{first, first, farEnd} {
		if err := serve(t, s, g).Lock(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	farEnd.Unlock()
	if err := serve(t, s, second).Lock(t.Context()); err == nil || !strings.Contains(err.Error(), first.Holder) {
		t.Errorf("got %v while %s has the lock", err, first.Holder)
	}
	first.Unlock()
	if err := serve(t, s, second).Lock(t.Context()); err != nil {
		t.Errorf("got %v after the lock was given back", err)
	}
	second.Unlock()
}

func TestTheLockOfAKilledRunIsFreeOnItsOwnMachine(t *testing.T) {
	ended := exec.Command(os.Args[0], "-test.run=^$")
	if err := ended.Run(); err != nil {
		t.Fatal(err)
	}
	s := &server{objects: map[string]string{}}
	killed := &Gate{Holder: fmt.Sprint("ops@laptop pid ", ended.Process.Pid)}
	defer killed.Unlock()
	if err := serve(t, s, killed).Lock(t.Context()); err != nil {
		t.Fatal(err)
	}
	if serve(t, s, &Gate{Holder: "ops@bastion pid 1"}).Lock(t.Context()) == nil {
		t.Error("another machine, which cannot see the process, has taken the lock")
	}
	next := &Gate{Holder: "ops@laptop pid 1"}
	defer next.Unlock()
	if err := serve(t, s, next).Lock(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestALockThatCannotBeStoredStopsNothing(t *testing.T) {
	api := serve(t, &server{status: map[string]int{"ktriage": http.StatusInternalServerError}}, &Gate{Holder: "ops@laptop pid 1"})
	if err := api.Lock(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestADenialCountsOnlyIfTheAPIServerWorks(t *testing.T) {
	for _, tt := range []struct {
		name, user  string
		readyz      int
		isAudited   bool
		isForbidden bool
	}{
		{"RBAC denies the user", "alice", http.StatusOK, true, true},
		{"RBAC denies the user while etcd is down", "alice", http.StatusInternalServerError, true, true},
		{"a proxy denies everything", "", http.StatusForbidden, false, true},
		{"the API server has not loaded RBAC", "kubernetes-admin", http.StatusForbidden, true, false},
		{"admission denies everything", "", http.StatusOK, true, false},
		{"the API server has lost its client CA", "system:anonymous", http.StatusOK, true, false},
	} {
		web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if w.Header().Set("Content-Type", "application/json"); tt.isAudited {
				w.Header().Set("Audit-Id", "1")
			}
			if r.URL.Path == "/readyz" {
				w.WriteHeader(tt.readyz)
				return
			}
			w.WriteHeader(http.StatusForbidden)
			message := fmt.Sprintf(`configmaps "ktriage-halt" is forbidden: User %q cannot get resource "configmaps"`, tt.user)
			if tt.user == "" {
				message = "admission control is denying all modifications"
			}
			json.NewEncoder(w).Encode(map[string]any{"kind": "Status", "apiVersion": "v1", "status": "Failure", "code": 403, "message": message})
		}))
		t.Cleanup(web.Close)
		api := new(Gate).API(&rest.Config{Host: web.URL})
		for _, err := range []error{api.CheckHalt(t.Context()), api.CheckHaltPermission(t.Context()), api.Lock(t.Context())} {
			if (err != nil) != tt.isForbidden || errors.As(err, new(*Forbidden)) != tt.isForbidden {
				t.Errorf("%s: got %v, want a Forbidden: %t", tt.name, err, tt.isForbidden)
			}
		}
	}
}
