package adminapi

// UntestedGo is the version of Go that has built a node, if the fast path was not tested with its series. Otherwise it
// is empty.
type UntestedGo string

// Fault returns what that Go costs and how to mend it, or two empty strings.
func (version UntestedGo) Fault() (fault, advice string) {
	if version == "" {
		return "", ""
	}

	fault = "the fast path is off, because it was not tested with " + string(version) + ", which built this program"
	advice = "Responses are the same, but cost more CPU time. Install a release's package, or upgrade mirrornet."
	return fault, advice
}
