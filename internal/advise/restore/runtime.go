package restore

// A Runtime says how a node runs a program of the etcd image. kubeadm installs none on the host.
type Runtime int

// The runtimes.
const (
	HostBinary Runtime = iota // no runtime was found: etcdutl must be installed
	Containerd
	CRIO
	Docker
)

// DetectRuntime finds the runtime by the path of its socket. Docker brings a containerd too, so that comes last.
func DetectRuntime(exists func(path string) bool) Runtime {
	switch {
	case exists("/run/crio/crio.sock"):
		return CRIO
	case exists("/run/cri-dockerd.sock"):
		return Docker
	case exists("/run/containerd/containerd.sock"):
		return Containerd
	}
	return HostBinary
}

// demandToolScript is for CRI-O, which has no command that runs an image and is often installed without podman.
const demandToolScript = `command -v podman >/dev/null || command -v etcdutl >/dev/null ||
  fail "this node has neither podman nor etcdutl
hint: install podman, or etcdutl in the version of "@IMAGE@", and paste the block again"
`

// runFunction defines the shell function run, which sees the directory $work at the same path.
// It names the image by ID, because ctr does not resolve references as the kubelet does.
func (r Runtime) runFunction() string {
	const image = "image=$(crictl inspecti -o go-template --template '{{.status.id}}' @IMAGE@)\n"
	const dockerFlags = ` run --rm --network none --security-opt label=disable -v "$work:$work" "$image" "$@"; }`
	switch r {
	case Containerd:
		return image + `run() {
  ctr -n k8s.io run --rm --net-host --mount "type=bind,src=$work,dst=$work,options=rbind:rw" \
    "$image" "ktriage-restore-$RANDOM" "$@" </dev/null
}`
	case CRIO:
		return "if command -v podman >/dev/null; then\n  " + image + "  run() { podman" + dockerFlags + `
else
  run() { "$@"; }
fi`
	case Docker:
		return image + "run() { docker" + dockerFlags
	}
	return `run() { "$@"; } # install etcdutl in the version of @IMAGE@ first`
}
