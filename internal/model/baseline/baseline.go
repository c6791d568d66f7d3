// Package baseline names the places that the good value of a setting, a file or an object can come from.
//
// # Backups
//
// ktriage looks on the node for the previous version of each static pod manifest and of the kubelet's configuration. It
// prefers a backup's value to kubeadm's, and to that of a healthy run from before the backup. It prefers the replicas'
// value to a backup's. A setting that has the same value in the backup is older than the last edit.
//
//   - Your copies, such as etcd.yaml.bak, .orig, .old, ~ or a date: beside the file, in /etc/kubernetes or /root, and in
//     their subdirectories with names like backup.
//   - Those of kubeadm upgrade: /etc/kubernetes/tmp.
//   - The content before ktriage fix, unless that edit was a repair: /var/lib/ktriage/edits.
//
// ktriage uses the newest backup that is older than the last edit. A manifest must have the same pod name and image, and
// a kubelet configuration must be from after the last upgrade. A capture has the settings of up to four backups of a
// file, redacted like those of the file.
package baseline

// A Source is the kind of place that a good value comes from.
type Source int

// The sources.
const (
	None            Source = iota // only the time of the edit is known
	Replica                       // the other instances of the program
	Kubeadm                       // what kubeadm would write
	Record                        // the record of the last healthy run
	Backup                        // an earlier copy of the file on the same node
	Correction                    // the file itself, with its syntax error corrected
	UnitDefault                   // the unit file, without the drop-in or environment file that overrides it
	UpstreamDefault               // the default of the program or of Kubernetes
	NodeSetup                     // what the node was set up with, according to another of its programs
)

var names = map[Source]string{
	Replica:         "the other nodes",
	Kubeadm:         "kubeadm",
	Record:          "the last healthy run",
	Backup:          "a backup",
	Correction:      "the file with its syntax corrected",
	UnitDefault:     "the unit file",
	UpstreamDefault: "the defaults",
	NodeSetup:       "the node's setup",
}

// String names the source in a sentence. It returns "" for None.
func (s Source) String() string { return names[s] }
