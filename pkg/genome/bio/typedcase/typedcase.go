// Package typedcase chooses between names that differ only in case, such as the fly's genes Dl and dl. The databases
// ignore case, so a query for one finds both.
package typedcase

// Prefer returns the matches whose name is spelled as it was typed. If there is none, it returns all.
func Prefer[T any](matches []T, typed string, name func(T) string) []T {
	if len(matches) < 2 {
		return matches
	}

	var exact []T
	for _, m := range matches {
		if name(m) == typed {
			exact = append(exact, m)
		}
	}

	if len(exact) == 0 {
		return matches
	}
	return exact
}
