package httpcache

// Metrics counts the cache's events. *observe.Metrics implements it and describes the labels.
type Metrics interface {
	Flight()
	Collapsed()
	Unshared() // a fetch for one client alone
	Negative(result string)
	Broken(result string)
	Unstored(reason string)
}

// NoMetrics discards all counts.
type NoMetrics struct{}

func (NoMetrics) Flight()         {}
func (NoMetrics) Collapsed()      {}
func (NoMetrics) Unshared()       {}
func (NoMetrics) Negative(string) {}
func (NoMetrics) Broken(string)   {}
func (NoMetrics) Unstored(string) {}
