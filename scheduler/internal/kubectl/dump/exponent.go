package dump

import (
	"bytes"
	"fmt"
	"reflect"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/json"
)

// maxExponentDigits bounds the time that a quantity such as 1e999999999 takes to parse.
const maxExponentDigits = 3

// HasLongExponent reports whether text is a number that must not be parsed as a quantity.
func HasLongExponent(text string) bool {
	i := strings.IndexAny(text, "eE")
	if i < 0 || strings.Trim(text[:i], "+-.0123456789 ") != "" {
		return false
	}
	digits := strings.Trim(text[i+1:], "+- ")
	return len(digits) > maxExponentDigits && strings.Trim(digits, "0123456789") == ""
}

// checkExponents refuses a long exponent in a quantity. The same text may be a label's
// value, so a trial with words in place of such numbers tells which it is.
func checkExponents(data []byte, x metav1.Object) error {
	var trial []byte
	var number string
	for i := 1; i+1 < len(data); i++ {
		if data[i]|0x20 != 'e' || data[i-1] > '9' || data[i+1] > '9' || data[i+1] < '+' {
			continue
		}
		start, end := bytes.LastIndexAny(data[:i], `":,[`)+1, i+max(bytes.IndexAny(data[i:], `",]}`), 0)
		if text := string(data[start:end]); HasLongExponent(text) {
			if number = text; trial == nil {
				trial = bytes.Clone(data)
			}
			trial[i] = 'x'
		}
		i = end
	}
	if trial != nil && json.UnmarshalCaseSensitivePreserveInts(trial, reflect.New(reflect.TypeOf(x).Elem()).Interface()) != nil {
		return fmt.Errorf("has the number %.40s: the limit for the exponent of a quantity is %d digits", number, maxExponentDigits)
	}
	return nil
}
