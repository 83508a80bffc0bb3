package load

// leavesOut reports whether the load omits a table of a kind of database.
func (l *loader) leavesOut(kind, table string) bool { return false }
