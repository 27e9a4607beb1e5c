package dump

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
)

// ReadConfigurations returns the objects of one kind in a file, as JSON. They may stand by
// themselves or be values of ConfigMaps, among other objects.
func ReadConfigurations(file, kind string) (found [][]byte, err error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var stray error
	s := scanner{source: file}
	s.skip = func(at place, line string) {
		stray = cmp.Or(stray, fmt.Errorf("%v: %.60q is not part of an object: remove the line", at, line))
	}
	s.emit = func(p piece) error {
		if p.kind == kind {
			found = append(found, bytes.Clone(p.json))
		}
		if p.kind != "ConfigMap" {
			return nil
		}
		values, err := embedded(p, kind)
		found = append(found, values...)
		return err
	}
	if err := s.scan(f); err != nil && (len(found) > 0 || !errors.Is(err, errNoObject)) {
		return nil, err
	}
	if len(found) == 0 {
		return nil, nil
	}
	return found, stray
}

// embedded returns the values of a ConfigMap that are objects of a kind, as JSON.
func embedded(p piece, kind string) (found [][]byte, err error) {
	var m v1.ConfigMap
	if err := new(Contents).decode(p, &m); err != nil {
		return nil, fmt.Errorf("%v: ConfigMap %w", p.at, err)
	}
	for _, key := range slices.Sorted(maps.Keys(m.Data)) {
		if !strings.Contains(m.Data[key], kind) {
			continue
		}
		data, _, err := new(scanner).toJSON([]byte(m.Data[key]))
		if err != nil {
			return nil, fmt.Errorf("%v: key %q of ConfigMap %s: %w", p.at, key, fullName(m.Namespace, m.Name), err)
		}
		if string(lookUp(data, "kind")) == `"`+kind+`"` {
			found = append(found, data)
		}
	}
	return found, nil
}
