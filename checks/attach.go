package checks

import "slices"

// Attach leaves a value on a finding for a later stage, which asks for it by its type.
// The value stays with the finding when viewpoints are combined. It is neither reported nor stored.
func (v *Verdict) Attach(value any) *Verdict {
	v.Attached = append(slices.Clip(v.Attached), value)
	return v
}

// Attachments returns the values of type T that are attached to a finding, oldest first.
func Attachments[T any](f Finding) []T {
	var all []T
	for _, attached := range f.Attached {
		if value, ok := attached.(T); ok {
			all = append(all, value)
		}
	}
	return all
}

// Attachment returns the first value of type T that is attached to a finding.
func Attachment[T any](f Finding) (value T, found bool) {
	for _, attached := range f.Attached {
		if value, found = attached.(T); found {
			break
		}
	}
	return value, found
}

// HasAttachment reports whether a value of type T is attached to a finding.
func HasAttachment[T any](f Finding) bool {
	_, found := Attachment[T](f)
	return found
}
