package effect

// A Place is where a remedy's command runs. The zero value is where ktriage ran, unless a word of the command needs
// a node on the cluster's distribution: then it is Node.
type Place string

// The places. All are machines on which the command runs as root.
const (
	Node                 Place = "node"                    // of the finding, or those that the remedy names
	OtherNode            Place = "other-node"              // one that the operator chooses
	ControlPlaneNode     Place = "control-plane-node"      // any one
	EachControlPlaneNode Place = "each-control-plane-node" // one at a time
	EachEtcdNode         Place = "each-etcd-node"          // one at a time
	Described            Place = "described"               // machines that the run cannot name, and the title describes
)

// Places lists the places.
func Places() []Place {
	return []Place{Node, OtherNode, ControlPlaneNode, EachControlPlaneNode, EachEtcdNode, Described}
}
