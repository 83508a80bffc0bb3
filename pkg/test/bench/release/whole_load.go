//go:build linux

package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"mirrornet/pkg/genome/genomedb/folder"
)

const wholeLoadName = "`origin load` of a whole core"

// program is an origin binary that is measured.
type program struct {
	path   string
	suffix string // of its lines in a table
	folder string // of its whole core, below -dir
}

// programs returns the origin, and then the baseline if there is one.
func (b *bench) programs() []program {
	all := []program{{path: b.origin, folder: "whole-core"}}
	if b.baseline != "" {
		all = append(all, program{path: b.baselineOrigin(), suffix: ", baseline", folder: "whole-core-baseline"})
	}
	return all
}

// wholeCore returns a data folder into which a program has loaded the site's core.
func (b *bench) wholeCore(ctx context.Context, s downloadSite, p program) (loaded, error) {
	hash, err := hashFile(p.path)
	if err != nil {
		return loaded{}, err
	}

	u, err := keep(b, p.folder, stamp[usage]{Recipe: b.recipe(), Origin: hash}, func(dir string) (usage, error) {
		args := []string{p.path, "load", "--db", dir, "--from", filepath.Dir(filepath.Join(s.dir, s.Dump))}
		u, _, err := b.run(ctx, command{label: "load " + p.folder, args: args})
		return u, err
	})
	return loaded{u, filepath.Join(b.dir, p.folder)}, err
}

// compareLoads times a load by each program, and compares their files.
func (b *bench) compareLoads(ctx context.Context, s downloadSite) error {
	t := &table{title: "A whole load from disk", head: []string{"Load", "Elapsed", "CPU", "Disk", "Peak memory"}}
	t.printAsItGrows(b.out)

	var loads []loaded
	for _, p := range b.programs() {
		// The time of a kept folder is from another run, in which the machine may have been busier.
		if err := os.RemoveAll(filepath.Join(b.dir, p.folder)); err != nil {
			return err
		}
		syscall.Sync() // the load must not wait for earlier writes

		l, err := b.wholeCore(ctx, s, p)
		if err != nil {
			return err
		}
		t.add(wholeLoadName+p.suffix, duration(l.Wall), duration(l.CPU), fileSize(diskSpace(l.dir)), mebibytes(l.Peak))
		loads = append(loads, l)
	}
	if b.baseline == "" {
		return nil
	}

	own, base := loads[0], loads[1]
	b.wantAtMost(wholeLoadName+", elapsed", ratio(own.Wall, base.Wall), 0.9, "×")
	return sameDatabases(own.dir, base.dir)
}

// sameDatabases returns an error unless the databases of two data folders have the same rows. Their files may differ,
// because the order of the tables depends on the version.
func sameDatabases(dir, otherDir string) error {
	prints, err := fingerprintsOf(dir)
	if err != nil {
		return err
	}
	otherPrints, err := fingerprintsOf(otherDir)
	if err != nil {
		return err
	}

	if !slices.Equal(prints, otherPrints) {
		return fmt.Errorf("%w: the databases of %s and %s differ", errWrongAnswer, dir, otherDir)
	}
	return nil
}

func fingerprintsOf(dir string) (prints []string, err error) {
	snapshot, err := folder.Open(dir)
	if err != nil {
		return nil, err
	}
	defer snapshot.Close()

	for _, d := range snapshot.Manifest.Databases {
		prints = append(prints, d.Fingerprint)
	}
	return prints, nil
}
