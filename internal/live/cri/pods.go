package cri

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/ktriage/ktriage/internal/parse/protomsg"
)

// A Sandbox is a pod that the kubelet runs. A changed manifest gets a new one.
type Sandbox struct {
	ID, Namespace, Name string
	UID                 string
	Static              bool // it comes from a manifest
	Recreated           bool // the pod had a sandbox before this one
	// Controlled and Daemon go by the labels that Kubernetes' own controllers give their pods.
	Controlled, Daemon bool
	Containers         []Container // newest first
}

// A Container is one run of a container.
type Container struct {
	ID, Name        string
	Running, Exited bool
}

// Pods returns the ready sandboxes, newest first.
func (c Conn) Pods(ctx context.Context) (pods []Sandbox, err error) {
	sandboxes, err := c.Call(ctx, "ListPodSandbox", nil)
	if err != nil {
		return nil, err
	}
	list, err := c.Call(ctx, "ListContainers", nil)
	containers := newestFirst(list, 7)
	for _, s := range newestFirst(sandboxes, 4) {
		if s.Number(3) != 0 {
			continue
		}
		pod := Sandbox{ID: string(s.One(1)), Name: string(s.One(2).One(1)), Namespace: string(s.One(2).One(3))}
		pod.UID, pod.Static = string(s.One(2).One(2)), s.Entry(6, "kubernetes.io/config.source") == "file"
		pod.Recreated = s.One(2).Number(4) > 0
		hasLabel := func(key string) bool { return s.Entry(5, key) != "" }
		pod.Controlled = slices.ContainsFunc([]string{"pod-template-hash", "controller-revision-hash", "job-name"}, hasLabel)
		pod.Daemon = hasLabel("pod-template-generation")
		for _, m := range containers {
			if string(m.One(2)) == pod.ID {
				pod.Containers = append(pod.Containers, Container{string(m.One(1)), string(m.One(3).One(1)), m.Number(6) == 1, m.Number(6) == 2})
			}
		}
		pods = append(pods, pod)
	}
	return pods, err
}

// SandboxIDs returns the IDs of all sandboxes, including those that are not ready.
func (c Conn) SandboxIDs(ctx context.Context) (ids []string, err error) {
	sandboxes, err := c.Call(ctx, "ListPodSandbox", nil)
	for _, s := range message(sandboxes).All(1) {
		ids = append(ids, string(s.One(1)))
	}
	return ids, err
}

// A Status has the details of a container.
type Status struct {
	Exit                 int
	Reason, Message, Log string
	Args                 []string // nil if the runtime does not tell; containerd and CRI-O do
}

// Status returns the details of a container.
func (c Conn) Status(ctx context.Context, id string) (Status, error) {
	b, err := c.Call(ctx, "ContainerStatus", request(id, 1)) // verbose
	var info struct {
		RuntimeSpec struct{ Process struct{ Args []string } }
	}
	_ = json.Unmarshal([]byte(message(b).Entry(2, "info")), &info) // its form is up to the runtime
	s := message(b).One(1)
	return Status{int(int32(s.Number(7))), string(s.One(10)), string(s.One(11)), string(s.One(15)), info.RuntimeSpec.Process.Args}, err
}

// Stop stops a container, and kills it after the seconds given.
func (c Conn) Stop(ctx context.Context, id string, seconds uint64) error {
	_, err := c.Call(ctx, "StopContainer", request(id, seconds))
	return err
}

// StopSandbox stops a pod's sandbox, and kills what still runs in it.
func (c Conn) StopSandbox(ctx context.Context, id string) error {
	_, err := c.Call(ctx, "StopPodSandbox", request(id, 0))
	return err
}

// Remove removes a container.
func (c Conn) Remove(ctx context.Context, id string) error {
	_, err := c.Call(ctx, "RemoveContainer", request(id, 0))
	return err
}

func request(id string, second uint64) []byte {
	b := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), id)
	if second == 0 {
		return b
	}
	return protowire.AppendVarint(protowire.AppendTag(b, 2, protowire.VarintType), second)
}

// A message is encoded protobuf. Its fields have the numbers of k8s.io/cri-api, runtime/v1/api.proto.
type message = protomsg.Message

// newestFirst returns the items of a list by the field that has their creation time.
func newestFirst(m message, created protowire.Number) []message {
	items := m.All(1)
	slices.SortFunc(items, func(a, b message) int { return cmp.Compare(b.Number(created), a.Number(created)) })
	return items
}
