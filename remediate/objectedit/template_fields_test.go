package objectedit

import (
	"strings"
	"testing"
)

func TestTheRevertOfATemplateNamesWhatElseItTakesBack(t *testing.T) {
	template := func(text string) document { return parse(t, "{spec: {template: {"+text+"}}}") }
	earlier := template("spec: {containers: [{name: dns, image: 'dns:1', args: [-conf]}]}")
	for present, want := range map[string]string{
		"spec: {containers: [{name: dns, image: 'dns:1', args: [-cnof]}]}":                                                                    "",
		"spec: {containers: [{name: dns, image: 'dns:1', args: [-conf], env: [{name: A, value: b}]}]}":                                        "",
		"spec: {containers: [{name: dns, image: 'dns:2', args: [-conf]}]}, metadata: {annotations: {kubectl.kubernetes.io/restartedAt: now}}": "",
		"spec: {containers: [{name: dns, image: 'dns:1', args: [-conf, -typo, -quiet]}]}":                                                     "2 changes",
		"spec: {containers: [{name: dns, image: 'dns:1', args: [-cnof]}], priorityClassName: high}":                                           "containers[name=dns].args and spec.template.spec.priorityClassName",
	} {
		if got := excessOfTemplate(template(present), earlier); (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", present, got, want)
		}
	}
}
