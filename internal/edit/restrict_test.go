package edit

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"
)

func TestTheRestrictedLevelHasAShortCommand(t *testing.T) {
	const context = "spec.jobTemplate.spec.template.spec.containers[name=mail].securityContext."
	all := []Change{
		{Op: Set, Name: context + "allowPrivilegeEscalation", Value: "false"},
		{Op: Set, Name: context + "capabilities.drop", Value: "[ALL]"},
		{Op: Set, Name: context + "runAsNonRoot", Value: "true"},
		{Op: Set, Name: context + "seccompProfile.type", Value: "RuntimeDefault"},
		{Op: Set, Name: context + "runAsUser", Value: "65532"},
	}
	for want, changes := range map[string][]Change{
		"--restrict mail --set " + context + "runAsUser=65532": all,
		"--set " + context + "allowPrivilegeEscalation=false":  all[:1],
	} {
		o := &Object{Resource: "cronjob", Name: "mail", Changes: changes}
		flags := o.Args()[3:]
		if got := strings.Join(flags, " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		fs := pflag.NewFlagSet("object", pflag.ContinueOnError)
		read := AddFlags(fs, "object")
		if err := fs.Parse(flags); err != nil {
			t.Fatal(err)
		}
		parsed, err := read([]string{"cronjob/mail"}, "")
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(changes, parsed.(*Object).Changes); diff != "" {
			t.Errorf("%s (-want +got):\n%s", want, diff)
		}
	}
}
