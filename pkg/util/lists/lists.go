// Package lists has the functions on slices that several packages need and the standard library lacks.
package lists

import (
	"cmp"
	"slices"
	"strings"
)

// SortedSet sorts a list in place and removes repeated values.
func SortedSet[T cmp.Ordered](list []T) []T {
	slices.Sort(list)
	return slices.Compact(list)
}

// DistinctBy keeps the first value with each key, in order. It changes the list in place.
func DistinctBy[T any, K comparable](list []T, key func(T) K) []T {
	if len(list) < 2 {
		return list
	}

	seen := map[K]bool{}
	return slices.DeleteFunc(list, func(value T) bool {
		k := key(value)
		repeated := seen[k]
		seen[k] = true
		return repeated
	})
}

// AppendNew appends the values that a list lacks.
func AppendNew[T comparable](list []T, values ...T) []T {
	for _, value := range values {
		if !slices.Contains(list, value) {
			list = append(list, value)
		}
	}
	return list
}

// ContainsFold reports whether a list has a name, ignoring case.
func ContainsFold(list []string, name string) bool {
	return slices.ContainsFunc(list, func(other string) bool { return strings.EqualFold(other, name) })
}

// Each calls use for each value, until it fails.
func Each[T any](list []T, use func(T) error) error {
	for _, value := range list {
		if err := use(value); err != nil {
			return err
		}
	}
	return nil
}

// OrEmpty replaces nil with an empty list, which JSON shows as [] and not as null.
func OrEmpty[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}
