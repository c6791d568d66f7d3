package edit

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
	}
	return action
}
