//go:build linux

package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"mirrornet/pkg/test/bench/release/dataset"
)

// stamp marks a complete folder below -dir.
type stamp[T any] struct {
	Recipe string // what the folder was made from
	Origin string // the hash of the program that loaded it; empty for generated files
	Result T
}

// keep returns the result of an earlier call of build with the same recipe and program. Otherwise it calls build with
// an empty folder.
func keep[T any](b *bench, name string, want stamp[T], build func(dir string) (T, error)) (T, error) {
	dir := filepath.Join(b.dir, name)
	file := dir + ".json"

	var have stamp[T]
	text, _ := os.ReadFile(file)
	_, missing := os.Stat(dir)
	isComplete := missing == nil && json.Unmarshal(text, &have) == nil
	sameProgram := have.Origin == want.Origin || b.keepLoaded
	if isComplete && have.Recipe == want.Recipe && sameProgram {
		return have.Result, nil
	}

	fmt.Fprintln(b.progress, "making", dir)
	os.Remove(file)
	if err := os.RemoveAll(dir); err != nil {
		return want.Result, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return want.Result, err
	}

	var err error
	if want.Result, err = build(dir); err != nil {
		return want.Result, err
	}
	if text, err = json.Marshal(want); err != nil {
		return want.Result, err
	}
	return want.Result, os.WriteFile(file, text, 0o644)
}

func (b *bench) recipe() string { return fmt.Sprintf("version %d, scale %g", dataset.Version, b.scale) }

// generated is a data set on disk.
type generated struct {
	*dataset.Summary
	Size dataset.Size
	CPU  time.Duration // of generating it
	dir  string
}

func (g generated) path(name string) string { return filepath.Join(g.dir, name) }

func (b *bench) generate(ctx context.Context, name string, size dataset.Size) (generated, error) {
	g, err := keep(b, name, stamp[generated]{Recipe: b.recipe()}, func(dir string) (generated, error) {
		before := cpuTime(os.Getpid())
		summary, err := dataset.Write(ctx, dir, b.from, size)
		return generated{Summary: summary, Size: size, CPU: cpuTime(os.Getpid()) - before}, err
	})
	g.dir = filepath.Join(b.dir, name)
	return g, err
}

// genome returns the files of the whole human genome.
func (b *bench) genome(ctx context.Context) (generated, error) {
	return b.generate(ctx, "genome-files", dataset.Release(b.scale))
}

// chromosome returns the files of a genome of one chromosome, for what cannot be loaded whole in minutes.
func (b *bench) chromosome(ctx context.Context) (generated, error) {
	return b.generate(ctx, "chromosome-files", dataset.Chromosome(b.scale))
}

// loaded is the result of origin load.
type loaded struct {
	usage
	dir string
}

// load runs origin load into a new data folder that starts with the databases of base, if there is one.
func (b *bench) load(ctx context.Context, name string, base loaded, args ...string) (loaded, error) {
	return b.loadWith(name, func(dir string) (usage, error) {
		if base.dir != "" {
			if err := linkFolder(base.dir, dir); err != nil {
				return usage{}, err
			}
		}
		return b.runLoad(ctx, name, dir, args...)
	})
}

func (b *bench) loadWith(name string, build func(dir string) (usage, error)) (loaded, error) {
	u, err := keep(b, name, stamp[usage]{Recipe: b.recipe(), Origin: b.originHash}, build)
	return loaded{u, filepath.Join(b.dir, name)}, err
}

func (b *bench) runLoad(ctx context.Context, label, db string, args ...string) (usage, error) {
	args = append([]string{b.origin, "load", "--db", db}, args...)
	u, _, err := b.run(ctx, command{label: "load " + label, args: args})
	return u, err
}

// linkFolder copies a data folder. Its databases never change, so the copy shares them.
func linkFolder(from, to string) error {
	return filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == from {
			return err
		}

		isWritersOwn := strings.HasPrefix(entry.Name(), ".")
		copied := filepath.Join(to, strings.TrimPrefix(path, from))
		switch {
		case isWritersOwn && entry.IsDir():
			return filepath.SkipDir
		case isWritersOwn:
			return nil
		case entry.IsDir():
			return os.Mkdir(copied, 0o755)
		}
		return os.Link(path, copied)
	})
}

// speciesCounts returns the sizes of the folders of small species: 1, 300 and 3,000. They shrink below a scale of 0.1.
func (b *bench) speciesCounts() []int {
	many := int(300 * min(10*b.scale, 1))
	return []int{1, many, 10 * many}
}

// speciesFolder returns the folder with the number of species that speciesCounts has at an index.
func (b *bench) speciesFolder(ctx context.Context, index int) (l loaded, err error) {
	first := 1
	for _, last := range b.speciesCounts()[:index+1] {
		base, name := l, fmt.Sprint("species-", last)

		l, err = b.loadWith(name, func(dir string) (usage, error) {
			dumps := dir + "-dumps"
			defer os.RemoveAll(dumps)

			err := dataset.WriteSpecies(ctx, dumps, b.from, first, last)
			if err == nil && base.dir != "" {
				err = linkFolder(base.dir, dir)
			}
			if err != nil {
				return usage{}, err
			}
			return b.runLoad(ctx, name, dir, "--from", dumps)
		})
		if err != nil {
			return l, err
		}
		first = last + 1
	}
	return l, nil
}

// stage says how much of the release a folder has. Each has all of the one before, and the first has the 300 species.
type stage int

const (
	withGenes stage = iota
	withVariants
	withEverything
)

var stages = []struct {
	name string
	args []string
}{
	withGenes:      {"genes", []string{"--kinds", "core"}},
	withVariants:   {"variants", []string{"--kinds", "variation"}},
	withEverything: {"release", []string{"--kinds", "funcgen,compara,ontology"}},
}

// release returns the human genome's files and a folder that they were loaded into.
func (b *bench) release(ctx context.Context, last stage) (g generated, l loaded, err error) {
	if g, err = b.genome(ctx); err != nil {
		return g, l, err
	}

	l, err = b.speciesFolder(ctx, 1)
	for _, s := range stages[:last+1] {
		if err == nil {
			l, err = b.load(ctx, s.name, l, append([]string{"--from", g.path(dataset.Dumps)}, s.args...)...)
		}
	}
	return g, l, err
}

// chromosomeFolder returns the single chromosome's files and its folder, which has stored consequences.
func (b *bench) chromosomeFolder(ctx context.Context) (g generated, l loaded, err error) {
	if g, err = b.chromosome(ctx); err != nil {
		return g, l, err
	}

	l, err = b.load(ctx, "chromosome", loaded{}, "--from", g.path(dataset.Dumps))
	return g, l, err
}

func hashFile(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()

	sum := sha256.New()
	_, err = io.Copy(sum, f)
	return fmt.Sprintf("%x", sum.Sum(nil)), err
}

// diskSpace returns the size of all files that match a pattern or lie below a match. Hard links count once.
func diskSpace(pattern ...string) (bytes float64) {
	seen := map[uint64]bool{}
	matches, _ := filepath.Glob(filepath.Join(pattern...))

	for _, match := range matches {
		filepath.Walk(match, func(_ string, info fs.FileInfo, err error) error {
			if err != nil || !info.Mode().IsRegular() {
				return nil
			}

			inode := info.Sys().(*syscall.Stat_t).Ino
			if !seen[inode] {
				bytes += float64(info.Size())
			}
			seen[inode] = true
			return nil
		})
	}
	return bytes
}
