// Package expr holds what ktriage's CEL expressions have in common: sizes, and
// functions that tell numbers as reports do.
package expr

import (
	"errors"
	"math"
	"reflect"

	"cel.dev/cel-go/cel"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"

	"github.com/ktriage/ktriage/checks"
	"github.com/ktriage/ktriage/collectors/metrics"
)

// Sizes are the constants KiB, MiB, GiB and TiB, in bytes.
func Sizes() []cel.EnvOption {
	var out []cel.EnvOption
	for i, name := range []string{"KiB", "MiB", "GiB", "TiB"} {
		out = append(out, cel.Constant(name, cel.IntType, types.Int(1)<<(10*(i+1))))
	}
	return out
}

// ErrNothingObserved is why a quantile of no observations is no number.
var ErrNothingObserved = errors.New("nothing was observed")

var errNoNumber = errors.New("it is not a number")

var stringsType = reflect.TypeFor[[]string]()

// Functions are those that rules have beside CEL's own:
//
//	ratio(a, b)               a of b, also of whole numbers; an error where b is 0
//	histogram.quantile(0.99)  the estimate; an error without observations
//	asBytes(n), asPercent(x), asSeconds(x)   as reports write them
//	listed(names)             the first five, and how many more
func Functions() []cel.EnvOption {
	text := func(name string, write func(float64) string) cel.EnvOption {
		return cel.Function(name, cel.Overload(name+"_dyn", []*cel.Type{cel.DynType}, cel.StringType, cel.UnaryBinding(func(v ref.Val) ref.Val {
			x, err := Number(v)
			if err != nil {
				return types.WrapErr(err)
			}
			return types.String(write(x))
		})))
	}
	return []cel.EnvOption{
		cel.Function("ratio", cel.Overload("ratio_dyn_dyn", []*cel.Type{cel.DynType, cel.DynType}, cel.DoubleType, cel.BinaryBinding(ratio))),
		cel.Function("quantile", cel.MemberOverload("histogram_quantile", []*cel.Type{cel.ObjectType("metrics.Histogram"), cel.DoubleType}, cel.DoubleType, cel.BinaryBinding(quantile))),
		text("asBytes", func(x float64) string { return checks.Bytes(int64(x)) }),
		text("asPercent", checks.Percent),
		text("asSeconds", checks.Seconds),
		cel.Function("listed", cel.Overload("listed_strings", []*cel.Type{cel.ListType(cel.StringType)}, cel.StringType, cel.UnaryBinding(func(v ref.Val) ref.Val {
			names, err := v.ConvertToNative(stringsType)
			if err != nil {
				return types.WrapErr(err)
			}
			return types.String(checks.List(names.([]string), 5))
		}))),
	}
}

// FunctionNames lists the names of Functions.
var FunctionNames = []string{"ratio", "quantile", "asBytes", "asPercent", "asSeconds", "listed"}

func ratio(a, b ref.Val) ref.Val {
	x, err := Number(a)
	y, err2 := Number(b)
	if err = errors.Join(err, err2); err != nil {
		return types.WrapErr(err)
	}
	if y == 0 {
		return types.NewErr("division by zero")
	}
	return types.Double(x / y)
}

func quantile(h, q ref.Val) ref.Val {
	native, _ := h.ConvertToNative(reflect.TypeFor[metrics.Histogram]()) // Value may return a pointer
	hist, ok := native.(metrics.Histogram)
	share, okQ := q.(types.Double)
	switch {
	case !ok || !okQ:
		return types.NewErr("quantile is of a histogram")
	case share <= 0 || share >= 1:
		return types.NewErr("quantile takes a fraction between 0 and 1, such as 0.99")
	}
	x, ok := hist.Quantile(float64(share))
	if !ok {
		return types.WrapErr(ErrNothingObserved)
	}
	return types.Double(x.Value)
}

// Number reads a number, or a duration as seconds. What is not finite is none.
func Number(v ref.Val) (float64, error) {
	var x float64
	switch n := v.(type) {
	case types.Int:
		x = float64(n)
	case types.Uint:
		x = float64(n)
	case types.Double:
		x = float64(n)
	case types.Duration:
		x = n.Duration.Seconds()
	default:
		return 0, errNoNumber
	}
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return 0, errors.New("division by zero, or a number past all bounds")
	}
	return x, nil
}
