package genomes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// gene describes a coding gene as its annotation file has it.
type gene struct {
	id, symbol string
	transcript string // "" if the file has no transcript row
	sequence   string
	startCodon int // position of its first base
	strand     int
}

// feature is a response of /lookup or an element of one of /overlap.
type feature struct {
	ID, Biotype string
	Strand      int
	Exon        []feature
	Start, End  int
	Length      int
	Transcript  []feature
	Translation *feature
}

// checkEndpoints follows a gene through the endpoints.
func checkEndpoints(t *testing.T, s server, g gene) {
	t.Helper()

	quoted := strconv.Quote(g.id)
	interval := fmt.Sprintf("%s:%d-%d", g.sequence, g.startCodon-1, g.startCodon+1)
	s.expect(t, "/info/species", 200, species, assembly)
	s.expect(t, "/info/assembly/"+species, 200, assembly, strconv.Quote(strings.TrimPrefix(g.sequence, "chr")))
	s.expect(t, "/info/assembly/"+species+"/"+g.sequence, 200, assembly)
	s.expect(t, "/info/biotypes/"+species, 200, "protein_coding")
	s.expect(t, "/lookup/id/"+g.id, 200, `"Gene"`, strconv.Quote(g.symbol), `"protein_coding"`)
	s.expect(t, "/lookup/symbol/"+species+"/"+g.symbol, 200, quoted)
	s.expect(t, "/xrefs/symbol/"+species+"/"+g.symbol, 200, quoted)
	s.expect(t, "/xrefs/id/"+g.id, 200, strconv.Quote(g.symbol))
	s.expect(t, "/overlap/region/"+species+"/"+interval+"?feature=gene", 200, quoted)

	id := cmp.Or(g.transcript, get[feature](t, s, "/lookup/id/"+g.id+"?expand=1").Transcript[0].ID)
	transcript := get[feature](t, s, "/lookup/id/"+id+"?expand=1&object_type=transcript")
	protein := transcript.Translation
	if protein == nil {
		t.Fatalf("%s has no translation", id)
	}

	residues := get[sequence](t, s, "/sequence/id/"+protein.ID+"?object_type=translation").Seq
	if len(residues) != protein.Length {
		t.Fatalf("%s has %d residues, and /lookup says %d", protein.ID, len(residues), protein.Length)
	}
	s.expect(t, "/sequence/id/"+protein.ID+"?object_type=translation&start=2&end=9", 200, strconv.Quote(residues[1:9]))
	s.expect(t, "/sequence/id/"+id+"?type=cds", 200, `"seq":"ATG`)
	s.expect(t, "/overlap/id/"+g.id+"?feature=cds", 200, strconv.Quote(transcript.ID), strconv.Quote(protein.ID))
	s.expect(t, "/overlap/translation/"+protein.ID+"?feature=translation_exon", 200, `"start":1`)
	s.expect(t, "/map/cds/"+id+"/1..1", 200, fmt.Sprintf(`"start":%d,"strand":%d`, g.startCodon, g.strand))
	s.expect(t, "/map/translation/"+protein.ID+"/1..1", 200, strconv.Itoa(g.startCodon+2*g.strand))
	s.expect(t, vep+"/hgvs/"+id+":c.2T>C", 200, "start_lost", fmt.Sprintf(`"start":%d`, g.startCodon+g.strand))

	checkNames(t, s, id)
}

// checkNames turns an inner methionine of a transcript into threonine. VEP and the recoder must read each name that
// they write for this variant.
func checkNames(t *testing.T, s server, transcript string, warningCodes ...string) {
	t.Helper()

	protein := get[sequence](t, s, "/sequence/id/"+transcript+"?type=protein")
	residue := strings.LastIndexByte(protein.Seq, 'M') + 1
	onCDS, onProtein := fmt.Sprintf(":c.%dT>C", 3*residue-1), fmt.Sprintf(":p.Met%dThr", residue)

	first := get[[]prediction](t, s, vep+"/hgvs/"+transcript+onCDS+"?hgvs=1")[0]
	i := slices.IndexFunc(first.Transcripts, func(c consequence) bool { return strings.HasPrefix(c.HGVSc, transcript) })
	if i < 0 || !slices.Equal(first.WarningCodes, warningCodes) {
		t.Fatalf("%s%s gives %+v", transcript, onCDS, first)
	}
	c := first.Transcripts[i]
	if !strings.HasSuffix(c.HGVSc, onCDS) || !strings.HasSuffix(c.HGVSp, onProtein) {
		t.Fatalf("%s%s gives %+v, want %s", transcript, onCDS, c, onProtein)
	}

	const recoder = "/variant_recoder/" + species + "/"
	names := []string{c.HGVSc, c.HGVSp, protein.ID + onProtein}
	for key, text := range get[[]map[string]json.RawMessage](t, s, recoder+c.HGVSc)[0] {
		if len(warningCodes) > 0 && strings.HasPrefix(key, "warning") {
			continue
		}

		var allele struct{ HGVSg, SPDI []string }
		if err := json.Unmarshal(text, &allele); err != nil || len(allele.HGVSg) == 0 || len(allele.SPDI) == 0 {
			t.Fatalf("recoding %s gives %s: %s", c.HGVSc, key, text)
		}
		names = append(names, allele.HGVSg...)
		s.expect(t, recoder+url.PathEscape(allele.SPDI[0]), 200, c.HGVSp)
	}

	for _, name := range names {
		s.expect(t, vep+"/hgvs/"+url.PathEscape(name)+"?hgvs=1", 200, fmt.Sprintf(`"start":%d`, first.Start), c.HGVSp)
		s.expect(t, recoder+url.PathEscape(name), 200, c.HGVSp)
	}
}
