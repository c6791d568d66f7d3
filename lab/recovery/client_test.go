package recovery

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"
)

type object = map[string]any

// call uses etcd's JSON gateway, with a new connection each time: unlike a gRPC
// client it has no back-off and no retries, so an answer describes the present.
func (n *node) call(method string, request object, response any) error {
	body, err := json.Marshal(request)
	if err != nil {
		return err
	}
	client := http.Client{Timeout: 3 * time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
	r, err := client.Post("http://"+n.ip+":2379/v3/"+method, "application/json", bytes.NewReader(body))
	if err != nil {
		return err
	}
	defer r.Body.Close()
	if body, err = io.ReadAll(r.Body); err != nil || r.StatusCode != http.StatusOK {
		return fmt.Errorf("%s on %s: %s %s (%v)", method, n.name, r.Status, body, err)
	}
	return json.Unmarshal(body, response)
}

type status struct {
	Header struct {
		Cluster  string `json:"cluster_id"`
		Member   string `json:"member_id"`
		Revision string
	}
	Leader string
}

func (n *node) status() (s status, err error) {
	err = n.call("maintenance/status", object{}, &s)
	return s, err
}

type member struct {
	ID        string
	PeerURLs  []string
	IsLearner bool
}

func (n *node) members() ([]member, error) {
	var list struct{ Members []member }
	err := n.call("cluster/member/list", object{}, &list)
	return list.Members, err
}

// read returns the keys below /registry by a linearizable read, which needs quorum.
func (n *node) read() (store, error) {
	var r struct{ KVs []struct{ Key, Value []byte } }
	err := n.call("kv/range", object{"key": []byte("/registry/"), "range_end": []byte("/registry0")}, &r)
	s := store{}
	for _, kv := range r.KVs {
		s[string(kv.Key)] = string(kv.Value)
	}
	return s, err
}

func (n *node) put(key, value string) error {
	return n.call("kv/put", object{"key": []byte(key), "value": []byte(value)}, new(any))
}

// A store maps keys to values.
type store map[string]string

const namespaceKey = "/registry/namespaces/kube-system"

// identity returns the objects that an API server and a controller manager create in an empty store.
func identity(uid string, ca []byte) store {
	return store{
		namespaceKey: encode("Namespace", field(1, field(1, "kube-system")+field(5, uid))),
		"/registry/configmaps/kube-system/kube-root-ca.crt": configMap("kube-system", "kube-root-ca.crt", "ca.crt", string(ca)),
	}
}

func configMap(namespace, name, key, value string) string {
	return encode("ConfigMap", field(1, field(1, name)+field(3, namespace))+field(2, field(1, key)+field(2, value)))
}

// encode wraps an object as the API server stores it.
func encode(kind, message string) string {
	return "k8s\x00" + field(1, field(1, "v1")+field(2, kind)) + field(2, message) + field(3, "") + field(4, "")
}

// field encodes a length-delimited protobuf field.
func field(number byte, value string) string {
	return string(slices.Concat([]byte{number<<3 | 2}, binary.AppendUvarint(nil, uint64(len(value))), []byte(value)))
}
