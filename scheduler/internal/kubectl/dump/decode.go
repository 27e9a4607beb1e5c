package dump

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/json"
)

// A validation says which fields are errors.
type validation uint8

const (
	rejectDuplicates validation = iota // for dumps: newer clusters have unknown fields
	rejectUnknown                      // and duplicates
	rejectNothing
)

// decode turns JSON into an object. The error names the object and the field.
func (c *Contents) decode(data []byte, x metav1.Object) error {
	if len(data) > maxObjectBytes {
		return fmt.Errorf("is %w: the limit for one object is %d MiB, as in the API server", errTooLarge, maxObjectBytes>>20)
	}
	if err := checkExponents(data, x); err != nil {
		return err
	}
	options := []json.StrictOption{json.DisallowDuplicateFields}
	if c.validation == rejectUnknown {
		options = append(options, json.DisallowUnknownFields)
	}
	fields, err := json.UnmarshalStrict(data, x, options...)
	if err != nil {
		return decodeError(err, data)
	}
	if len(fields) == 0 || c.validation == rejectNothing {
		return nil
	}
	advice := "remove the repeated key"
	if c.validation == rejectUnknown {
		advice = "check the spelling and the indentation, or pass --validate=false"
	}
	problems := strings.ReplaceAll(errors.Join(fields...).Error(), "\n", ", ")
	if name := cmp.Or(x.GetName(), x.GetGenerateName()); name != "" {
		problems = fullName(x.GetNamespace(), name) + ": " + problems
	}
	return fmt.Errorf("%s: %s", problems, advice)
}

func decodeError(err error, data []byte) error {
	var head struct {
		Metadata struct {
			Namespace    any `json:"namespace"`
			Name         any `json:"name"`
			GenerateName any `json:"generateName"`
		} `json:"metadata"`
	}
	name := ""
	if json.UnmarshalCaseSensitivePreserveInts(data, &head) == nil {
		name = cmp.Or(text(head.Metadata.Name), text(head.Metadata.GenerateName))
		name = fullName(text(head.Metadata.Namespace), name)
	}
	if name != "" {
		return fmt.Errorf("%s: %w", name, located(err, data))
	}
	return located(err, data)
}

func text(x any) string {
	s, _ := x.(string)
	return s
}
