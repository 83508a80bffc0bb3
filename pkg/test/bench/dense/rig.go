//go:build linux

package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"mirrornet/pkg/test/bench/internal/excerpt"
	"mirrornet/pkg/test/bench/internal/harness"
	"mirrornet/pkg/test/kit/testproc"
)

// rig is one dense file at one size, with its genome and the variants to annotate.
type rig struct {
	options
	stretch *excerpt.Stretch
	size    int // copies of the stretch
	dense   denseFile

	sorted, shuffled []excerpt.Variant
	rsIDs            []string
}

// file returns the path of a file of this size.
func (r *rig) file(name string) string {
	return filepath.Join(r.dir, fmt.Sprintf("%dx%d", r.size, r.bases), name)
}

// data returns the flags that give an origin the genome and the dense file.
func (r *rig) data() []string {
	if r.dense.isVCF() {
		return []string{"--db", r.dense.name}
	}
	return []string{"--db", r.dense.name, "--scores", "scores.yaml"}
}

// prepare writes the inputs. It makes the dense file and loads the genome, unless an earlier run has.
func (r *rig) prepare(ctx context.Context) error {
	if err := os.MkdirAll(r.file(""), 0o755); err != nil {
		return err
	}
	if err := r.writeInputs(ctx); err != nil {
		return err
	}

	loaded := r.file(r.dense.name + ".loaded")
	if _, err := os.Stat(loaded); err == nil {
		return nil
	}
	if err := errors.Join(r.writeDense(ctx), os.RemoveAll(r.file(r.dense.name))); err != nil {
		return err
	}

	// An older program may not read what a newer one loads.
	load := []string{cmp.Or(r.baseline, r.origin), "load", "--annotation", "genes.gtf", "--fasta", "genome.fa",
		"--species", "homo_sapiens", "--assembly", "GRCh38", "--db", r.dense.name + "/"}
	if r.dense.isVCF() {
		load = append(load, "--variants", r.dense.path)
	}
	if _, _, err := testproc.Run(ctx, testproc.Command{Args: load, Dir: r.file("")}); err != nil {
		return err
	}
	return os.WriteFile(loaded, nil, 0o644)
}

func (r *rig) writeInputs(ctx context.Context) error {
	r.sorted = r.stretch.VariantsOn(r.size)
	r.shuffled = excerpt.Shuffled(r.sorted)
	r.rsIDs = excerpt.RSIDs(r.shuffled, len(r.shuffled)/10)

	text := func(s string) func(*bufio.Writer) { return func(w *bufio.Writer) { w.WriteString(s) } }
	vcf := func(variants []excerpt.Variant) func(*bufio.Writer) {
		return func(w *bufio.Writer) { r.stretch.WriteVCF(w, r.size, variants) }
	}

	err := r.stretch.WriteGenome(r.file(""), r.size)
	for name, write := range map[string]func(*bufio.Writer){
		"sorted.vcf": vcf(r.sorted), "unsorted.vcf": vcf(r.shuffled), "rsids.txt": text(strings.Join(r.rsIDs, "\n")),
		"scores.yaml": text("CADD:\n  file: cadd.tsv.gz\n"), "cadd.header": text(caddHeader),
	} {
		err = errors.Join(err, harness.Create(r.file(name), func(w *bufio.Writer) error {
			write(w)
			return nil
		}))
	}
	if err != nil {
		return err
	}

	// bcftools annotate needs an index of its input too.
	return r.shell(ctx, "bgzip -c sorted.vcf > sorted.vcf.gz && tabix -f -p vcf sorted.vcf.gz")
}

func (r *rig) shell(ctx context.Context, script string) error {
	return testproc.Do(ctx, "sh", "-c", `cd "$0" && `+script, r.file(""))
}

// writeDense makes the dense file and its index.
func (r *rig) writeDense(ctx context.Context) error {
	bgzip := exec.CommandContext(ctx, "sh", "-c", "bgzip -@2 > "+r.dense.path)
	bgzip.Dir, bgzip.Stderr = r.file(""), os.Stderr
	pipe, err := bgzip.StdinPipe()
	if err != nil {
		return err
	}
	if err := bgzip.Start(); err != nil {
		return err
	}

	w := bufio.NewWriterSize(pipe, 1<<20)
	r.dense.write(r, w, rand.New(rand.NewPCG(1, 2)))
	if err := errors.Join(w.Flush(), pipe.Close(), bgzip.Wait()); err != nil {
		return err
	}
	return r.shell(ctx, "tabix -f "+r.dense.tabix+" "+r.dense.path)
}
