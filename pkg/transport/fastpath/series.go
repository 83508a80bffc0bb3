package fastpath

// Available reports whether this program has the fast path. The fast path relies on how net/http works inside, so it
// runs only with a series of Go that it was tested with. With a later series, every [Listener] is Disabled.
func Available() bool { return testedSeries }
