// Command update measures what next month's ClinVar costs beside a large VCF file: its load, the publication and a
// replica's pull. All data is made up.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/biogo/hts/bgzf"
)

var (
	program = flag.String("origin", "bin/origin", "the `program` to measure")
	peer    = flag.String("peer", "", "another version's `program`, to measure in the same run")
	records = flag.Int("records", 17_500_000, "records of the large file")
	small   = flag.Int("small", 60_000, "records of the file that is replaced")
)

func main() {
	log.SetFlags(0)
	flag.Parse()

	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	dir, err := os.MkdirTemp("", "bench-update")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)

	if err := writeInputs(dir); err != nil {
		return err
	}

	fmt.Printf("%-10s %14s %10s %18s %12s\n",
		"program", "first load, s", "update, s", "publish and pull, s", "traffic, MB")
	own, err := measure("this", *program, dir)
	if err != nil || *peer == "" {
		return err
	}

	other, err := measure("peer", *peer, dir)
	if err != nil {
		return err
	}

	fmt.Printf("The update takes %.3f of the peer's CPU time, and %.4f of its traffic.\n",
		(own.update+own.spread).Seconds()/(other.update+other.spread).Seconds(), own.traffic/other.traffic)
	return nil
}

// writeInputs writes one sequence with a site at each base, the large file, and two months of ClinVar.
func writeInputs(dir string) error {
	random := rand.New(rand.NewPCG(1, 2))
	bases := make([]byte, *records)
	for i := range bases {
		bases[i] = "ACG"[random.IntN(3)]
	}

	genome := "1\tx\tgene\t1\t4\t.\t+\t.\tID=g1\n1\tx\texon\t1\t4\t.\t+\t.\tParent=g1\n" +
		"##FASTA\n>1\n" + string(bases) + "\n"
	const clinVar = "##source=ClinVar\n##fileDate="
	every := max(1, *records / *small)

	return errors.Join(
		os.WriteFile(dir+"/genes.gff3", []byte(genome), 0o644),
		writeVCF(dir+"/all.vcf.gz", "", bases, 1, "."),
		writeVCF(dir+"/clinvar_20270101.vcf.gz", clinVar+"20270101\n", bases, every, "CLNSIG=Benign"),
		writeVCF(dir+"/clinvar_20270201.vcf.gz", clinVar+"20270201\n", bases, every+1, "CLNSIG=Pathogenic"),
	)
}

// writeVCF writes a record for every so many bases.
func writeVCF(path, meta string, bases []byte, every int, info string) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	packed, _ := bgzf.NewWriterLevel(file, 1, 0) // fails only for an unknown level
	text := bufio.NewWriter(packed)

	fmt.Fprintf(text, "##fileformat=VCFv4.2\n%s#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n", meta)
	for i := 0; i < len(bases); i += every {
		fmt.Fprintf(text, "1\t%d\trs%[1]d\t%c\tT\t.\t.\t%s\n", i+1, bases[i], info)
	}
	return errors.Join(text.Flush(), packed.Close(), file.Close())
}

// cost holds CPU times, and the bytes that the replica has fetched.
type cost struct {
	first, update, spread time.Duration
	traffic               float64
}

// measure prints and returns the cost for one program.
func measure(name, program, inputs string) (c cost, err error) {
	o := &origin{dir: filepath.Join(inputs, name)}
	o.program, o.err = filepath.Abs(program)
	o.err = errors.Join(o.err, os.Mkdir(o.dir, 0o755))

	add := func(file string) time.Duration {
		return o.run("load", "--variants", "../"+file, "--replace-older", "--db", "data/")
	}
	spread := func() time.Duration {
		published := o.run("publish", "--db", "data/", "--key-file", "key")
		words := append([]string{""}, strings.Fields(o.output)...)
		return published + o.run("pull", "data", "--db", "replica/", "--public-key", words[len(words)-1], "--output", "json")
	}

	o.run("load", "--annotation", "../genes.gff3", "--species", "my_species", "--assembly", "v1", "--db", "data/")
	c.first = add("all.vcf.gz")
	add("clinvar_20270101.vcf.gz")
	spread()

	c.update = add("clinvar_20270201.vcf.gz")
	c.spread = spread()
	if o.err != nil {
		return c, o.err
	}

	var pulled struct {
		Transferred float64 `json:"transferred_bytes"`
	}
	err = json.Unmarshal([]byte(o.output), &pulled)
	c.traffic = pulled.Transferred

	fmt.Printf("%-10s %14.1f %10.2f %18.2f %12.2f\n", name, c.first.Seconds(), c.update.Seconds(), c.spread.Seconds(),
		c.traffic/1e6)
	return c, err
}

// origin runs commands in a folder, until one fails.
type origin struct {
	program, dir string
	output       string // of the latest command
	err          error
}

// run returns the CPU time of a command.
func (o *origin) run(args ...string) time.Duration {
	if o.err != nil {
		return 0
	}

	var said strings.Builder
	command := exec.Command(o.program, args...)
	command.Dir, command.Stderr = o.dir, &said

	output, err := command.Output()
	if err != nil {
		o.err = fmt.Errorf("origin %s: %w: %s", strings.Join(args, " "), err, said.String())
		return 0
	}

	o.output = string(output)
	return command.ProcessState.UserTime() + command.ProcessState.SystemTime()
}
