package edit

// A Candidate is a difference of an API object that may be a mistake, or a deliberate change. A report offers its revert
// only if evidence ties it to a failure.
type Candidate struct {
	// Setting is the path of a field, or the name of a plugin or key in a file.
	Setting string
	// Summary names the difference in a few words.
	Summary string
	// IsUnrivaled is set if no other difference of the object is as likely to be the mistake.
	IsUnrivaled bool
	// Words identify it in an error: a message names it if it contains every word of one list.
	Words [][]string
}
