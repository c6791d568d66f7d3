package allowlist

import (
	"encoding/json"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Metadata filters the metadata of an object that was fetched by name, as JSON, and the data of an add-on's ConfigMap.
// It returns any other body unchanged.
func Metadata(body []byte) []byte {
	var object map[string]json.RawMessage
	var meta metav1.ObjectMeta
	if json.Unmarshal(body, &object) != nil || json.Unmarshal(object["metadata"], &meta) != nil {
		return body
	}
	for i := range meta.ManagedFields {
		meta.ManagedFields[i].FieldsV1 = nil // objects.Strip has not reduced it
	}
	// What has just been decoded can be encoded.
	object["metadata"], _ = json.Marshal(Apply(&meta))
	reduceAddon(meta, object)
	body, _ = json.Marshal(object)
	return body
}
