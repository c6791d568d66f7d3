package phrase

import "fmt"

// Agree returns the form of a word that agrees with a number: "is" or "are".
func Agree[N int | float64](n N, singular, plural string) string {
	if n == 1 {
		return singular
	}
	return plural
}

// Counted returns a count with the words that agree with it: "1 pod waits", "2 pods wait".
func Counted(n int, singular, plural string) string {
	return fmt.Sprintf("%d %s", n, Agree(n, singular, plural))
}
