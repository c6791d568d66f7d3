package machine

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"maps"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/ktriage/ktriage/collectors/host"
)

// keyPairUntil returns a certificate and its key in one PEM file.
func keyPairUntil(t *testing.T, end time.Time) string {
	t.Helper()
	public, private, errKey := ed25519.GenerateKey(rand.Reader)
	template := &x509.Certificate{NotAfter: end}
	certificate, errCertificate := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, errEncoding := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(errKey, errCertificate, errEncoding); err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})) +
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
}

// The first member of a kubeadm cluster has only itself in --initial-cluster.
func TestAMemberWhoseCertificateHasExpiredStillNamesItsPeers(t *testing.T) {
	const database = "/var/lib/etcd/member/snap/db"
	first := map[string]string{"https://192.0.2.1:2380": "cp-1"}
	n := host.Node{Processes: []host.Process{{Role: host.Etcd, Args: []string{
		"etcd", "--data-dir=/var/lib/etcd", "--peer-cert-file=/peer.pem", "--peer-key-file=/peer.pem",
		"--initial-cluster=cp-1=https://192.0.2.1:2380",
	}}}}
	for left, want := range map[time.Duration]map[string]string{
		time.Hour:  first,
		-time.Hour: {"https://192.0.2.1:2380": "cp-1", "https://192.0.2.2:2380": "cp-2"},
	} {
		s := sourceWith(t, map[string]string{"/peer.pem": keyPairUntil(t, time.Now().Add(left)), database: ""})
		running, err := bolt.Open(s.at(database), 0o600, &bolt.Options{NoSync: true}) // it holds the lock
		if err != nil {
			t.Fatal(err)
		}
		defer running.Close()
		err = running.Update(func(tx *bolt.Tx) error {
			_, errMeta := tx.CreateBucket([]byte("meta"))
			_, errKeys := tx.CreateBucket([]byte("key"))
			members, errMembers := tx.CreateBucket([]byte("members"))
			return errors.Join(errMeta, errKeys, errMembers,
				members.Put([]byte("1"), []byte(`{"id":1,"name":"cp-1","peerURLs":["https://192.0.2.1:2380"]}`)),
				members.Put([]byte("2"), []byte(`{"id":2,"name":"cp-2","peerURLs":["https://192.0.2.2:2380"]}`)))
		})
		if err != nil {
			t.Fatal(err)
		}
		if got := s.members(t.Context(), n); !maps.Equal(got, want) {
			t.Errorf("with %s left: got %v, want %v", left, got, want)
		}
	}
}
