package condition

import "time"

// A Change is a setting that differs from a value that is known to be good.
// Copies of a finding share their Change, so it is replaced and never modified.
type Change struct {
	// Setting names it in a few words, as "--client-ca-file" or "ClusterRole system:coredns".
	Setting string `json:"setting"`
	// Object is the API object that has it, as "Deployment kube-system/coredns". It is empty for a setting on a node.
	Object string `json:"object,omitempty"`
	// File is the file on a node that has it, or the key of a ConfigMap.
	File string `json:"file,omitempty"`
	// Old is the good value and New the present one, both redacted. An empty value is not set, or unknown.
	Old string `json:"old,omitempty"`
	New string `json:"new,omitempty"`
	// Source says where the good value comes from: other nodes, kubeadm, upstream or the last healthy run.
	Source string `json:"source,omitempty"`
	// At is when it, or the file or object that holds it, was last changed. It is zero if that is unknown, as for a deletion.
	At time.Time `json:"at,omitzero"`
	// Writer is the field manager that made the change.
	Writer string `json:"writer,omitempty"`
	Edit   Edit   `json:"edit,omitempty"`
	// Healthy is the time of the last healthy run, if that had another value.
	Healthy time.Time `json:"healthyAt,omitzero"`

	// Serves lists the failures of the functions that are known to depend on it. Any setting of a program can also stop that
	// program, which is the Entity of the finding's observation.
	Serves []Kind `json:"-"`
	// Needed is set if those functions cannot work without the good value, so that nobody removes or changes it on purpose.
	Needed bool `json:"-"`
	// Original is set if it has not changed since the cluster or the node was set up.
	Original bool `json:"-"`
	// Recalled is set if only the last healthy run speaks against it. No default gives a repair then.
	Recalled bool `json:"-"`
	// Limit is the capacity that it bounds, if any. Raised is set if the change allows no less than before.
	Limit  Limit `json:"-"`
	Raised bool  `json:"-"`
	// Conflicts is set if its program rejects the value beside that of another setting.
	Conflicts bool `json:"-"`
	// Peripheral is set if its functions depend on it only for requests that their checks do not make.
	Peripheral bool `json:"-"`
	// Content is how an object differs from its default in this setting. The record of a healthy run keeps it.
	Content string `json:"-"`
	// Words identify it in an error message: a message mentions it if it contains every word of one list.
	Words [][]string `json:"-"`
}

// An Edit says how a setting differs.
type Edit string

// The edits.
const (
	EditAltered Edit = "" // in any way that the others do not describe
	EditRemoved Edit = "removed"
	EditAdded   Edit = "added"
	EditTouched Edit = "touched" // only the time of the change is known
	EditCustom  Edit = "custom"  // it is probably older than its file's last change: one of many additions, or a healthy run had it
)

// A Limit is a capacity that settings bound. Such a setting holds no work up until the capacity is used.
type Limit string
