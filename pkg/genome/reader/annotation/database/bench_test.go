package database_test

import (
	"testing"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/annotation"
	"mirrornet/pkg/genome/reader/annotation/database"
	"mirrornet/pkg/test/kit/fixture"
)

var genomes = []struct {
	name, chromosome string
	from, to         int
	open             func(testing.TB) *genomedb.Registry
}{
	{"sample", "X", 1, 1_050_000, fixture.OpenSample},
	{"reference", "6", 1_000_001, 2_250_000, fixture.OpenDatabases},
}

// loadAround requests all the data that one prediction can need.
func loadAround(b *testing.B, s *database.Source, chromosome string, at int) {
	ctx := b.Context()
	_, err1 := s.Transcripts(ctx, chromosome, at-5000, at+5000)
	_, err2 := s.Regulatory(ctx, chromosome, at, at)
	_, err3 := s.Motifs(ctx, chromosome, at, at)
	_, err4 := s.Known(ctx, chromosome, at-1, at+1)
	_, err5 := s.Bases(ctx, chromosome, at-1000, at+1000)
	for _, err := range []error{err1, err2, err3, err4, err5} {
		if err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkVariant measures lookups with a warm cache.
func BenchmarkVariant(b *testing.B) {
	for _, g := range genomes {
		b.Run(g.name, func(b *testing.B) {
			s := source(b, g.open(b), "human")
			for at := g.from; at < g.to; at += 4096 {
				loadAround(b, s, g.chromosome, at)
			}
			for i := 0; b.Loop(); i++ {
				loadAround(b, s, g.chromosome, g.from+i*7919%(g.to-g.from))
			}
		})
	}
}

// BenchmarkBatch measures 1,000 variants spread over a chromosome, with a cold cache.
func BenchmarkBatch(b *testing.B) {
	for _, g := range genomes {
		b.Run(g.name, func(b *testing.B) {
			reg := g.open(b)
			species, _ := reg.Resolve("human")
			for b.Loop() {
				s, err := new(database.Cache).Source(b.Context(), reg, species, annotation.Ensembl)
				if err != nil {
					b.Fatal(err)
				}
				for i := range 1000 {
					loadAround(b, s, g.chromosome, g.from+(g.to-g.from)/1000*i)
				}
			}
		})
	}
}
