// Package majority finds the odd ones among instances that should agree.
package majority

// Of divides instances into those that share the value of more than half of total, and the others. total includes
// the instances whose value is unknown. Without such a value, most is empty and odd holds them all.
func Of[T any](instances []T, total int, value func(T) string) (most, odd []T) {
	count := map[string]int{}
	for _, i := range instances {
		count[value(i)]++
	}
	for _, i := range instances {
		if 2*count[value(i)] > total {
			most = append(most, i)
		} else {
			odd = append(odd, i)
		}
	}
	return most, odd
}
