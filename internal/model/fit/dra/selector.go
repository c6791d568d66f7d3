package dra

import (
	"errors"
	"fmt"
	"strings"
	"sync"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"
	"cel.dev/cel-go/ext"
	"github.com/blang/semver/v4"
	resourcev1 "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	apiservercel "k8s.io/apiserver/pkg/cel"
)

// selectors are expressions about a device, each of which is compiled once.
type selectors struct {
	mu       sync.Mutex
	programs map[string]func() (cel.Program, error)
}

func (s *selectors) program(expression string) (cel.Program, error) {
	s.mu.Lock()
	p := s.programs[expression]
	if p == nil {
		p = sync.OnceValues(func() (cel.Program, error) { return compile(expression) })
		if s.programs == nil {
			s.programs = map[string]func() (cel.Program, error){}
		}
		s.programs[expression] = p
	}
	s.mu.Unlock()
	return p()
}

func compile(expression string) (cel.Program, error) {
	env, err := environment()
	if err != nil {
		return nil, err
	}
	ast, issues := env.Compile(expression)
	if err := issues.Err(); err != nil {
		return nil, &NotUnderstoodError{Expression: expression, Err: err}
	}
	return env.Program(ast, cel.CostLimit(resourcev1.CELSelectorExpressionMaxCost))
}

// matches tells whether a selector wants the device.
func (s *selectors) matches(expression string, d *device) (bool, error) {
	p, err := s.program(expression)
	if err != nil {
		return false, err
	}
	if d.facts == nil {
		if d.facts, err = factsOf(d); err != nil {
			return false, err
		}
	}
	v, _, err := p.Eval(map[string]any{"device": d.facts})
	if err != nil {
		return false, err
	}
	ok, is := v.Value().(bool)
	if !is {
		return false, fmt.Errorf("CEL result of type %s could not be converted to bool", v.Type().TypeName())
	}
	return ok, nil
}

// factsOf is the device as selectors know it. Names without a domain have that of the
// driver.
func factsOf(d *device) (map[string]any, error) {
	attributes, capacity := domains{}, domains{}
	for name, a := range d.Attributes {
		v, err := valueOf(a)
		if err != nil {
			return nil, fmt.Errorf("attribute %s: %w", name, err)
		}
		attributes.put(string(name), d.id.driver, v)
	}
	for name, c := range d.Capacity {
		capacity.put(string(name), d.id.driver, apiservercel.Quantity{Quantity: &c.Value})
	}
	return map[string]any{"driver": d.id.driver, "allowMultipleAllocations": d.shared(), "attributes": attributes.value(), "capacity": capacity.value()}, nil
}

func valueOf(a resourcev1.DeviceAttribute) (any, error) {
	switch v := single(a).(type) {
	case nil:
	case version:
		parsed, err := semver.Parse(string(v))
		return apiservercel.Semver{Version: parsed}, err
	default:
		return v, nil
	}
	switch {
	case a.StringValues != nil:
		return a.StringValues, nil
	case a.IntValues != nil:
		return a.IntValues, nil
	case a.BoolValues != nil:
		return a.BoolValues, nil
	case a.VersionValues != nil:
		out := make([]apiservercel.Semver, len(a.VersionValues))
		for i, s := range a.VersionValues {
			v, err := semver.Parse(s)
			if err != nil {
				return nil, err
			}
			out[i].Version = v
		}
		return out, nil
	}
	return nil, errors.New("unsupported attribute value")
}

// domains are what a device has, by the domain of its name. A selector may ask for one
// that the device has nothing of.
type domains map[string]map[string]any

func (d domains) put(name, domain string, v any) {
	if of, short, ok := strings.Cut(name, "/"); ok {
		domain, name = of, short
	}
	if d[domain] == nil {
		d[domain] = map[string]any{}
	}
	d[domain][name] = v
}

func (d domains) value() traits.Mapper {
	all := make(map[string]any, len(d))
	for name, m := range d {
		all[name] = m
	}
	return orNothing{types.NewStringInterfaceMap(types.DefaultTypeAdapter, all)}
}

type orNothing struct{ traits.Mapper }

func (m orNothing) Find(key ref.Val) (ref.Val, bool) {
	if v, ok := m.Mapper.Find(key); ok {
		return v, true
	}
	return types.NewStringInterfaceMap(types.DefaultTypeAdapter, map[string]any{}), true
}

