// Package assess answers, once for findings of every source, whether a condition
// is still happening, whether it is worth waiting for, and what suffers from it.
//
// Checks report what they saw and when. The size of the input decides nothing here.
package assess
