package oracle

import (
	"cmp"
	"encoding/json/v2"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// readViruses joins the viruses into one genome, whose files last until t ends.
func readViruses(t *testing.T) dataSet {
	t.Helper()

	files, err := filepath.Glob(filepath.Join(genomeFile(t, "viruses"), "*.gff3.gz"))
	must(t, err)

	fasta, gff := "", "##gff-version 3\n"
	for _, file := range files {
		fasta += strings.TrimSpace(unpack(t, strings.TrimSuffix(file, "gff3.gz")+"fa.gz")) + "\n"
		for line := range strings.Lines(unpack(t, file)) {
			if strings.Count(line, "\t") == 8 {
				gff += strings.TrimSpace(line) + "\n"
			}
		}
	}

	folder := t.TempDir()
	return dataSet{
		annotation: writeFile(t, filepath.Join(folder, "viruses.gff3"), gff),
		fasta:      writeFile(t, filepath.Join(folder, "viruses.fa"), fasta),
		genome:     readGFF3(t, fasta, gff),
	}
}

func gff3Attribute(attributes, name string) string {
	_, rest, _ := strings.Cut(";"+strings.TrimSpace(attributes), ";"+name+"=")
	value, _, _ := strings.Cut(rest, ";")
	return value
}

var translExceptPattern = regexp.MustCompile(`transl_except=\(pos:(\d+)\.\.\d+%2Caa:(\w+)\)`)

// readGFF3 reads the coding transcripts of NCBI's GFF3. The CDS rows of one ID are a transcript. They are its exons,
// unless their parent has some.
func readGFF3(t *testing.T, fasta, gff string) *genome {
	t.Helper()

	g := newGenome(fasta)
	exons, rows := map[string][]feature{}, map[*transcript][]feature{}
	for line := range strings.Lines(gff) {
		if strings.HasPrefix(line, "#") {
			continue
		}

		on, f := g.readFeature(t, line)
		parent := gff3Attribute(f.attributes, "Parent")
		switch f.kind {
		case "exon":
			exons[parent] = append(exons[parent], f)
		case "CDS":
			id := gff3Attribute(f.attributes, "ID")
			tr := g.transcriptOf(cmp.Or(id, fmt.Sprint(on.name, f.span)), parent, on)
			rows[tr] = append(rows[tr], f)
		}
	}

	for _, tr := range g.transcripts {
		own := exons[tr.gene]
		if own == nil {
			own = rows[tr]
		}
		tr.join(own)

		cds := rows[tr]
		slices.SortFunc(cds, func(a, b feature) int { return a.start - b.start })
		tr.cds, tr.phase = span{tr.offset(cds[0].start), tr.offset(cds[len(cds)-1].end)}, cds[0].phase
		tr.hasStart = tr.on.code.mayStart(tr.cdna[tr.cds.start:])
		tr.hasStop = tr.on.code.residue(tr.cdna[tr.cds.end-3:]) == '*'

		if except := translExceptPattern.FindStringSubmatch(cds[0].attributes); except != nil {
			first, _ := strconv.Atoi(except[1])
			tr.recode(first-1, residueLetters[except[2]])
		}
		g.finish(t, tr)
	}
	return g
}

// adoptIDs gives the transcripts the IDs that a server has for the same CDS, since the files name none.
func (g *genome) adoptIDs(t *testing.T, handler http.Handler) {
	t.Helper()

	ids := map[edit]string{}
	for name, on := range g.chromosomes {
		target := fmt.Sprintf("/overlap/region/%s/%s:1-%d?feature=cds", species, name, len(on.bases))
		request := httptest.NewRequestWithContext(t.Context(), http.MethodGet, target, nil)
		request.Header.Set("Accept", "application/json")
		response := httptest.NewRecorder()
		handler.ServeHTTP(response, request)

		var rows []struct {
			Parent string `json:"Parent"`
			Start  int    `json:"start"`
			End    int    `json:"end"`
		}
		must(t, json.Unmarshal(response.Body.Bytes(), &rows))

		extents := map[string]span{}
		for _, row := range rows {
			known := cmp.Or(extents[row.Parent], span{row.Start - 1, row.End})
			extents[row.Parent] = span{min(known.start, row.Start-1), max(known.end, row.End)}
		}
		for id, extent := range extents {
			ids[edit{on: on, span: extent}] = id
		}
	}

	for _, tr := range g.transcripts {
		extent := edit{on: tr.on, span: span{tr.position(tr.cds.start), tr.position(tr.cds.end-1) + 1}}.forward()
		if ids[extent] == "" {
			t.Errorf("the server has no CDS like %s", tr.id)
		}
		tr.id = ids[extent]
	}
}
