package ownrules

import (
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/ext"

	"github.com/ktriage/ktriage/collectors"
)

var (
	timeType     = reflect.TypeFor[time.Time]()
	durationType = reflect.TypeFor[time.Duration]()
)

// A Field is what an expression can read of a fact.
type Field struct {
	Path string `json:"path"` // "value.members[].name"
	Type string `json:"type"` // as CEL calls it
}

// Fields lists what an expression can read of a fact, from the value itself on.
func Fields(f collectors.Any) []Field {
	var out []Field
	seen := map[reflect.Type]bool{}
	var visit func(path string, t reflect.Type)
	visit = func(at string, t reflect.Type) {
		c, ok := celType(t)
		if !ok {
			return
		}
		name := strings.NewReplacer("google.protobuf.Duration", "duration", "google.protobuf.Timestamp", "timestamp").Replace(c.String())
		for done := false; !done; {
			switch t.Kind() {
			case reflect.Pointer:
				t = t.Elem()
			case reflect.Slice, reflect.Array:
				if t.Elem().Kind() == reflect.Uint8 {
					done = true
					break
				}
				at, t = at+"[]", t.Elem()
			case reflect.Map:
				at, t = at+"[KEY]", t.Elem()
			default:
				done = true
			}
		}
		out = append(out, Field{at, name})
		if !isObject(t) || seen[t] {
			return
		}
		seen[t] = true
		for i := range t.NumField() {
			if x := t.Field(i); isVisible(x) {
				visit(at+"."+fieldName(x), x.Type)
			}
		}
		delete(seen, t) // a struct within itself ends, one that comes twice is told twice
	}
	visit("value", f.Type())
	return out
}

// maxFields bounds what a fact can be that rules read: the model of the whole
// cluster that pods are placed in has thousands.
const maxFields = 300

// Open reports whether rules can read a fact: its type is no affair of one package.
func Open(f collectors.Any) bool {
	t := base(f.Type())
	if t.PkgPath() != "" && !unicode.IsUpper(rune(t.Name()[0])) {
		return false
	}
	_, ok := celType(f.Type())
	return ok && len(Fields(f)) <= maxFields
}

// base is what a type is a list, a map or a pointer of.
func base(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Array || t.Kind() == reflect.Map {
		t = t.Elem()
	}
	return t
}

func isObject(t reflect.Type) bool { return t.Kind() == reflect.Struct && t != timeType }

func objectName(t reflect.Type) string { return path.Base(t.PkgPath()) + "." + t.Name() }

// celType is what CEL calls a type. It agrees with ext.NativeTypes.
func celType(t reflect.Type) (*cel.Type, bool) {
	switch t.Kind() {
	case reflect.Bool:
		return cel.BoolType, true
	case reflect.Float32, reflect.Float64:
		return cel.DoubleType, true
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		if t == durationType {
			return cel.DurationType, true
		}
		return cel.IntType, true
	case reflect.Uint, reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		return cel.UintType, true
	case reflect.String:
		return cel.StringType, true
	case reflect.Slice, reflect.Array:
		if t.Elem().Kind() == reflect.Uint8 {
			return cel.BytesType, true
		}
		e, ok := celType(t.Elem())
		if !ok {
			return nil, false
		}
		return cel.ListType(e), true
	case reflect.Map:
		k, ok := celType(t.Key())
		e, okE := celType(t.Elem())
		if !ok || !okE || isObject(t.Key()) {
			return nil, false
		}
		return cel.MapType(k, e), true
	case reflect.Pointer:
		return celType(t.Elem())
	case reflect.Struct:
		if t == timeType {
			return cel.TimestampType, true
		}
		if t.Name() == "" {
			return nil, false
		}
		return cel.ObjectType(objectName(t)), true
	}
	return nil, false
}

// isVisible reports whether rules can read a field. The tag cel:"-" marks one that must not reach a report.
func isVisible(f reflect.StructField) bool { return f.IsExported() && f.Tag.Get("cel") != "-" }

// fieldName is a field's name as other expressions about Kubernetes have it:
// DBSize is dbSize.
func fieldName(f reflect.StructField) string {
	if !isVisible(f) {
		return "-" + f.Name // none that can be written
	}
	rs := []rune(f.Name)
	n := 0
	for n < len(rs) && unicode.IsUpper(rs[n]) {
		n++
	}
	if n > 1 && n < len(rs) && string(rs[n:]) != "s" && unicode.IsLower(rs[n]) {
		n--
	}
	return strings.ToLower(string(rs[:n])) + string(rs[n:])
}

// native declares the types of a fact to CEL, and the names of their fields.
func native(ts ...reflect.Type) (opts []cel.EnvOption, names []string) {
	args := []any{ext.ParseStructField(fieldName)}
	nillable := map[string]string{}
	seen := map[reflect.Type]bool{}
	var visit func(reflect.Type)
	visit = func(t reflect.Type) {
		if t = base(t); !isObject(t) || seen[t] {
			return
		}
		seen[t] = true
		for i := range t.NumField() {
			x := t.Field(i)
			if _, ok := celType(x.Type); !isVisible(x) || !ok {
				continue
			}
			if x.Type.Kind() == reflect.Pointer || x.Type == timeType {
				nillable[objectName(t)+" "+fieldName(x)] = x.Name
			}
			names = append(names, fieldName(x))
			visit(x.Type)
		}
	}
	for _, t := range ts {
		if isObject(base(t)) {
			args = append(args, base(t))
		}
		visit(t)
	}
	slices.Sort(names)
	return []cel.EnvOption{ext.NativeTypes(args...), func(e *cel.Env) (*cel.Env, error) {
		return cel.CustomTypeProvider(strict{e.CELTypeProvider(), nillable})(e)
	}}, slices.Compact(names)
}

// Strict says of a field that was never set that it is not known. NativeTypes
// would make a zero of it, or a day in 1970, and a verdict of that.
type strict struct {
	types.Provider
	nillable map[string]string
}

// errNotSet is why a field has no value.
type errNotSet struct{ field string }

func (e errNotSet) Error() string { return fmt.Sprintf("%s is unknown", e.field) }

func (s strict) FindStructFieldType(typ, field string) (*types.FieldType, bool) {
	ft, ok := s.Provider.FindStructFieldType(typ, field)
	name := s.nillable[typ+" "+field]
	if !ok || name == "" {
		return ft, ok
	}
	out, get, isTime := *ft, ft.GetFrom, ft.Type == cel.TimestampType
	isSet := func(obj any) bool {
		v := reflect.Indirect(reflect.ValueOf(obj))
		if !v.IsValid() {
			return false
		}
		x := v.FieldByName(name)
		if t, ok := x.Interface().(time.Time); isTime && ok {
			return !t.IsZero()
		}
		return !x.IsZero()
	}
	out.IsSet = isSet
	out.GetFrom = func(obj any) (any, error) {
		if !isSet(obj) {
			return nil, errNotSet{field}
		}
		return get(obj)
	}
	return &out, true
}
