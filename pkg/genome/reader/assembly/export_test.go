package assembly

// Back maps an interval of the second space.
func (m *Mapper) Back(id, start, end, strand int64) ([]Mapped, error) {
	return m.lookup(id, start, end, strand, 1, true)
}
