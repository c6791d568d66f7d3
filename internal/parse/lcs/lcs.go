// Package lcs aligns two texts by the longest common subsequence of their lines.
package lcs

import "slices"

// A Match has the indexes of a line that both texts have.
type Match struct{ First, Second int }

// Matches returns the common lines in order. Its time and memory grow with the product of the lengths, which must be below 65,536.
func Matches(first, second []string) (matches []Match) {
	longest := make([][]uint16, len(first)+1) // the length of the subsequence for first[i:] and second[j:]
	for i := range longest {
		longest[i] = make([]uint16, len(second)+1)
	}
	for i := range slices.Backward(first) {
		for j := range slices.Backward(second) {
			longest[i][j] = max(longest[i+1][j], longest[i][j+1])
			if first[i] == second[j] {
				longest[i][j] = longest[i+1][j+1] + 1
			}
		}
	}
	for i, j := 0, 0; i < len(first) && j < len(second); {
		switch {
		case first[i] == second[j]:
			matches = append(matches, Match{i, j})
			i++
			j++
		case longest[i+1][j] >= longest[i][j+1]:
			i++
		default:
			j++
		}
	}
	return matches
}
