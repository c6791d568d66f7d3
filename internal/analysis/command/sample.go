package command

import "strings"

// sampleWord is {sample RESOURCE COUNT [NAMESPACE]}: the first objects of a resource, as JSON. kubectl get cannot do
// that: it reads every page before it prints one, and a list of a million objects can end an API server.
const sampleWord = "sample"

func (r *renderer) sample(args []string) string {
	if len(args) < 2 {
		r.failed = true
		return ""
	}
	path, group, grouped := strings.Cut(args[0], ".")
	if len(args) > 2 {
		path = "namespaces/" + args[2] + "/" + path
	}
	path += "?limit=" + args[1]
	if !grouped {
		return "kubectl get --raw '/api/v1/" + path + "'"
	}
	return `kubectl get --raw "/apis/$(kubectl get --raw /apis/` + group + ` | jq -r .preferredVersion.groupVersion)/` + path + `"`
}
