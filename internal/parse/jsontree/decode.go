package jsontree

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
)

// ErrTooLarge means that a value would take more memory than the Decoder allows.
var ErrTooLarge = errors.New("the value is too large")

// A Decoder fills Go values as json.Unmarshal does: keys match in any case, and after a
// value of the wrong type the rest is still decoded. It is not safe for concurrent use.
type Decoder struct {
	// Keep reports whether a field of a struct is decoded. If it is nil, all are.
	Keep func(reflect.Type, reflect.StructField) bool
	// Limit bounds the bytes that one value may allocate: "{}" can stand for a large struct.
	Limit int

	plans map[reflect.Type]*plan
	size  int
}

// A plan says how values of one type are decoded.
type plan struct {
	kind   reflect.Kind // Invalid for what is left to encoding/json
	custom bool         // it is a json.Unmarshaler
	elem   *plan
	fields map[string]*field // by lower-case name
}

type field struct {
	index []int
	typ   reflect.Type
	plan  *plan // made on first use
}

// Decode fills what to points to, and returns about how many bytes that allocated.
func (d *Decoder) Decode(v Value, to any) (int, error) {
	if v.Oversized() {
		return 0, ErrTooLarge
	}
	target := reflect.ValueOf(to).Elem()
	d.size = int(target.Type().Size())
	err := d.decode(v, target, d.planOf(target.Type()))
	if d.size > d.Limit {
		return 0, ErrTooLarge
	}
	return d.size, err
}

func (d *Decoder) decode(v Value, to reflect.Value, p *plan) error {
	switch c := v.first(); {
	case p.custom && string(v.Raw()) == `"null"`: // as Rancher's support bundles write a time that is not set
		return nil
	case p.custom:
		d.size += len(v.Raw())
		return to.Addr().Interface().(json.Unmarshaler).UnmarshalJSON(v.Raw())
	case p.kind == reflect.String && c == '"':
		to.SetString(string(v.unquoted()))
		d.size += to.Len()
		return nil
	case p.kind == reflect.Bool && (c == 't' || c == 'f'):
		to.SetBool(c == 't')
		return nil
	case p.kind == reflect.Int && c >= '0' && c <= '9':
		if n, err := strconv.ParseInt(string(v.Raw()), 10, 64); err == nil && !to.OverflowInt(n) {
			to.SetInt(n)
			return nil
		}
	case p.kind == reflect.Pointer && c != 'n':
		if to.IsNil() {
			to.Set(reflect.New(to.Type().Elem()))
			d.size += int(to.Type().Elem().Size())
		}
		return d.decode(v, to.Elem(), p.elem)
	case p.kind == reflect.Struct && c == '{':
		return d.decodeStruct(v, to, p)
	case p.kind == reflect.Slice && c == '[':
		return d.decodeSlice(v, to, p)
	case p.kind == reflect.Map && c == '{':
		return d.decodeMap(v, to, p)
	}
	d.size += len(v.Raw())
	return json.Unmarshal(v.Raw(), to.Addr().Interface())
}

func (d *Decoder) decodeStruct(v Value, to reflect.Value, p *plan) (first error) {
	var buffer [64]byte
	for key, value := range v.members() {
		name := append(buffer[:0], key.unquoted()...)
		for i, c := range name {
			if c >= 'A' && c <= 'Z' {
				name[i] += 'a' - 'A'
			}
		}
		f := p.fields[string(name)]
		if f == nil {
			continue
		}
		if f.plan == nil {
			f.plan = d.planOf(f.typ)
		}
		if err := d.decode(value, to.FieldByIndex(f.index), f.plan); err != nil && first == nil {
			first = fmt.Errorf("%s: %w", key.unquoted(), err)
		}
	}
	return first
}

func (d *Decoder) decodeSlice(v Value, to reflect.Value, p *plan) (first error) {
	n := 0
	for range v.elements() {
		n++
	}
	if d.size += n * int(to.Type().Elem().Size()); d.size > d.Limit {
		return ErrTooLarge
	}
	to.Set(reflect.MakeSlice(to.Type(), n, n))
	n = 0
	for element := range v.elements() {
		if err := d.decode(element, to.Index(n), p.elem); first == nil {
			first = err
		}
		n++
	}
	return first
}

func (d *Decoder) decodeMap(v Value, to reflect.Value, p *plan) (first error) {
	const group = 8 // entries that a map has room for at least
	t := to.Type()
	entry := int(t.Key().Size() + t.Elem().Size())
	if d.size += group * entry; to.IsNil() {
		to.Set(reflect.MakeMap(t))
	}
	k, element := reflect.New(t.Key()).Elem(), reflect.New(t.Elem()).Elem()
	for key, value := range v.members() {
		k.SetString(string(key.unquoted()))
		if d.size += entry + k.Len(); d.size > d.Limit {
			return ErrTooLarge
		}
		element.SetZero()
		if err := d.decode(value, element, p.elem); first == nil {
			first = err
		}
		to.SetMapIndex(k, element)
	}
	return first
}

func (d *Decoder) planOf(t reflect.Type) *plan {
	if p := d.plans[t]; p != nil {
		return p
	}
	if d.plans == nil {
		d.plans = map[reflect.Type]*plan{}
	}
	p := &plan{custom: reflect.PointerTo(t).Implements(reflect.TypeFor[json.Unmarshaler]())}
	d.plans[t] = p
	switch k := t.Kind(); {
	case p.custom, reflect.PointerTo(t).Implements(reflect.TypeFor[encoding.TextUnmarshaler]()):
	case k == reflect.String, k == reflect.Bool:
		p.kind = k
	case k >= reflect.Int && k <= reflect.Int64:
		p.kind = reflect.Int
	case k == reflect.Pointer, k == reflect.Slice, k == reflect.Map && t.Key().Kind() == reflect.String:
		p.kind, p.elem = k, d.planOf(t.Elem())
	case k == reflect.Struct:
		p.kind, p.fields = k, map[string]*field{}
		d.addFields(p, t, nil)
	}
	return p
}

// addFields adds the fields of a struct and of those that it embeds. The outermost of a name counts.
func (d *Decoder) addFields(p *plan, t reflect.Type, path []int) {
	for i := range t.NumField() {
		f, index := t.Field(i), append(path[:len(path):len(path)], i)
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		switch {
		case f.Anonymous && name == "" && f.Type.Kind() == reflect.Struct:
			d.addFields(p, f.Type, index)
			continue
		case !f.IsExported(), name == "-", d.Keep != nil && !d.Keep(t, f):
			continue
		case name == "":
			name = f.Name
		}
		name = strings.ToLower(name)
		if other := p.fields[name]; other == nil || len(index) < len(other.index) {
			p.fields[name] = &field{index: index, typ: f.Type}
		}
	}
}
