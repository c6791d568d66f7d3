package edit

// Changes to an API object that only ktriage fix revert makes.
const (
	// Create creates the object. Name is its manifest, as JSON.
	Create Op = "create"
	// RestoreTemplate takes a value from the ReplicaSets or ControllerRevisions of a Deployment or DaemonSet. If Name is
	// [PodTemplate], that is the template of the previous revision. If Name is the path of a field in the template, it is
	// the last other value that the field had.
	RestoreTemplate Op = "restore-template"
	// Restart also restarts a workload in the object's namespace, so that its pods read the change. Name is such as
	// deployment/coredns. It must be the last change.
	Restart Op = "restart"
)

// PodTemplate is the path of a workload's pod template.
const PodTemplate = "spec.template"

// Changes to a file in a ConfigMap. They keep the rest of the file, which a diagnosis may have seen only in part.
// The plugins are those in the Corefile's server block for the root zone.
const (
	AddPlugin    Op = "add-plugin"     // Name, the plugin's lines
	RemovePlugin Op = "remove-plugin"  // Name
	RenamePlugin Op = "rename-plugin"  // Name=Value, the new name; the plugin keeps its arguments and options
	SetPlugin    Op = "set-plugin"     // Name=Value, the arguments; the plugin keeps its options
	SetRootZone  Op = "set-root-zone"  // Name, such as .:53
	SetInFile    Op = "set-in-file"    // Name=Value, as for Set; Name is KEY:PATH, such as config.conf:clusterCIDR
	RemoveInFile Op = "remove-in-file" // Name, as for SetInFile
)

var objectOps = []Op{Create, RestoreTemplate, Restart, AddPlugin, RemovePlugin, RenamePlugin, SetPlugin, SetRootZone, SetInFile, RemoveInFile}
