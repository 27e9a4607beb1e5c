// Package schematest validates answers against the published schema. It is for the tests of the
// packages beside it.
package schematest

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// File is the schema's path from a test's directory.
const File = "../../../cmd/kubectl-preemption/kubectl-output.schema.json"

// Check fails the test if an answer breaks the schema.
func Check(t testing.TB, answer string) {
	t.Helper()
	if err := validate(answer); err != nil {
		t.Errorf("the answer is of no kind that the schema has:\n%v\n%s", err, answer)
	}
}

// A schema has the keywords of JSON Schema that the file uses. Any other is an error, so that none
// goes unchecked.
type schema struct {
	Dialect                     string             `json:"$schema"`
	Definitions                 map[string]*schema `json:"$defs"`
	Ref                         string             `json:"$ref"`
	Title, Format               string
	Type                        any // a name, or a list of names
	AnyOf                       []*schema
	Required                    []string
	Properties                  map[string]*schema
	Items, AdditionalProperties *schema
}

var published = sync.OnceValues(func() (*schema, error) {
	data, err := os.ReadFile(File)
	if err != nil {
		return nil, err
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	root := &schema{}
	return root, decoder.Decode(root)
})

func validate(answer string) error {
	root, err := published()
	if err != nil {
		return err
	}
	var value any
	if err := json.Unmarshal([]byte(answer), &value); err != nil {
		return err
	}
	var problems []error
	for _, kind := range root.AnyOf {
		err := kind.check(root, kind.definition(), value)
		if err == nil {
			return nil
		}
		problems = append(problems, err)
	}
	return errors.Join(problems...)
}

func (s *schema) definition() string { return strings.TrimPrefix(s.Ref, "#/$defs/") }

// check is stricter than JSON Schema in one way: a field that the schema lacks is an error.
func (s *schema) check(root *schema, at string, value any) error {
	if s == nil {
		return fmt.Errorf("%s is not in the schema", at)
	}
	if s.Ref != "" {
		return root.Definitions[s.definition()].check(root, at, value)
	}
	types, isList := s.Type.([]any)
	if !isList {
		types = []any{s.Type}
	}
	if !slices.Contains(types, any(typeOf(value))) {
		return fmt.Errorf("%s is %s, want %v", at, typeOf(value), s.Type)
	}
	var problems []error
	switch value := value.(type) {
	case string:
		if s.Format == "date-time" {
			if _, err := time.Parse(time.RFC3339, value); err != nil {
				return fmt.Errorf("%s: %w", at, err)
			}
		}
	case []any:
		for i, item := range value {
			problems = append(problems, s.Items.check(root, fmt.Sprintf("%s[%d]", at, i), item))
		}
	case map[string]any:
		for _, name := range s.Required {
			if _, ok := value[name]; !ok {
				return fmt.Errorf("%s lacks %s", at, name)
			}
		}
		for name, field := range value {
			problems = append(problems, cmp.Or(s.Properties[name], s.AdditionalProperties).check(root, at+"."+name, field))
		}
	}
	return errors.Join(problems...)
}

func typeOf(value any) string {
	switch value := value.(type) {
	case bool:
		return "boolean"
	case string:
		return "string"
	case []any:
		return "array"
	case map[string]any:
		return "object"
	case float64:
		if value == math.Trunc(value) {
			return "integer"
		}
		return "number"
	}
	return "null"
}
