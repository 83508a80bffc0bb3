// Package vepcache reads the caches of Ensembl's Variant Effect Predictor (VEP): transcripts with their genes and
// predictions, regulatory features, motifs and known variants. vep_install downloads and unpacks them to folders such
// as homo_sapiens/110_GRCh38.
//
//	c, err := vepcache.Open("/data/vep/homo_sapiens/110_GRCh38", vepcache.Options{Assembly: "GRCh38"})
//	list, err := c.Transcripts(ctx, "7", 34000000, 34000500)
//
// A cache has one folder per chromosome and one file per megabase. Files are loaded on demand and cached within the
// budget of package memory. Results are in file order. They are shared and must not be modified. If a file is missing,
// the results lack its features without an error; [Cache.Missing] tells.
package vepcache
