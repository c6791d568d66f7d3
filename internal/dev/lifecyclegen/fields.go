package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"reflect"
	"strings"
)

// kubeletFields returns the fields of KubeletConfiguration, given the directory of k8s.io/kubelet.
// It descends into the structs that the same file declares.
func kubeletFields(module string) section {
	file := must(parser.ParseFile(token.NewFileSet(), module+"/config/v1beta1/types.go", nil, parser.SkipObjectResolution))
	structs := map[string]*ast.StructType{}
	for spec := range nodes[*ast.TypeSpec](file) {
		structs[spec.Name.Name], _ = spec.Type.(*ast.StructType)
	}
	fields := section{}
	var addFields func(prefix string, parent *ast.StructType)
	addFields = func(prefix string, parent *ast.StructType) {
		for _, field := range parent.Fields.List {
			name, _, _ := strings.Cut(reflect.StructTag(strings.Trim(field.Tag.Value, "`")).Get("json"), ",")
			if nested := structs[strings.TrimPrefix(types.ExprString(field.Type), "*")]; nested != nil {
				addFields(prefix+name+".", nested)
			} else if name != "" { // TypeMeta has none
				fields[prefix+name] = entry{}
			}
		}
	}
	addFields("", structs["KubeletConfiguration"])
	return fields
}
