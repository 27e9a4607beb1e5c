package dump

import (
	"fmt"
	"slices"
	"strings"
)

// resembles reports whether one word may be a misspelling of the other. Apart from case, underscores and a final s,
// they have the same letters in any order, or differ in one letter.
func resembles(a, b string) bool {
	a, b = essentials(a), essentials(b)
	if len(a) < len(b) {
		a, b = b, a
	}
	if len(a) > len(b)+1 || b == "" {
		return false
	}
	same := 0
	for same < len(b) && a[same] == b[same] {
		same++
	}
	return same == len(b) || strings.HasSuffix(b[same:], a[same+1:]) || len(a) == len(b) && sortedLetters(a) == sortedLetters(b)
}

func essentials(word string) string {
	return strings.TrimRight(strings.ReplaceAll(strings.ToLower(word), "_", ""), "s")
}

func sortedLetters(word string) string { return string(slices.Sorted(slices.Values([]byte(word)))) }

// likelySpelling returns the known word that was probably meant, or "". A difference of case is the likeliest.
func likelySpelling(word string, known []string) string {
	for _, similar := range []func(a, b string) bool{strings.EqualFold, resembles} {
		if i := slices.IndexFunc(known, func(k string) bool { return similar(word, k) }); i >= 0 {
			return known[i]
		}
	}
	return ""
}

// didYouMean is the end of a message about a misspelt word. It is "" if no spelling is likely.
func didYouMean(likely string) string {
	if likely == "" {
		return ""
	}
	return fmt.Sprintf(" (did you mean %q?)", likely)
}
