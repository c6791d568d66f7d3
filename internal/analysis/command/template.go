package command

import (
	"reflect"
	"strings"

	"github.com/ktriage/ktriage/internal/edit"
)

// A Template is the action of a remedy that is written before its finding is known.
// The strings of its Action and its Route may contain values, such as {node}.
type Template struct {
	Action edit.Action
	Route  Route
	// Word, if set, is the word that it stands for. It applies only where the distribution has that word.
	Word string
	// Flags are further shell words, and Then is a shell command that runs after it has succeeded.
	// With either, it is no step of a plan.
	Flags []string
	Then  string
}

// Args returns the arguments of ktriage, with the values not filled in.
func (t *Template) Args() []string {
	return Fix{Action: t.Action, Route: t.Route}.Args().With(t.Flags...)
}

// Recipe returns the run of a recipe with its default options.
func Recipe(id edit.RecipeID) *Template { return &Template{Action: edit.NewRecipe(id)} }

// RecipeWith returns the run of a recipe with some options. The pauses between its steps keep their defaults.
func RecipeWith(id edit.RecipeID, options edit.RecipeOptions) *Template {
	recipe := edit.NewRecipe(id)
	options.Settle = recipe.Options.Settle
	options.SettleLimit = recipe.Options.SettleLimit
	recipe.Options = options
	return &Template{Action: recipe}
}

// RecipeOf returns the recipe that an action runs, or "".
func RecipeOf(action edit.Action) edit.RecipeID {
	switch a := action.(type) {
	case *Template:
		return RecipeOf(a.Action)
	case *edit.Recipe:
		return a.ID
	}
	return ""
}

const replaceMember = "replace-member"

// ReplaceMember returns the rebuild of a node's etcd member, which applies only to kubeadm's etcd.
func ReplaceMember() *Template {
	return &Template{Action: edit.NewRecipe(edit.ReplaceMember), Word: replaceMember}
}

// DryRun returns a copy that only shows its plan.
func (t Template) DryRun() *Template {
	t.Flags = Args(t.Flags).With("--dry-run")
	return &t
}

// ActionOf decodes the command of a remedy that comes from data: a user's rule, or the catalogue of error messages.
// It returns nil unless the command is one run of ktriage fix that a plan can apply.
func ActionOf(text string) edit.Action {
	t := new(Template)
	if rest, found := strings.CutPrefix(text, "{"+replaceMember+"}"); found {
		t = ReplaceMember()
		text = Args(t.Args()).String() + rest
	} else if placeholder().FindString(text) == text {
		text = strings.TrimSuffix(strings.TrimPrefix(text, "{"), "}")
	}
	if placeholder().MatchString(withoutValues(text)) { // a word, whose meaning depends on the cluster
		return nil
	}
	fix, err := DecodeFix(parseArgs(text))
	if err != nil || fix.ClusterID != "" {
		return nil
	}
	t.Action = fix.Action
	t.Route = fix.Route
	return t
}

// replaceValues replaces each value in a text, such as {node}.
func replaceValues(text string, valueOf func(name string) string) string {
	return placeholder().ReplaceAllStringFunc(text, func(s string) string {
		name := s[1 : len(s)-1]
		if _, isValue := values[name]; isValue {
			return valueOf(name)
		}
		return s
	})
}

func withoutValues(text string) string {
	return replaceValues(text, func(name string) string { return name })
}

// filledIn returns a deep copy of v with the values in its strings filled in.
func (r *renderer) filledIn(v reflect.Value) reflect.Value {
	out := reflect.New(v.Type()).Elem()
	out.Set(v)
	if v.IsZero() {
		return out
	}
	switch v.Kind() {
	case reflect.String:
		out.SetString(replaceValues(v.String(), r.valueOrBlank))
	case reflect.Interface:
		out.Set(r.filledIn(v.Elem()))
	case reflect.Pointer:
		out.Set(r.filledIn(v.Elem()).Addr())
	case reflect.Slice:
		out.Set(reflect.MakeSlice(v.Type(), v.Len(), v.Len()))
		for i := range v.Len() {
			out.Index(i).Set(r.filledIn(v.Index(i)))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if out.Field(i).CanSet() {
				out.Field(i).Set(r.filledIn(v.Field(i)))
			}
		}
	}
	return out
}
