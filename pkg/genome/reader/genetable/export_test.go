package genetable

// VersionedID returns the ID with its version, or alone if it has none.
func (f *Feature) VersionedID() string { return Versioned(f.ID, f.Version) }
