package edit

import "github.com/ktriage/ktriage/internal/model/ownership"

// An Action is what one subcommand of ktriage fix does.
type Action interface {
	// Args returns the arguments of ktriage, unquoted.
	Args() []string
}

// AsCommanded returns the part of a remedy's action that its command says. A plan applies that part, so it does the same
// as the printed command. For example, a revert whose command has only an ID becomes a [TakeBack].
func AsCommanded(action Action) Action {
	if RevertOf(action) != nil {
		if args := action.Args(); IsRevertCommand(args) {
			return &TakeBack{ID: args[2]}
		}
	}
	switch a := action.(type) {
	case *File:
		if a.Kind == MemberReplacement {
			return NewRecipe(ReplaceMember)
		}
		return &File{Kind: a.Kind, Name: a.Name, Changes: a.Changes, SingleMember: a.SingleMember}
	case *Object:
		return &Object{Resource: a.Resource, Namespace: a.Namespace, Name: a.Name, Changes: a.Changes}
	case *CABundle:
		return &CABundle{Namespace: a.Namespace, Service: a.Service, Renew: a.Renew}
	case *RBACDefaults:
		return &RBACDefaults{Names: a.Names, Except: a.Except}
	}
	return action
}

// NewSample returns the change of one field, in one of the objects that an edit changes. The value is only described.
func NewSample(resource, namespace, name string, owner ownership.Owner, path, value string) *Object {
	changes := []Change{{Op: Set, Name: path, Value: value}}
	return &Object{Resource: resource, Namespace: namespace, Name: name, Owner: owner, Changes: changes, StandsForMore: true}
}
