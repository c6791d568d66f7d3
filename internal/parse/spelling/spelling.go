// Package spelling measures how far a mistyped name is from a known one.
package spelling

import "github.com/hbollon/go-edlib"

// Distance is how many letters must be put in, taken out, changed or swapped
// with their neighbour.
func Distance(a, b string) int { return edlib.OSADamerauLevenshteinDistance(a, b) }
