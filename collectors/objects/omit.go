package objects

import (
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"google.golang.org/protobuf/encoding/protowire"
)

// An omission lists the fields of a protobuf message that are not worth decoding, because Strip removes them.
type omission []omitted

// An omitted field is dropped whole, unless within names the parts of it to drop.
type omitted struct {
	field  protowire.Number
	within omission
}

// omissionOf returns what to drop of an object. The numbers are those in generated.proto of k8s.io/api.
func omissionOf(o Object) omission {
	const (
		metadata, spec, status              = 1, 2, 3
		managedFields, fieldsV1             = 17, 7
		annotations                         = 12
		images                              = 8
		containers, initContainers          = 2, 20
		command, args, env, lifecycle, from = 3, 4, 7, 12, 19
	)
	fieldSets := omitted{metadata, omission{{managedFields, omission{{field: fieldsV1}}}}}
	container := omission{{field: command}, {field: args}, {field: env}, {field: lifecycle}, {field: from}}
	withTemplateAt := func(field protowire.Number) omission {
		template := omission{{metadata, omission{{field: annotations}}}, {spec, omission{{containers, container}, {initContainers, container}}}}
		return omission{fieldSets, {spec, omission{{field, template}}}}
	}
	switch o.(type) {
	case *corev1.Node:
		return omission{{status, omission{{field: images}}}}
	case *corev1.Pod: // its labels decide what is kept of its containers
		return omission{fieldSets}
	case *appsv1.Deployment, *appsv1.ReplicaSet, *appsv1.StatefulSet:
		return withTemplateAt(3)
	case *appsv1.DaemonSet:
		return withTemplateAt(2)
	case *batchv1.Job:
		return withTemplateAt(6)
	}
	return nil
}

// appendRest appends a message without the omitted fields. What is malformed stays, for the decoder to report.
func (o omission) appendRest(out, message []byte) []byte {
	for len(message) > 0 && len(o) > 0 {
		field, wire, tagSize := protowire.ConsumeTag(message)
		if tagSize < 0 {
			break
		}
		valueSize := protowire.ConsumeFieldValue(field, wire, message[tagSize:])
		if valueSize < 0 {
			break
		}
		whole := message[:tagSize+valueSize]
		message = message[len(whole):]
		switch within, listed := o.find(field); {
		case !listed || wire != protowire.BytesType:
			out = append(out, whole...)
		case within != nil:
			value, _ := protowire.ConsumeBytes(whole[tagSize:])
			lengthAt, valueAt := len(out)+tagSize, len(out)+len(whole)-len(value)
			out = within.appendRest(append(out, whole[:len(whole)-len(value)]...), value)
			putPaddedVarint(out[lengthAt:valueAt], len(out)-valueAt)
		}
	}
	return append(out, message...)
}

func (o omission) find(field protowire.Number) (within omission, listed bool) {
	for _, f := range o {
		if f.field == field {
			return f.within, true
		}
	}
	return nil, false
}

// putPaddedVarint writes n in all of b, so that a length can shrink without moving what follows it.
func putPaddedVarint(b []byte, n int) {
	const more = 0x80
	for i := range b {
		b[i], n = byte(n)|more, n>>7
	}
	b[len(b)-1] &^= more
}
