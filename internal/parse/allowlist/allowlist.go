// Package allowlist reduces Kubernetes objects to the fields that a capture may keep. The list is fields.txt.
package allowlist

import (
	_ "embed"
	"maps"
	"path"
	"reflect"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

//go:embed fields.txt
var fields string

// An entry is a field of an API type, or an annotation's key.
type entry struct{ owner, name string }

// annotations is the owner of annotation keys.
const annotations = "annotations"

// listed holds true for what is kept, and false for what is dropped although some code reads it.
var listed = sync.OnceValue(func() map[entry]bool {
	out := map[entry]bool{}
	for line := range strings.Lines(fields) {
		line, _, _ = strings.Cut(line, "#")
		owner, names, _ := strings.Cut(line, ":")
		for name := range strings.FieldsSeq(names) {
			name, dropped := strings.CutPrefix(name, "-")
			out[entry{owner, name}] = !dropped
		}
	}
	return out
})

// owner returns a type's name in fields.txt. It returns "" for types that are not filtered: scalars such as times
// and quantities, and ktriage's own types, which declare only what it reads.
func owner(pkg, name string) string {
	api := strings.HasPrefix(pkg, "k8s.io/api/") || pkg == "k8s.io/apimachinery/pkg/apis/meta/v1"
	if !api || name == "Time" || name == "MicroTime" || name == "Duration" || name == "FieldsV1" {
		return ""
	}
	return path.Base(path.Dir(pkg)) + "." + name
}

func jsonName(tag reflect.StructTag) string {
	name, _, _ := strings.Cut(tag.Get("json"), ",")
	return name
}

// Keeps reports whether captures keep a field of a struct type.
func Keeps(t reflect.Type, f reflect.StructField) bool {
	name := owner(t.PkgPath(), t.Name())
	return name == "" || f.Anonymous || listed()[entry{name, jsonName(f.Tag)}]
}

// Apply returns a copy of o with only the listed fields. The copy shares memory with o, which is not modified.
func Apply(o metav1.Object) metav1.Object {
	filter(reflect.ValueOf(&o).Elem())
	return o
}

// filter reduces a settable value in place. It copies whatever the value refers to before changing that.
func filter(v reflect.Value) {
	switch v.Kind() {
	case reflect.Interface:
		if !v.IsNil() {
			v.Set(filtered(v.Elem()))
		}
	case reflect.Pointer:
		if !v.IsNil() && composite(v.Type()) {
			v.Set(filtered(v.Elem()).Addr())
		}
	case reflect.Slice:
		if v.Len() > 0 && composite(v.Type()) {
			v.Set(reflect.AppendSlice(reflect.Zero(v.Type()), v))
			for i := range v.Len() {
				filter(v.Index(i))
			}
		}
	case reflect.Map:
		if v.Len() > 0 && composite(v.Type()) {
			m := reflect.MakeMapWithSize(v.Type(), v.Len())
			for key, value := range v.Seq2() {
				m.SetMapIndex(key, filtered(value))
			}
			v.Set(m)
		}
	case reflect.Struct:
		p := planOf(v.Type())
		for _, i := range p.drop {
			v.Field(i).SetZero()
		}
		for _, i := range p.descend {
			filter(v.Field(i))
		}
		if m, ok := v.Addr().Interface().(*metav1.ObjectMeta); ok {
			m.Annotations = maps.Clone(m.Annotations)
			maps.DeleteFunc(m.Annotations, func(key, _ string) bool { return !KeepsAnnotation(key) })
		}
	}
}

func filtered(v reflect.Value) reflect.Value {
	c := reflect.New(v.Type()).Elem()
	c.Set(v)
	filter(c)
	return c
}

// element returns what a type is a pointer to, or a collection of.
func element(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice || t.Kind() == reflect.Map {
		t = t.Elem()
	}
	return t
}

func composite(t reflect.Type) bool { return element(t).Kind() == reflect.Struct }

// A plan lists the fields of a struct to clear, and those to filter in turn.
type plan struct{ drop, descend []int }

var plans sync.Map // reflect.Type to *plan

func planOf(t reflect.Type) *plan {
	if p, ok := plans.Load(t); ok {
		return p.(*plan)
	}
	p := &plan{}
	for i := range t.NumField() {
		switch f := t.Field(i); {
		case !f.IsExported():
		case !Keeps(t, f):
			p.drop = append(p.drop, i)
		case composite(f.Type):
			p.descend = append(p.descend, i)
		}
	}
	plans.Store(t, p)
	return p
}

// KeepsAnnotation reports whether the list has an annotation's key.
func KeepsAnnotation(key string) bool { return listed()[entry{annotations, key}] }
