package reporttest

import (
	"bytes"
	"fmt"

	"github.com/santhosh-tekuri/jsonschema/v6"
)

// Validate holds a document against a JSON Schema.
func Validate(schema, doc []byte) error {
	compiled, err := CompileSchema(schema)
	if err != nil {
		return err
	}
	return compiled.Validate(doc)
}

// A Schema is a compiled JSON Schema, for validating many documents.
type Schema struct{ compiled *jsonschema.Schema }

// CompileSchema compiles a JSON Schema.
func CompileSchema(schema []byte) (Schema, error) {
	s, err := jsonschema.UnmarshalJSON(bytes.NewReader(schema))
	if err != nil {
		return Schema{}, fmt.Errorf("schema: %w", err)
	}
	c := jsonschema.NewCompiler()
	c.AssertFormat()
	const name = "schema.json"
	if err := c.AddResource(name, s); err != nil {
		return Schema{}, err
	}
	compiled, err := c.Compile(name)
	return Schema{compiled}, err
}

// Validate reports where a document violates the schema.
func (s Schema) Validate(doc []byte) error {
	d, err := jsonschema.UnmarshalJSON(bytes.NewReader(doc))
	if err != nil {
		return fmt.Errorf("document: %w", err)
	}
	return s.compiled.Validate(d)
}
