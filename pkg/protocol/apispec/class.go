package apispec

import "strings"

// ClassOf returns the endpoint class of a path or target. The class is the first segment: "sequence" for
// "/sequence/id/ENSG1". Health checks and routing work per class, because one database or module can fail alone.
// ClassOf returns "" for "/" and for a path that starts with a parameter. It does not allocate.
func ClassOf(path string) string {
	class := strings.TrimPrefix(path, "/")
	if i := strings.IndexAny(class, "/?"); i >= 0 {
		class = class[:i]
	}
	if _, ok := paramSegment(class); ok {
		return ""
	}
	return class
}

// Class returns [ClassOf] the endpoint's path. An alias may have a different class.
func (e *Endpoint) Class() string { return ClassOf(e.Path) }

// A Canary is a target that returns 200 if the origin can serve its class.
type Canary struct {
	Class  string
	Target string // path and query
}

// Canaries returns the first GET canary of each class, in catalogue order. It skips a target without a leading slash,
// which would change the host of the URL that it is appended to.
func (c *Catalogue) Canaries() (list []Canary) {
	seen := map[string]bool{}
	for i := range c.Endpoints {
		e := &c.Endpoints[i]
		class := e.Class()

		usable := e.Method == "GET" && len(e.Canaries) > 0 && strings.HasPrefix(e.Canaries[0], "/")
		if usable && !seen[class] {
			seen[class] = true
			list = append(list, Canary{class, e.Canaries[0]})
		}
	}
	return list
}
