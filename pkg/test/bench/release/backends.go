//go:build linux

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"

	"mirrornet/pkg/test/bench/release/dataset"
	"mirrornet/pkg/test/kit/mariadbtest"
	"mirrornet/pkg/test/kit/testproc"
)

// backend is one way to hold the single chromosome.
type backend struct {
	name string
	target
}

// chromosomeFile loads the single chromosome into one file, and returns its path.
func (b *bench) chromosomeFile(ctx context.Context, g generated) (string, error) {
	const name = "genome.sqlite"
	l, err := b.loadWith("chromosome-file", func(dir string) (usage, error) {
		return b.runLoad(ctx, "single file", filepath.Join(dir, name), "--from", g.path(dataset.Dumps))
	})
	return filepath.Join(l.dir, name), err
}

// fillMariaDB imports the dumps, and moves the server to the second core.
func (b *bench) fillMariaDB(ctx context.Context, db *mariadbtest.Server, g generated) error {
	fmt.Fprintln(b.progress, "loading MariaDB")
	if err := db.Exec(ctx, "", "SET GLOBAL general_log = 0"); err != nil {
		return err
	}

	dumps, err := filepath.Abs(g.path(dataset.Dumps))
	if err != nil {
		return err
	}
	if err := db.LoadAll(ctx, dumps); err != nil {
		return err
	}

	return testproc.Pin(ctx, db.Pid(), b.secondCore)
}

func (b *bench) backends(ctx context.Context) error {
	g, folder, err := b.chromosomeFolder(ctx)
	if err != nil {
		return err
	}
	file, err := b.chromosomeFile(ctx, g)
	if err != nil {
		return err
	}

	all := []backend{{"Folder", serving(folder.dir)}, {"Single file", serving(file)}}
	note := fmt.Sprintf("One chromosome of %d Mb, with %s transcripts, %s known variants and %s stored consequences.",
		g.Size.Bases/1e6, count(g.Transcripts), count(g.KnownVariants), count(g.StoredConsequences))

	missing := mariadbtest.Missing()
	if missing == "" {
		db, err := mariadbtest.Launch()
		if err != nil {
			return err
		}
		defer db.Stop()

		if err := b.fillMariaDB(ctx, db, g); err != nil {
			return err
		}
		all = append(all, backend{"MariaDB", target{args: []string{"--dsn", db.DSN()}, database: db.Pid()}})
		note += " MariaDB's CPU time is included, and its memory is not."
	} else {
		note += " MariaDB is left out: " + missing + "."
	}

	cache := backend{"`--vep-cache`", serving(folder.dir, "--vep-cache", g.path(dataset.VEPCache))}
	if err := b.compareBatches(ctx, g, append(all, cache), note); err != nil {
		return err
	}
	return b.compareEndpoints(ctx, g, all)
}

// compareBatches sends scattered variants to each backend. The last one is the VEP cache, which has other scores and
// frequencies than the databases.
func (b *bench) compareBatches(ctx context.Context, g generated, all []backend, note string) error {
	t := table{title: "200 scattered variants, by source", note: note, head: append([]string{"Source"}, twiceColumns...)}
	requests := probeBatches(g, 1, func(list []dataset.Variant) request { return regionBatch(list, "") })

	var first []answer
	for i, source := range all {
		result, err := b.askTwice(ctx, source.name, source.target, requests)
		if err != nil {
			return fmt.Errorf("%s: %w", source.name, err)
		}

		switch {
		case i == 0:
			first = result.first
		case i == len(all)-1:
			err = sameTerms(first[0].body, result.first[0].body)
		default:
			err = sameBodies(requests[1:], first, result.first)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", source.name, err)
		}

		t.add(result.cells(source.name)...)
	}

	fmt.Fprint(b.out, &t)
	return nil
}

// sameTerms returns an error unless two answers of /vep have the same consequences for the same transcripts.
func sameTerms(a, b []byte) error {
	var results [2][]struct {
		Transcripts []struct {
			ID         string   `json:"transcript_id"`
			Terms      []string `json:"consequence_terms"`
			AminoAcids string   `json:"amino_acids"`
		} `json:"transcript_consequences"`
	}
	for i, body := range [][]byte{a, b} {
		if err := json.Unmarshal(body, &results[i]); err != nil {
			return err
		}
	}

	if !reflect.DeepEqual(results[0], results[1]) {
		return fmt.Errorf("%w: the transcript consequences differ from the folder's", errWrongAnswer)
	}
	return nil
}

// compareEndpoints sends new keys of each endpoint to each backend.
func (b *bench) compareEndpoints(ctx context.Context, g generated, all []backend) error {
	t := table{title: "New keys, by source", head: []string{"Endpoint"},
		note: "CPU time for a request on that chromosome. All sources give the same bytes."}

	var lists [][]request
	for _, e := range slices.Concat(speciesEndpoints, storedEndpoints) {
		requests, err := e.requests(generatedKeys(g), b.keys/10+2)
		if err != nil {
			return err
		}
		lists = append(lists, requests)
		t.add(e.title())
	}

	first := make([][]answer, len(lists))
	for _, source := range all {
		t.head = append(t.head, source.name)

		_, err := b.withServer(ctx, "endpoints "+source.name, source.target, func(s *server) error {
			for i, requests := range lists {
				answers, err := s.measureAll(ctx, requests)
				if err != nil {
					return err
				}
				if first[i] == nil {
					first[i] = answers
				}
				if err := sameBodies(requests, first[i], answers); err != nil {
					return err
				}

				each, _ := mean(withoutWarmUp(answers))
				t.rows[i] = append(t.rows[i], duration(each.CPU))
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("%s: %w", source.name, err)
		}
	}

	fmt.Fprint(b.out, &t)
	return nil
}

// withoutWarmUp drops the first answer, unless it is the only one.
func withoutWarmUp(answers []answer) []answer { return answers[min(1, len(answers)-1):] }
