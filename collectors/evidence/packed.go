package evidence

import (
	"context"
	"iter"
	"strings"

	"github.com/klauspost/compress/s2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/ktriage/ktriage/collectors/objects"
)

// packs holds the objects that a large cluster has most of, and that no other view adds to: Events and
// the workload pods that have started. They are protobuf, compressed in blocks so that replicas share
// what they have in common. That takes about a tenth of the memory of the Go values.
type packs struct {
	blocks [][]byte
	open   []byte // the block after those, not yet compressed
}

// blockSize is room for a few dozen pods.
const blockSize = 32 << 10

// A slot is the range of a block that holds one object.
type slot struct {
	node              string // of a pod
	block, start, end int32
	event, undated    bool
}

// A protobuf message is a type of k8s.io/api.
type protobuf interface {
	objects.Object
	Marshal() ([]byte, error)
	Unmarshal([]byte) error
}

// pack replaces an object by its name, if it is one to pack, and returns about how much memory it still takes.
func (s *packs) pack(o *object) (size int, ok bool) {
	const overhead = 500 // of the object, its name and its entries in maps
	var at slot
	switch x := o.Object.(type) {
	case *corev1.Event:
		at.event, ok = true, true
	case *corev1.Pod:
		role, _ := roleOf(x)
		at.node, ok = x.Spec.NodeName, role == "" && (x.Status.Phase == corev1.PodRunning || x.Status.Phase == corev1.PodSucceeded)
	}
	if !ok || o.bare {
		return 0, false
	}
	b, err := o.Object.(protobuf).Marshal()
	if err != nil {
		return 0, false
	}
	at.block, at.start, at.end = int32(len(s.blocks)), int32(len(s.open)), int32(len(s.open)+len(b))
	if s.open = append(s.open, b...); len(s.open) >= blockSize {
		//lint:ignore SA1019 its successor would be a further module, for data that only this process reads
		block := append([]byte(nil), s2.Encode(nil, s.open)...) // without the spare capacity
		s.blocks, s.open, size = append(s.blocks, block), s.open[:0], len(block)
	}
	o.Object, o.packed = &metav1.ObjectMeta{Name: o.GetName(), Namespace: o.GetNamespace(), CreationTimestamp: o.GetCreationTimestamp()}, &at
	return size + overhead, true
}

// unpack undoes pack.
func (s *packs) unpack(o *object) error {
	if o.packed == nil {
		return nil
	}
	whole, err := (&unpacker{packs: s}).read(o)
	if err == nil {
		o.Object, o.packed = whole, nil
	}
	return err
}

// An unpacker keeps the block that it read last, as neighbours are read together.
type unpacker struct {
	*packs
	number int32
	block  []byte
}

func (u *unpacker) read(o *object) (_ objects.Object, err error) {
	at, block := o.packed, u.open
	if int(at.block) < len(u.blocks) {
		if u.block == nil || u.number != at.block {
			if u.block, err = s2.Decode(u.block[:cap(u.block)], u.blocks[at.block]); err != nil {
				return nil, err
			}
		}
		u.number, block = at.block, u.block
	}
	var out protobuf
	if at.event {
		out = &corev1.Event{}
	} else {
		out = &corev1.Pod{}
	}
	if err := out.Unmarshal(block[at.start:at.end]); err != nil {
		return nil, err
	}
	out.SetNamespace(o.GetNamespace())
	out.SetCreationTimestamp(o.GetCreationTimestamp())
	if at.undated {
		objects.SetUndated(out)
	}
	return out, nil
}

// excludedBy reports whether a field selector excludes the object, as far as that shows without unpacking it.
func (at *slot) excludedBy(fields string) bool {
	for term := range strings.SplitSeq(fields, ",") {
		if node, ok := strings.CutPrefix(term, "spec.nodeName="); ok && node != at.node || term == "status.phase=Pending" {
			return true
		}
	}
	return false
}

// copies yields a copy of each object that the label selector matches. Facts apply their field selectors again.
func (e *Evidence) copies(ctx context.Context, k objects.Kind, all []*object, selector labels.Selector, fields string) iter.Seq2[objects.Object, error] {
	return func(yield func(objects.Object, error) bool) {
		u := unpacker{packs: &e.packs}
		for _, o := range all {
			var out objects.Object
			err := ctx.Err()
			switch {
			case err != nil:
			case o.packed == nil:
				out, err = k.Copy(o.Object)
			case o.packed.excludedBy(fields):
				continue
			default:
				out, err = u.read(o)
			}
			if (err != nil || selector.Matches(labels.Set(out.GetLabels()))) && !yield(out, err) {
				return
			}
		}
	}
}
