package dump

import (
	"errors"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/json"
)

// unknownField returns the path of the field that a strict decoder does not know, or "" for a repeated field.
func unknownField(fault error) string {
	if at, ok := errors.AsType[json.FieldError](fault); ok && strings.HasPrefix(fault.Error(), "unknown field") {
		return at.FieldPath()
	}
	return ""
}

// likelyField returns the field that was probably meant by the last name of a path such as spec.containers[0].Image,
// or "".
func likelyField(x metav1.Object, path string) string {
	t, names := reflect.TypeOf(x), strings.Split(path, ".")
	for _, name := range names[:len(names)-1] {
		name, _, _ = strings.Cut(name, "[")
		fields := fieldsOf(t)
		i := slices.IndexFunc(fields, func(f reflect.StructField) bool { return jsonName(f) == name })
		if i < 0 {
			return ""
		}
		t = fields[i].Type
	}
	var known []string
	for _, f := range fieldsOf(t) {
		known = append(known, jsonName(f))
	}
	return likelySpelling(names[len(names)-1], known)
}

// fieldsOf returns the JSON fields of a struct, which may be behind pointers and slices.
func fieldsOf(t reflect.Type) (fields []reflect.StructField) {
	for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	for f := range t.Fields() {
		if jsonName(f) != "" {
			fields = append(fields, f)
		} else if f.Anonymous {
			fields = append(fields, fieldsOf(f.Type)...)
		}
	}
	return fields
}

// jsonName is "" for a struct whose fields are inlined.
func jsonName(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}
