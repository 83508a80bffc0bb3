package load

import "context"

// addGeneModels adds the gene models to the complete file of a core database.
func addGeneModels(ctx context.Context, path string, note func(string, ...any)) error { return nil }
