package fetch

import "errors"

// errorType returns a span's error.type for the cause of a cancelled try. It is empty if the source is not at
// fault, for example because a hedged request won or the client left.
func errorType(cause error) string {
	for _, timeout := range []error{errHeaderTimeout, errNoLife, errBusy, ErrTime} {
		if errors.Is(cause, timeout) {
			return "timeout"
		}
	}
	if errors.Is(cause, errUnreachable) {
		return "unreachable"
	}
	return ""
}
