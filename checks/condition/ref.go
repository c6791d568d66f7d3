package condition

// A Ref names what a finding is about. An empty field is unknown, or stands for all.
type Ref struct {
	Kind      RefKind `json:"kind,omitempty"`
	Program   Program `json:"program,omitempty"` // that it is, or belongs to
	Node      string  `json:"node,omitempty"`
	Namespace string  `json:"namespace,omitempty"`
	Name      string  `json:"name,omitempty"`
}

// A RefKind is the kind of an API object, such as "Deployment", or one of the constants.
type RefKind string

// The kinds of things that are not API objects.
const (
	RefCluster     RefKind = "cluster"
	RefProcess     RefKind = "process" // one instance of a program, or all of them
	RefHost        RefKind = "host"    // a node's operating system and hardware
	RefUnit        RefKind = "unit"    // of systemd
	RefFile        RefKind = "file"    // or a directory
	RefDevice      RefKind = "device"  // a disk or a network interface
	RefCertificate RefKind = "certificate"
	RefWebhook     RefKind = "webhook"  // one entry of a webhook configuration
	RefResource    RefKind = "resource" // all objects of an API resource
	RefClient      RefKind = "client"   // of the API server
	RefAddress     RefKind = "address"
)
