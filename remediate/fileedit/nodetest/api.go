package nodetest

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const adminToken, podToken = "admin-token", "pod-token"

// SetLeader names the node that holds the leader Leases.
func (n *Node) SetLeader(node string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.leader = node
}

// AlterPod changes what the API server says of shop/web, the one pod that is not static.
func (n *Node) AlterPod(alter func(*corev1.Pod)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.alterPod = alter
}

// SetObject makes the API server answer a path with some JSON, which a PUT replaces. A path below /right is another cluster's.
func (n *Node) SetObject(path, object string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.objects[path] = object
}

// Object returns what a path of SetObject has now.
func (n *Node) Object(path string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.objects[path]
}

// Stored counts the objects that were created and not deleted.
func (n *Node) Stored() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.stored)
}

func (n *Node) flag(pod, name string) string {
	if p := n.pods[pod]; p != nil {
		return p.Flag(name)
	}
	return ""
}

func (n *Node) kubeletHas(text string) bool {
	config, _ := os.ReadFile(filepath.Join(n.Root, "var/lib/kubelet/config.yaml"))
	return strings.Contains(string(config), text)
}

// serveAPI answers the requests of the exercises. It follows the API server's --authorization-mode and --api-audiences,
// etcd's --max-request-bytes and the kubelet's enableServer.
// With --idle the scheduler binds nothing, and with rejectPods the kubelet rejects its pod.
func (n *Node) serveAPI(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	refuse := func(code int, message string) {
		w.WriteHeader(code)
		fmt.Fprintf(w, `{"message":%q}`, message)
	}
	body, _ := io.ReadAll(r.Body)
	url, isDryRun := strings.TrimPrefix(r.URL.Path, "/right"), r.URL.Query().Has("dryRun")
	isAdmin, mode := strings.HasSuffix(r.Header.Get("Authorization"), adminToken), n.flag("kube-apiserver", "authorization-mode")
	maxRequest, _ := strconv.Atoi(n.flag("etcd", "max-request-bytes"))
	const node = `{"metadata":{"name":"cp-1"},"status":{"capacity":{"cpu":"2","memory":"4Gi"},"allocatable":{"cpu":"2","memory":"4Gi"},
		"conditions":[{"type":"Ready","status":"True"}]}}`
	switch resource := path.Base(url); {
	case strings.HasPrefix(url, "/wrong"):
		refuse(http.StatusInternalServerError, "wrong server")
	case mode == "RBAC" && !isAdmin && url == "/api/v1/nodes/cp-1":
		refuse(http.StatusForbidden, `nodes "cp-1" is forbidden`)
	case n.objects[r.URL.Path] != "":
		if r.Method == http.MethodPut {
			n.objects[r.URL.Path] = string(body)
		}
		fmt.Fprint(w, n.objects[r.URL.Path])
	case resource == "subjectaccessreviews":
		fmt.Fprintf(w, `{"status":{"allowed":%t}}`, mode == "AlwaysAllow")
	case resource == "tokenreviews":
		fmt.Fprintf(w, `{"status":{"authenticated":%t}}`, strings.Contains(string(body), podToken) && n.flag("kube-apiserver", "api-audiences") == "")
	case resource == "token" || resource == "selfsubjectreviews":
		fmt.Fprint(w, `{"status":{"token":"new","userInfo":{"username":"system:serviceaccount:default:default"}}}`)
	case resource == "log" && n.kubeletHas("enableServer: false"):
		refuse(http.StatusInternalServerError, "connection refused")
	case resource == "kube-system", resource == "ktriage-halt", resource == "ktriage":
		n.serveFile(w, r, resource, body)
	case resource == "namespaces" && r.URL.Query().Get("fieldSelector") == "metadata.name=kube-system":
		system, _ := os.ReadFile(filepath.Join(n.Root, "api/kube-system"))
		fmt.Fprintf(w, `{"kind":"NamespaceList","apiVersion":"v1","items":[%s]}`, system)
	case resource == "leases" && r.Method == http.MethodPost:
		n.serveFile(w, r, "ktriage", body)
	case strings.Contains(url, "/leases/"):
		fmt.Fprintf(w, `{"spec":{"holderIdentity":"%s_1","renewTime":%q}}`, n.leader, time.Now().Format(metav1.RFC3339Micro))
	case url == "/api/v1/nodes/cp-1":
		fmt.Fprint(w, node)
	case resource == "configz":
		fmt.Fprint(w, `{"kubeletconfig":{"maxPods":110,"topologyManagerPolicy":"none"}}`)
	case url == "/api/v1/nodes":
		fmt.Fprint(w, `{"items":[`+node+`]}`)
	case url == "/api/v1/pods":
		var web corev1.Pod
		json.Unmarshal([]byte(n.podJSON("web", "cp-1", n.kubeletHas("rejectPods"))), &web)
		if n.alterPod != nil {
			n.alterPod(&web)
		}
		json.NewEncoder(w).Encode(corev1.PodList{Items: []corev1.Pod{web}})
	case r.Method == http.MethodPost && isDryRun:
		w.Write(body)
	case r.Method == http.MethodPost && maxRequest > 0 && len(body) > maxRequest:
		refuse(http.StatusInternalServerError, "etcdserver: request is too large")
	case r.Method == http.MethodPost && n.alarm:
		refuse(http.StatusInternalServerError, "etcdserver: mvcc: database space exceeded")
	case r.Method == http.MethodPost:
		n.stored[url] = append(n.stored[url], body)
		w.Write(body)
	case r.Method == http.MethodDelete:
		delete(n.stored, path.Dir(url))
	case (resource == "pods" || resource == "replicasets") && n.stored["/apis/apps/v1/namespaces/default/deployments"] != nil:
		bound := "cp-1"
		if n.flag("kube-scheduler", "idle") != "" {
			bound = ""
		}
		fmt.Fprintf(w, `{"items":[%s]}`, n.podJSON("canary", bound, false))
	default:
		json.NewEncoder(w).Encode(map[string]any{"items": n.stored[url]})
	}
}

// serveFile keeps an object in the node's directory /api, where a test can put it or read it.
func (n *Node) serveFile(w http.ResponseWriter, r *http.Request, name string, body []byte) {
	if r.Method != http.MethodGet {
		n.Write("/api/"+name, string(body))
	}
	object, err := os.ReadFile(filepath.Join(n.Root, "api", name))
	if err != nil && name == "kube-system" { // every cluster has it
		object = []byte("{}")
	} else if err != nil {
		w.WriteHeader(http.StatusNotFound)
	}
	w.Write(object)
}

func (*Node) podJSON(name, node string, isRejected bool) string {
	status := `{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}`
	if isRejected {
		status = `{"phase":"Failed","reason":"NodeAffinity"}`
	}
	return fmt.Sprintf(`{"metadata":{"namespace":"shop","name":%q,"uid":"%[1]s-uid","ownerReferences":[{"kind":"ReplicaSet","controller":true}]},
		"spec":{"nodeName":%q,"schedulerName":"default-scheduler",
		"containers":[{"name":"app","resources":{"requests":{"cpu":"1500m","memory":"3Gi"}}}]},"status":%s}`, name, node, status)
}
