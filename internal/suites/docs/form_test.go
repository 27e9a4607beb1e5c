package docs

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

// A page that users of the library do not need belongs beside its code. Words are counted as by wc -w.
func TestTheManualIsShort(t *testing.T) {
	const mostInReadme, mostInManual = 1400, 19000
	words := len(strings.Fields(textOf(t, "README.md")))
	if words > mostInReadme {
		t.Errorf("the README has %d words, want at most %d", words, mostInReadme)
	}
	for page, text := range texts(t, ".md") {
		if strings.HasPrefix(page, "docs/") {
			words += len(strings.Fields(text))
		}
	}
	if words > mostInManual {
		t.Errorf("docs and the README have %d words, want at most %d", words, mostInManual)
	}
}

// Code, tables, headings and lines that cannot be broken may be wider.
func TestProseIsWrapped(t *testing.T) {
	const mostColumns = 100
	notProse, breakable := regexp.MustCompile(`^(\||#|    )`), regexp.MustCompile(`\S +\S`)
	for page, text := range texts(t, ".md") {
		inCode := false
		for i, line := range strings.Split(text, "\n") {
			if strings.HasPrefix(strings.TrimSpace(line), "```") {
				inCode = !inCode
			}
			columns := utf8.RuneCountInString(line)
			if columns > mostColumns && !inCode && !notProse.MatchString(line) && breakable.MatchString(line) {
				t.Errorf("%s:%d has %d columns, want at most %d", page, i+1, columns, mostColumns)
			}
		}
	}
}

// The index links to each page of docs itself. Another page may lie behind further links.
func TestTheIndexLeadsToEveryPage(t *testing.T) {
	needNestedModules(t)
	const index = "docs/README.md"
	pages, reached := texts(t, ".md"), []string{index}
	for i := 0; i < len(reached); i++ {
		for _, link := range linksOf(reached[i], pages[reached[i]]) {
			if _, isPage := pages[link.file]; isPage && !slices.Contains(reached, link.file) {
				reached = append(reached, link.file)
			}
		}
	}
	listed := linksOf(index, pages[index])
	for _, page := range slices.Sorted(maps.Keys(pages)) {
		isListed := page == index || slices.ContainsFunc(listed, func(l link) bool { return l.file == page })
		switch {
		case !slices.Contains(reached, page):
			t.Errorf("no links lead from %s to %s", index, page)
		case path.Dir(page) == "docs" && !isListed:
			t.Errorf("%s does not list %s", index, page)
		}
	}
}
