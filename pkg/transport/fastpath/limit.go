package fastpath

// Limit counts the hits of one client against its rate limit. Only one connection uses it, for one request at a time.
type Limit interface {
	// Admit counts a request for a, and appends the header lines that only this client gets, each with its CRLF. If it
	// returns false, it has counted nothing, and the handler gets the request.
	Admit(lines []byte, a *Alias) (_ []byte, ok bool)
	// TakeBack undoes the latest Admit, because the handler gets that request after all, and will count it.
	TakeBack()
}

// admit is [Limit.Admit] for a client that may have no limit.
func (c Classification) admit(lines []byte, a *Alias) (_ []byte, ok bool) {
	if c.Limit == nil {
		return lines, true
	}
	return c.Limit.Admit(lines, a)
}

// takeBack is [Limit.TakeBack] for a client that may have no limit.
func (c Classification) takeBack() {
	if c.Limit != nil {
		c.Limit.TakeBack()
	}
}

// addLines puts header lines before the empty line with which b ends.
func addLines(b, lines []byte) []byte {
	if len(lines) == 0 {
		return b
	}

	b = append(b[:len(b)-len("\r\n")], lines...)
	return append(b, "\r\n"...)
}