// environment has what selectors of devices use: CEL's own functions and extensions, and
// Kubernetes' for quantities and versions. It lacks those for addresses, URLs, formats
// and permissions, which say nothing of a device.
var environment = sync.OnceValues(func() (*cel.Env, error) {
	quantity, version := apiservercel.QuantityType, apiservercel.SemverType
	options := []cel.EnvOption{
		cel.Variable("device", cel.DynType), cel.CrossTypeNumericComparisons(true), cel.DefaultUTCTimeZone(true), cel.OptionalTypes(),
		ext.Strings(ext.StringsVersion(2)), ext.Sets(), ext.Bindings(ext.BindingsVersion(0)), ext.TwoVarComprehensions(), ext.Lists(ext.ListsVersion(3)),
		read("quantity", "isQuantity", quantity, func(s string) (ref.Val, error) {
			q, err := resource.ParseQuantity(s)
			return apiservercel.Quantity{Quantity: &q}, err
		}),
		read("semver", "isSemver", version, func(s string) (ref.Val, error) {
			v, err := semver.Parse(s)
			return apiservercel.Semver{Version: v}, err
		}),
		cel.Function("sign", cel.Overload("quantity_sign", []*cel.Type{quantity}, cel.IntType, cel.UnaryBinding(func(v ref.Val) ref.Val { return types.Int(v.Value().(*resource.Quantity).Sign()) }))),
		of("asApproximateFloat", quantity, cel.DoubleType, func(q *resource.Quantity) ref.Val { return types.Double(q.AsApproximateFloat64()) }),
		of("isInteger", quantity, cel.BoolType, func(q *resource.Quantity) ref.Val {
			_, ok := q.AsInt64()
			return types.Bool(ok)
		}),
		of("asInteger", quantity, cel.IntType, func(q *resource.Quantity) ref.Val {
			n, ok := q.AsInt64()
			if !ok {
				return types.NewErr("cannot convert value to integer")
			}
			return types.Int(n)
		}),
		of("major", version, cel.IntType, func(v semver.Version) ref.Val { return types.Int(v.Major) }),
		of("minor", version, cel.IntType, func(v semver.Version) ref.Val { return types.Int(v.Minor) }),
		of("patch", version, cel.IntType, func(v semver.Version) ref.Val { return types.Int(v.Patch) }),
	}
	for _, t := range []*cel.Type{quantity, version} {
		options = append(options,
			with("isGreaterThan", t, t, cel.BoolType, func(a, b ref.Val) ref.Val { return types.Bool(compare(a, b) > 0) }),
			with("isLessThan", t, t, cel.BoolType, func(a, b ref.Val) ref.Val { return types.Bool(compare(a, b) < 0) }),
			with("compareTo", t, t, cel.IntType, func(a, b ref.Val) ref.Val { return types.Int(compare(a, b)) }))
	}
	for _, t := range []*cel.Type{quantity, cel.IntType} {
		options = append(options, with("add", quantity, t, quantity, func(a, b ref.Val) ref.Val { return sum(a, b, (*resource.Quantity).Add) }),
			with("sub", quantity, t, quantity, func(a, b ref.Val) ref.Val { return sum(a, b, (*resource.Quantity).Sub) }))
	}
	return cel.NewEnv(options...)
})

// read declares a function that makes a value of text, and one that tells whether the
// text is such a value.
func read(name, is string, t *cel.Type, parse func(string) (ref.Val, error)) cel.EnvOption {
	value := cel.Function(name, cel.Overload(name+"_string", []*cel.Type{cel.StringType}, t, cel.UnaryBinding(func(v ref.Val) ref.Val {
		x, err := parse(string(v.(types.String)))
		if err != nil {
			return types.WrapErr(err)
		}
		return x
	})))
	check := cel.Function(is, cel.Overload(is+"_string", []*cel.Type{cel.StringType}, cel.BoolType, cel.UnaryBinding(func(v ref.Val) ref.Val {
		_, err := parse(string(v.(types.String)))
		return types.Bool(err == nil)
	})))
	return func(e *cel.Env) (*cel.Env, error) {
		e, err := value(e)
		if err != nil {
			return nil, err
		}
		return check(e)
	}
}

// of declares a method without arguments.
func of[T any](name string, t, result *cel.Type, f func(T) ref.Val) cel.EnvOption {
	return cel.Function(name, cel.MemberOverload(t.TypeName()+"_"+name, []*cel.Type{t}, result, cel.UnaryBinding(func(v ref.Val) ref.Val { return f(v.Value().(T)) })))
}

// with declares a method with one argument.
func with(name string, t, argument, result *cel.Type, f func(a, b ref.Val) ref.Val) cel.EnvOption {
	return cel.Function(name, cel.MemberOverload(t.TypeName()+"_"+name+"_"+argument.TypeName(), []*cel.Type{t, argument}, result, cel.BinaryBinding(f)))
}

// compare takes two quantities, or two versions.
func compare(a, b ref.Val) int {
	if q, ok := a.Value().(*resource.Quantity); ok {
		return q.Cmp(*b.Value().(*resource.Quantity))
	}
	return a.Value().(semver.Version).Compare(b.Value().(semver.Version))
}

func sum(a, b ref.Val, add func(*resource.Quantity, resource.Quantity)) ref.Val {
	out := *a.Value().(*resource.Quantity)
	if n, ok := b.Value().(int64); ok {
		add(&out, *resource.NewQuantity(n, resource.DecimalExponent))
	} else {
		add(&out, *b.Value().(*resource.Quantity))
	}
	return apiservercel.Quantity{Quantity: &out}
}
