package edit

// Service is the kind of an edit of the kubelet's or the container runtime's systemd service: its unit file, drop-ins and
// environment files, and the runtime's own configuration. The edit's Name is the unit without its extension, such as
// "containerd".
const Service Kind = "service"

// Changes to a service, beside SetFlag and RemoveFlag. Each takes Name=Value, and an empty Value removes the setting.
// The node finds the file that has the setting.
const (
	SetDirective  Op = "set-directive"   // of the [Service] section, such as LimitNOFILE
	SetVariable   Op = "set-variable"    // an environment variable
	SetRuntimeKey Op = "set-runtime-key" // a dotted key of the runtime's TOML configuration
	SetNetworkKey Op = "set-network-key" // a path in the CNI configuration, such as plugins[0].type
)

// PutBack copies the file Name into the manifests directory, for a pod whose manifest is missing or cannot be parsed.
const PutBack Op = "put-back"

// SystemdCgroup is a key for [SetRuntimeKey] that stands for the option of containerd's default runtime, whatever the file's version.
const SystemdCgroup = "SystemdCgroup"
