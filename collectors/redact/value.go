package redact

import (
	"reflect"
	"slices"
	"sync"
)

// Value returns v with Text applied to every string that its exported fields lead to. It is for settings.
// It copies what it changes, so v may share memory with others. v must have no cycle.
func Value[T any](v T) T { return walk(v, settings) }

// Messages returns v with Quote applied to the fields that hold the free text of Kubernetes objects.
// It skips all else, and so is cheap enough for every object of a list.
func Messages[T any](v T) T { return walk(v, messages) }

// Output is for what ktriage has written from text that was masked where it entered, such as a finding or a report.
// It masks the registered patterns. It also masks unmistakable credentials, for a field such as an image or an annotation
// that is no free text. It leaves ktriage's sentences as they are.
func Output[T any](v T) T {
	if len(registered()) > 0 {
		v = walk(v, custom)
	}
	return Fields(v)
}

// Fields is Output without the registered patterns, for values that ktriage goes on to compare.
func Fields[T any](v T) T { return walk(v, sentences) }

// A scope says which strings are redacted, and how.
type scope int

const (
	settings   scope = iota // with Text
	quotations              // with Quote
	sentences               // with unmistakable
	custom                  // with Custom
	messages                // none, until a field that holds a message
)

func (in scope) redactString(v reflect.Value) string {
	switch s := v.String(); {
	case in == quotations:
		return Quote(s)
	case in == sentences:
		return unmistakable(s)
	case in != custom:
		return Text(s)
	case v.Type().PkgPath() != "": // a check ID or another constant
		return s
	default:
		return Custom(s)
	}
}

// ofField returns the scope within a field of that name.
func (in scope) ofField(name string) scope {
	if in == messages && (name == "Message" || name == "Note" || name == "Warning") {
		return quotations
	}
	return in
}

func walk[T any](v T, in scope) T {
	if clean, changed := in.redact(reflect.ValueOf(&v).Elem()); changed {
		return clean.Interface().(T)
	}
	return v
}

// redact returns a changed copy of v, or false.
func (in scope) redact(v reflect.Value) (out reflect.Value, changed bool) {
	// own makes out a shallow copy of v, once.
	own := func() {
		if changed {
			return
		}
		changed, out = true, reflect.New(v.Type()).Elem()
		out.Set(v)
		if v.Kind() == reflect.Slice {
			out.Set(reflect.AppendSlice(reflect.Zero(v.Type()), v))
		}
	}
	switch v.Kind() {
	case reflect.String:
		if v.Len() == 0 {
			break
		}
		if s := in.redactString(v); s != v.String() {
			own()
			out.SetString(s)
		}
	case reflect.Pointer, reflect.Interface:
		if v.IsNil() {
			break
		}
		if clean, ok := in.redact(v.Elem()); ok {
			if own(); v.Kind() == reflect.Pointer {
				clean = clean.Addr()
			}
			out.Set(clean)
		}
	case reflect.Struct:
		for _, f := range in.fields(v.Type()) {
			if clean, ok := f.in.redact(v.FieldByIndex(f.index)); ok {
				own()
				out.FieldByIndex(f.index).Set(clean)
			}
		}
	case reflect.Slice, reflect.Array:
		if !in.reaches(v.Type().Elem(), nil) {
			break
		}
		for i := range v.Len() {
			if clean, ok := in.redact(v.Index(i)); ok {
				own()
				out.Index(i).Set(clean)
			}
		}
	case reflect.Map:
		return in.redactMap(v)
	}
	return out, changed
}

func (in scope) redactMap(v reflect.Value) (out reflect.Value, changed bool) {
	if v.Len() == 0 {
		return v, false
	}
	out = reflect.New(v.Type()).Elem()
	out.Set(reflect.MakeMapWithSize(v.Type(), v.Len()))
	for key, value := range v.Seq2() {
		if clean, ok := in.redact(key); ok {
			key, changed = clean, true
		}
		if clean, ok := in.redact(value); ok {
			value, changed = clean, true
		}
		out.SetMapIndex(key, value)
	}
	return out, changed
}

// A field is one of a struct that can lead to a string in scope.
type field struct {
	index []int
	in    scope
}

// fieldCaches map struct types to their fields, per scope.
var fieldCaches [messages + 1]sync.Map

func (in scope) fields(t reflect.Type) []field {
	if known, ok := fieldCaches[in].Load(t); ok {
		return known.([]field)
	}
	fields := in.findFields(t, nil)
	fieldCaches[in].Store(t, fields)
	return fields
}

// findFields takes the types that enclose t, to end at a recursive one.
func (in scope) findFields(t reflect.Type, outer []reflect.Type) (fields []field) {
	outer = append(outer, t)
	for i := range t.NumField() {
		switch f := t.Field(i); {
		case !f.IsExported() && f.Anonymous && f.Type.Kind() == reflect.Struct:
			for _, promoted := range in.findFields(f.Type, outer) {
				fields = append(fields, field{append([]int{i}, promoted.index...), promoted.in})
			}
		case !f.IsExported():
		case in.ofField(f.Name) != in:
			fields = append(fields, field{f.Index, in.ofField(f.Name)})
		case in.reaches(f.Type, outer):
			fields = append(fields, field{f.Index, in})
		}
	}
	return fields
}

// reaches reports whether a value of type t can hold a string in scope.
func (in scope) reaches(t reflect.Type, outer []reflect.Type) bool {
	switch t.Kind() {
	case reflect.String, reflect.Map:
		return in != messages
	case reflect.Interface:
		return true
	case reflect.Pointer, reflect.Slice, reflect.Array:
		return in.reaches(t.Elem(), outer)
	case reflect.Struct:
		if outer == nil {
			return len(in.fields(t)) > 0
		}
		return slices.Contains(outer, t) || len(in.findFields(t, outer)) > 0
	}
	return false
}
