package load

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"

	"mirrornet/pkg/genome/format/fastatext"
	"mirrornet/pkg/genome/format/gff"
	"mirrornet/pkg/genome/format/xreftable"
	"mirrornet/pkg/genome/load/filestart"
	"mirrornet/pkg/genome/reader/vcf"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/redact"
	"mirrornet/pkg/util/words"
)

const maxProbedRow = 4 << 20

// prober reports on the files of a site.
type prober struct {
	client *http.Client
	report func(claim, seen string, err error)
}

// ProbeFile is like [Probe] for one file of a genome. role is annotation, sequence, proteins, xrefs or variants.
// sum is the zero value if the site lists none.
func ProbeFile(ctx context.Context, client *http.Client, at *url.URL, role string, sum sitefetch.Checksum,
	report func(claim, seen string, err error)) {
	dir, name := path.Split(at.Path)
	f := file{name: name, from: at, sum: sum}

	prober{client, report}.file(ctx, path.Base(dir), f, func(text []byte) (string, error) {
		switch role {
		case "annotation":
			return probeAnnotation(ctx, f, text)
		case "sequence":
			return probeFASTA(f, text, fastatext.DNA)
		case "proteins":
			return probeFASTA(f, text, fastatext.Protein)
		case "xrefs":
			return probeXrefs(f, text)
		case "variants":
			return probeVariants(f, text)
		}
		return "", fmt.Errorf("no file of a genome has the role %q", role)
	})
}

// file fetches the start of a file, compares it with the checksum, and gives its first lines to parse.
func (p prober) file(ctx context.Context, dir string, f file, parse func(text []byte) (seen string, err error)) {
	name := dir + "/" + f.name
	readable := name + " begins as the loader expects"

	start, err := filestart.Fetch(ctx, p.client, f.from)
	if err != nil {
		p.report(readable, "", redact.Error(err))
		return
	}

	what, got, listed := compareWithList(f, start)
	if got != listed {
		err = fmt.Errorf("%s has %s, and %s says %s", f.place(), got, f.sum.List, listed)
	}
	if what != "" {
		p.report(name+" has the listed "+what, got, err)
	}

	text, err := start.Lines(decoded)
	if err != nil {
		p.report(readable, "", fmt.Errorf("%s: %w", f.place(), err))
		return
	}

	seen, err := parse(text)
	p.report(readable, seen, err)
}

// compareWithList returns what a file's start tells about its checksum. Of a long file, that is at most the size.
func compareWithList(f file, start filestart.Start) (what, got, listed string) {
	switch {
	case f.hasSum() && start.Whole:
		digest := f.sum.NewDigest()
		digest.Write(start.Data)
		return "checksum", digest.String(), f.sum.String()

	case f.sum.BSD != nil && start.Size >= 0:
		return "size", words.Count((start.Size+1023)/1024, "block"), words.Count(f.sum.BSD.Blocks, "block")
	}
	return "", "", ""
}

// counted describes how much a parser has read. Nothing is an error.
func counted(f file, n int, noun string) (string, error) {
	if n == 0 {
		return "", fmt.Errorf("%s has no %s", f.place(), noun)
	}
	return words.Count(n, noun), nil
}

func probeAnnotation(ctx context.Context, f file, text []byte) (string, error) {
	annotation, err := gff.Read(ctx, bytes.NewReader(text), f.place())
	if err != nil {
		return "", err
	}
	return counted(f, len(annotation.Genes), "gene")
}

func probeFASTA(f file, text []byte, alphabet *fastatext.Alphabet) (string, error) {
	reader := fastatext.NewReader(bytes.NewReader(text), f.place(), alphabet)

	for sequences := 0; ; sequences++ {
		_, err := reader.Next()
		if err == io.EOF {
			return counted(f, sequences, "sequence")
		}
		if err != nil {
			return "", err
		}

		if _, err := io.Copy(io.Discard, reader); err != nil {
			return "", err
		}
	}
}

// probeXrefs reports an odd row, because a load would lose it.
func probeXrefs(f file, text []byte) (string, error) {
	rows := 0
	skipped, err := xreftable.Read(bytes.NewReader(text), f.place(), func(xreftable.Row) error {
		rows++
		return nil
	})

	if err := cmp.Or(err, skipped.FirstOdd); err != nil {
		return "", err
	}
	return counted(f, rows, "row")
}

func probeVariants(f file, text []byte) (string, error) {
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	if _, err := vcf.ParseHeader(lines); err != nil {
		return "", fmt.Errorf("%s: %w", f.place(), err)
	}

	var record vcf.Record
	records := 0
	for i, line := range lines {
		line = strings.TrimRight(line, "\r")
		if line == "" || line[0] == '#' {
			continue
		}

		if err := record.Parse([]byte(line)); err != nil {
			return "", fmt.Errorf("%s:%d: %w", f.place(), i+1, err)
		}
		records++
	}
	return counted(f, records, "record")
}
