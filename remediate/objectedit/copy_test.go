package objectedit

import (
	"reflect"
	"testing"
)

func TestACopyOfTheDefaultClassIsNoDefault(t *testing.T) {
	class := func(metadata document) document {
		return document{
			"kind": "StorageClass", "metadata": metadata, "provisioner": "example.com/disk", "reclaimPolicy": "Retain",
			"parameters": document{"encrypted": "true"},
		}
	}
	original := class(document{"name": "disk", "uid": "1", "annotations": document{
		"storageclass.kubernetes.io/is-default-class": "true", "example.com/path": "/mnt/disk",
	}})
	want := class(document{"name": "standard", "annotations": document{"example.com/path": "/mnt/disk"}})
	if got := renamed(original, "standard"); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
