// Package baseline names the places that the good value of a setting, a file or an object can come from.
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
