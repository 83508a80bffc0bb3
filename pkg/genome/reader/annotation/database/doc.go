// Package database implements [annotation.Source] with Ensembl's databases. Transcripts and bases come from core,
// RefSeq transcripts from otherfeatures, regulatory features and motifs from funcgen, and known variants from
// variation. A missing optional database yields no features.
//
//	var cache database.Cache
//	s, err := cache.Source(ctx, registry, species, annotation.Ensembl)
//	list, err := s.Transcripts(ctx, "7", 140753336, 140753336)
//
// Transcripts are read by gene, and other data in short intervals. They are cached within the budget of package memory.
// Concurrent requests for the same data share one read.
//
// Use one [Source] for each request. It keeps what it has read last. If its calls advance along a sequence, as for a
// sorted file of variants, it reads ahead. It then stops adding to the cache, because that data is not needed again.
//
// Features are sorted by start and then by ID. Transcripts are grouped by gene and sorted by primary key.
package database
