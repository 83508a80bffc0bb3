package apispec

import "strings"

// AllData is the scope of a response that may depend on any database.
const AllData = "all"

// Fingerprints identifies the content of a release by scope. A scope is [AllData] or the name of a species.
type Fingerprints map[string]string

// Field returns the [header.Fingerprint] value for a scope.
func (f Fingerprints) Field(scope string) string { return scope + "=" + f[scope] }

// Match reports whether a [header.Fingerprint] value belongs to this data. If f is empty, every value does.
func (f Fingerprints) Match(field string) bool {
	scope, value, _ := strings.Cut(field, "=")
	return len(f) == 0 || (value != "" && f[scope] == value)
}
