package load

import "mirrornet/pkg/genomedb/load/dump"

// variantBuilder returns the builder of a table that a folder stores in blocks, or nil for any other table.
func (l *loader) variantBuilder(t *dump.Table, state *tableState, sort bool) tableBuilder { return nil }
