package observe

// Dropped returns the number of dropped lines.
func (b *Buffer) Dropped() uint64 { return b.losses.lines.Load() }
