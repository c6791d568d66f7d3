package sample

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"
)

// A Ref names an object. A Secret's has no namespace.
type Ref struct {
	Namespace string `json:"namespace,omitempty"`
	Name      string `json:"name,omitempty"`
}

func (r Ref) String() string { return strings.TrimPrefix(r.Namespace+"/"+r.Name, "/") }

// Metadata is the part of ObjectMeta and ListMeta that is decoded.
type Metadata struct {
	Ref
	GenerateName      string
	Generation        int64
	CreationTimestamp time.Time
	Labels            struct {
		TemplateHash string `json:"pod-template-hash"`
	}
	OwnerReferences []struct {
		Kind, Name string
		Controller bool
	}
	ManagedFields []managedEntry

	ResourceVersion, Continue string
}

type managedEntry struct {
	Manager, Operation, Subresource, APIVersion string
	Time                                        time.Time
	FieldsV1                                    json.RawMessage
}

// A document is PartialObjectMetadata, a list of it, a Table or a Status.
type document struct {
	Kind, Message string
	Metadata      Metadata
	Items         []struct{ Metadata Metadata }
	Rows          []struct{ Cells []any }
}

func (d document) objects() ([]Metadata, error) {
	var out []Metadata
	switch d.Kind {
	case "PartialObjectMetadata":
		out = append(out, d.Metadata)
	case "PartialObjectMetadataList":
		for _, item := range d.Items {
			out = append(out, item.Metadata)
		}
	case "Table":
		for _, row := range d.Rows {
			if len(row.Cells) > 0 {
				out = append(out, Metadata{Ref: Ref{Name: fmt.Sprint(row.Cells[0])}})
			}
		}
	case "Status":
		return nil, errors.New(d.Message)
	default:
		return nil, fmt.Errorf("asked for metadata only, but got kind %q", d.Kind)
	}
	return out, nil
}

// ReadPage decodes a page of a list into its own metadata and that of its objects.
func ReadPage(r io.Reader) (list Metadata, objects []Metadata, err error) {
	var d document
	if err := json.NewDecoder(r).Decode(&d); err != nil {
		return list, nil, err
	}
	objects, err = d.objects()
	return d.Metadata, objects, err
}
