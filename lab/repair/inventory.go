package repair

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/ktriage/ktriage/lab/cluster"
)

// witness is a ConfigMap that gets a new value before each fault, so that a restore of older data shows.
const witness = "ConfigMap/default/witness"

var errLost = errors.New("lost")

// An Inventory has the objects of a cluster, by kind, namespace and name.
type Inventory map[string]object

type object struct {
	Kind     string
	Metadata struct{ Namespace, Name, DeletionTimestamp string }
	Data     struct{ Witness string }
	Spec     struct{ Replicas int }
	Status   struct{ AvailableReplicas int }
}

// TakeInventory gives the witness a new value, and lists the objects.
func TakeInventory(ctx context.Context, lab Shell) (Inventory, error) {
	write := "kubectl -n default create configmap witness --from-literal=witness=$0 --dry-run=client -o json | kubectl apply -f -"
	if out, err := lab.Command(ctx, "", "bash", "-c", write, rand.Text()).CombinedOutput(); err != nil {
		return nil, fmt.Errorf("write the witness: %w: %s", err, out)
	}
	return listObjects(ctx, lab)
}

func listObjects(ctx context.Context, lab Shell) (Inventory, error) {
	var stderr strings.Builder
	cmd := lab.Command(ctx, "", "timeout", "20", "kubectl", "get", "--all-namespaces", "--output=json",
		"namespaces,nodes,deployments,daemonsets,services,configmaps,secrets")
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("list objects: %w: %.200s", err, &stderr)
	}
	var list struct{ Items []object }
	if err := json.Unmarshal(out, &list); err != nil {
		return nil, fmt.Errorf("list objects: %w", err)
	}
	all := Inventory{}
	for _, o := range list.Items {
		if o.Metadata.DeletionTimestamp == "" {
			all[path.Join(o.Kind, o.Metadata.Namespace, o.Metadata.Name)] = o
		}
	}
	return all, nil
}

// Lost lists the objects that are gone, and the witness if it has another value.
func (want Inventory) Lost(ctx context.Context, lab Shell) ([]string, error) {
	got, err := listObjects(ctx, lab)
	if err != nil {
		return nil, err
	}
	var lost []string
	for name := range want {
		if want.lostIn(got, name) {
			lost = append(lost, name)
		}
	}
	slices.Sort(lost)
	return lost, nil
}

func (want Inventory) lostIn(got Inventory, name string) bool {
	now, exists := got[name]
	return !exists || name == witness && now.Data != want[name].Data
}

// check adds a probe for each object to those of the lab.
func (want Inventory) check(ctx context.Context, lab Cluster) cluster.Probes {
	probes := lab.Health(ctx)
	got, err := listObjects(ctx, lab)
	for name, was := range want {
		switch now := got[name]; {
		case err != nil:
			probes[name] = err
		case want.lostIn(got, name):
			probes[name] = errLost
		case now.Status.AvailableReplicas < was.Spec.Replicas:
			probes[name] = fmt.Errorf("%d of %d replicas are available", now.Status.AvailableReplicas, was.Spec.Replicas)
		default:
			probes[name] = nil
		}
	}
	return probes
}
