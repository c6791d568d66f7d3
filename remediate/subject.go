package remediate

import "fmt"

// Subject says what an action changes. It stays the same if the plan is made again, although a revision or a file's name may differ.
func (a Action) Subject() string {
	subject := fmt.Sprint(a.Kind, " ", a.Target)
	for _, name := range []string{ArgHook, ArgNamespace, ArgHolder, ArgMemberID, ArgTo} {
		if value := a.Args[name]; value != "" {
			subject += " " + name + "=" + value
		}
	}
	return subject
}
