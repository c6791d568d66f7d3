package edit

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// nodeForm returns the form of a subcommand that works on a node, or nil.
func nodeForm(subcommand string) form {
	switch kind := Kind(subcommand); kind {
	case Manifest:
		return fileForm(kind, "kube-apiserver", SetFlag, RemoveFlag, RenameFlag, SetGate, RemoveGate, SetImage, SetLimit, RemoveLimit,
			Mount, MountWritable, PairVolumes, JoinFlags, Untab, RemoveCopy, DiscardRunning, UseData, Set, Remove, Append)
	case Kubeconfig:
		return fileForm(kind, "kubelet", SetServer, Set, Remove, Append)
	case KubeletConfig:
		return fileForm(kind, "", SetGate, RemoveGate, Set, Remove, Append)
	case ComponentConfig:
		return fileForm(kind, "kube-scheduler", Set, Remove, Append)
	case Service:
		return serviceForm
	case Credentials:
		return credentialsForm
	case RestartComponent:
		return restartForm
	case CNI:
		return cniForm
	case Unit:
		return fileForm(kind, "backup.service", LowerCPUWeight, LimitCPU, Pause, Stop)
	case KubeletCertificate:
		return kubeletRenewalForm
	case AdminCertificate:
		return adminRenewalForm
	case RestoreCommand:
		return restoreForm
	}
	return nil
}

// fileForm returns a form that needs one of its operations, if it has any. With an example of a name, it needs a name.
func fileForm(kind Kind, exampleName string, ops ...Op) form {
	return func(fs *pflag.FlagSet) Reader {
		changes := addChanges(fs, ops...)
		return func(args []string, _ string) (Action, error) {
			switch {
			case exampleName == "" && len(args) > 0:
				return nil, noArguments(args)
			case exampleName != "" && (len(args) != 1 || args[0] == ""):
				return nil, fmt.Errorf("expected one name, such as %s", exampleName)
			case len(ops) > 0 && len(*changes) == 0:
				return nil, fmt.Errorf("expected a change, such as --%s", ops[0])
			}
			return &File{Kind: kind, Name: strings.Join(args, ""), Changes: *changes}, nil
		}
	}
}

// Services are those that an edit of the kind [Service] can name.
var Services = []string{"kubelet", "containerd", "crio"}

func serviceForm(fs *pflag.FlagSet) Reader {
	read := fileForm(Service, Services[0], RemoveFlag, SetRuntimeKey)(fs)
	return func(args []string, namespace string) (Action, error) {
		if len(args) != 1 || !slices.Contains(Services, args[0]) {
			return nil, errors.New("expected kubelet, containerd or crio")
		}
		return read(args, namespace)
	}
}

func restartForm(fs *pflag.FlagSet) Reader {
	readName := fileForm(RestartComponent, "kube-apiserver")(fs)
	changes := addChanges(fs, Exited)
	return func(args []string, namespace string) (Action, error) {
		if len(*changes) > 0 {
			return EndBackOff(), noArguments(args)
		}
		return readName(args, namespace)
	}
}

func credentialsForm(fs *pflag.FlagSet) Reader {
	renews := fs.Bool(string(Renew), false, "renew the certificates, expired or not")
	return func(args []string, _ string) (Action, error) {
		if !*renews {
			return nil, fmt.Errorf("expected --%s", Renew)
		}
		return &File{Kind: Credentials, Changes: []Change{{Op: Renew}}}, noArguments(args)
	}
}

func cniForm(fs *pflag.FlagSet) Reader {
	changes := addChanges(fs, RemoveLeftover, ReleaseLeaked)
	return func(args []string, _ string) (Action, error) {
		if len(args) > 0 || len(*changes) != 1 {
			return nil, fmt.Errorf("expected either --%s FILE or --%s DIRECTORY", RemoveLeftover, ReleaseLeaked)
		}
		return &File{Kind: CNI, Changes: *changes}, nil
	}
}

func kubeletRenewalForm(fs *pflag.FlagSet) Reader {
	r := new(KubeletRenewal)
	fs.BoolVar(&r.OnlyRequests, "request", false, "be the far end of --ssh, and print the node's certificate request")
	changes := addChanges(fs, InstallCertificate)
	hide(fs, "request", string(InstallCertificate))
	return func(args []string, _ string) (Action, error) {
		if len(*changes) > 0 {
			return &File{Kind: Credentials, Changes: *changes}, noArguments(args)
		}
		return r, noArguments(args)
	}
}

func adminRenewalForm(fs *pflag.FlagSet) Reader {
	r := new(AdminRenewal)
	fs.BytesBase64Var(&r.ToSign, "sign", nil, "be the far end of --ssh, and print this certificate's successor")
	hide(fs, "sign")
	return func(args []string, _ string) (Action, error) { return r, noArguments(args) }
}

func restoreForm(fs *pflag.FlagSet) Reader {
	r := new(SnapshotRestore)
	fs.BoolVar(&r.DiscardsWrites, "discard-local-writes", false, "restore although the member has writes that the snapshot lacks")
	fs.BoolVar(&r.DiscardsDamaged, DiscardDamagedFlag[2:], false, "give up a damaged database, but stop if the member has intact data that is newer")
	fs.BoolVar(&r.SkipsIdentity, "skip-identity-check", false, "accept a snapshot that is not shown to belong to this cluster")
	return func(args []string, _ string) (Action, error) {
		if len(args) != 1 {
			return nil, fmt.Errorf("expected one snapshot file, got %d arguments", len(args))
		}
		r.Snapshot = args[0]
		return r, nil
	}
}

// SentEditFlag carries a revert to the far end of --ssh, where the source of the good values may be unknown.
const SentEditFlag = "ssh-edit"

func revertForm(fs *pflag.FlagSet) Reader {
	sent := fs.String(SentEditFlag, "", "the `edit` that the near end of --ssh has chosen, as JSON")
	hide(fs, SentEditFlag)
	return func(args []string, _ string) (Action, error) {
		switch {
		case *sent != "":
			return decodeSentEdit(*sent)
		case len(args) > 1 || slices.Contains(args, ""):
			return nil, errors.New("expected at most one ID")
		}
		return &TakeBack{ID: strings.Join(args, "")}, nil
	}
}

func decodeSentEdit(sent string) (*File, error) {
	file := new(File)
	decoder := json.NewDecoder(strings.NewReader(sent))
	decoder.DisallowUnknownFields() // a newer near end must not have a part of its edit ignored
	if err := decoder.Decode(file); err != nil || file.Revert == nil {
		return nil, fmt.Errorf("--%s is not an edit that this version of ktriage can make", SentEditFlag)
	}
	return file, nil
}
