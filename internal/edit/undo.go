package edit

// An Undo takes an edit back, or ends an unfinished one.
type Undo struct {
	// ID is empty for the newest unfinished edit, or else the newest edit.
	ID   string
	Keep bool // leave the target as it is
	List bool // only list the edits
	// Scope is set by a plan.
	Scope Scope
	// SingleMember is as for a [File].
	SingleMember bool
}

// A Scope selects the edits on which a plan's [Undo] acts.
type Scope string

// The scopes. With InEffect, an edit that is already undone counts as a success.
const (
	Unfinished Scope = "unfinished"
	InEffect   Scope = "in-effect"
)

const scopeFlag = "plan-scope"

// Args returns the arguments of the command.
func (u *Undo) Args() []string {
	args := []string{"fix", "undo"}
	if u.ID != "" {
		args = append(args, u.ID)
	}
	if u.Scope != "" {
		args = append(args, "--"+scopeFlag+"="+string(u.Scope))
	}
	if u.Keep {
		args = append(args, "--keep")
	}
	if u.List {
		args = append(args, "--list")
	}
	if u.SingleMember {
		args = append(args, "--"+SingleMemberFlag)
	}
	return args
}
