package edit

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

func readObjectName(args []string) (resource, name string, _ error) {
	resource, name, _ = strings.Cut(strings.Join(args, ""), "/")
	if len(args) != 1 || resource == "" || name == "" {
		return "", "", errors.New("expected one RESOURCE/NAME, such as deployment/web")
	}
	return resource, name, nil
}

func objectForm(fs *pflag.FlagSet) Reader {
	given := addChanges(fs, Set, Remove, Append, Delete, RollBack, CopyFrom, ExemptControlPlane, restrictContainer)
	return func(args []string, namespace string) (Action, error) {
		changes := *given
		resource, name, err := readObjectName(args)
		switch {
		case err != nil:
			return nil, err
		case len(changes) == 0:
			return nil, errors.New("expected --set, --remove, --append or --delete")
		case len(changes) > 1 && slices.Contains(changes, Change{Op: Delete}):
			return nil, errors.New("--delete cannot be combined with another change")
		case len(changes) > 1 && slices.ContainsFunc(changes, func(c Change) bool { return c.Op == CopyFrom }):
			return nil, errors.New("--copy-from cannot be combined with another change")
		}
		return &Object{Resource: resource, Namespace: namespace, Name: name, Changes: expandRestrictions(resource, changes)}, nil
	}
}

func nodesForm(fs *pflag.FlagSet) Reader {
	changes := addChanges(fs, Set, Remove, Append)
	return func(args []string, _ string) (Action, error) {
		switch {
		case len(args) == 0:
			return nil, errors.New("expected the NAME of at least one node")
		case len(*changes) == 0:
			return nil, errors.New("expected --set, --remove or --append")
		}
		return &Nodes{Names: args, Changes: *changes}, nil
	}
}

func rolloutForm(*pflag.FlagSet) Reader {
	return func(args []string, namespace string) (Action, error) {
		resource, name, err := readObjectName(args)
		return &Rollout{Resource: resource, Namespace: namespace, Name: name}, err
	}
}

func evictionForm(fs *pflag.FlagSet) Reader {
	isOfUnscheduled := fs.Bool("unscheduled", false, "evict only the pods that have no node")
	return func(args []string, namespace string) (Action, error) {
		if len(args) == 0 {
			return nil, errors.New("expected the name of at least one POD")
		}
		return &Eviction{Namespace: namespace, Pods: args, IsOfUnscheduled: *isOfUnscheduled}, nil
	}
}

func retryForm(*pflag.FlagSet) Reader {
	return func(args []string, _ string) (Action, error) { return &Retry{}, noArguments(args) }
}

// addAllNamespaces returns a function that combines --all-namespaces with the value of --namespace.
func addAllNamespaces(fs *pflag.FlagSet, usage string) func(string) (string, error) {
	isEverywhere := fs.BoolP("all-namespaces", "A", false, usage)
	return func(namespace string) (string, error) {
		switch {
		case !*isEverywhere:
			return cmp.Or(namespace, CurrentNamespace), nil
		case namespace != "":
			return "", errors.New("--namespace and --all-namespaces cannot be used together")
		}
		return "", nil
	}
}

func helmHistoryForm(fs *pflag.FlagSet) Reader {
	h := new(HelmHistory)
	selected := addAllNamespaces(fs, "include the releases of all namespaces")
	fs.BoolVar(&h.InConfigMaps, "configmaps", false, "the releases are stored in ConfigMaps, not in Secrets")
	kept := fs.Int("history-max", KeptRevisions, "keep this many of the newest revisions of each release")
	return func(args []string, namespace string) (_ Action, err error) {
		switch {
		case len(args) > 1 || slices.Contains(args, ""):
			return nil, errors.New("expected the name of one RELEASE, or no argument")
		case *kept < 1:
			return nil, errors.New("--history-max must be at least 1")
		case *kept != KeptRevisions:
			h.Kept = *kept
		}
		h.Release = cmp.Or(args...)
		h.Namespace, err = selected(namespace)
		return h, err
	}
}

func pruningForm(fs *pflag.FlagSet) Reader {
	p := new(Pruning)
	selected := addAllNamespaces(fs, "include the objects of all namespaces")
	fs.StringVar(&p.Prefix, "prefix", "", "only the objects whose names begin with this `text`")
	fs.StringVar(&p.CronJob, "cronjob", "", "only the Jobs of the CronJob with this `name`")
	fs.BoolVar(&p.WaitOnly, "wait-only", false, "delete nothing, and only wait for the controllers")
	return func(args []string, namespace string) (_ Action, err error) {
		if len(args) != 1 || args[0] == "" {
			return nil, errors.New("expected one RESOURCE, such as jobs or policyreports")
		}
		p.Resource = args[0]
		p.Namespace, err = selected(namespace)
		return p, err
	}
}

func rbacDefaultsForm(fs *pflag.FlagSet) Reader {
	except := fs.StringSlice("except", nil, "leave the roles and bindings with these `names` alone")
	return func(args []string, _ string) (Action, error) { return &RBACDefaults{Names: args, Except: *except}, nil }
}

func throttleForm(fs *pflag.FlagSet) Reader {
	t := new(Throttle)
	fs.StringSliceVar(&t.Verbs, "verbs", nil, "the `verbs` to limit, such as list or update")
	fs.StringVar(&t.Resource, "resource", "", "the `resource` of the requests")
	return func(args []string, _ string) (Action, error) {
		if len(args) != 1 || args[0] == "" || args[0] == "*" || len(t.Verbs) == 0 || t.Resource == "" {
			return nil, errors.New("expected one USER, with --verbs and --resource")
		}
		t.User = args[0]
		return t, nil
	}
}

func caBundleForm(fs *pflag.FlagSet) Reader {
	renews := fs.Bool(string(Renew), false, "also replace the certificate, if it has expired")
	return func(args []string, namespace string) (Action, error) {
		if len(args) != 1 {
			return nil, errors.New("expected one SERVICE")
		}
		return &CABundle{Namespace: namespace, Service: args[0], Renew: *renews}, nil
	}
}

func finalizersForm(*pflag.FlagSet) Reader {
	return func(args []string, namespace string) (Action, error) {
		if len(args) == 0 {
			return nil, errors.New("expected the NAME of a finalizer")
		}
		return &Finalizers{Namespace: namespace, Names: args}, nil
	}
}
