package interpret

import "slices"

// A variant is a further class for some of an entry's messages.
type variant struct {
	class   string
	pattern *pattern
}

// Classes returns the exit classes of all entries that match a line, unless it is benign.
func (s *Scanner) Classes(text string) (classes []string) {
	s.match("", text)
	for _, m := range s.matches {
		if m.Entry.Kind == Benign {
			return nil
		}
		if m.Entry.Class != "" {
			classes = append(classes, m.Entry.Class)
		}
	}
	return classes
}

// Classify returns the first of some classes that an error message has, with the
// entities that it names for that class. It returns "" if it has none of them.
func Classify[T ~string](message string, classes ...T) (T, map[string]string) {
	var s Scanner
	s.match("", message)
	for _, class := range classes {
		for _, m := range s.matches {
			isVariant := func(v variant) bool { return v.class == string(class) && v.pattern.index(string(s.lower)) != nil }
			if m.class == string(class) || slices.ContainsFunc(m.Entry.variants, isVariant) {
				return class, m.Entities
			}
		}
	}
	return "", nil
}

// HasClass reports whether an error message has a class.
func HasClass(message, class string) bool {
	found, _ := Classify(message, class)
	return found != ""
}
