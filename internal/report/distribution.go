package report

import "slices"

// Assumption is printed with commands that depend on a distribution which was not recognised.
const Assumption = "these commands are for kubeadm. For another distribution, run ktriage with --distribution"

// Assumes reports whether any of the problems' commands assumes a distribution.
func (r *Report) Assumes() bool {
	return slices.ContainsFunc(r.Problems, func(p Problem) bool {
		return slices.ContainsFunc(p.Steps(), func(x Remedy) bool { return x.Assumes != "" })
	})
}
