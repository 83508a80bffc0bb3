package genevariants

import (
	"cmp"
	"slices"
	"strings"

	"mirrornet/pkg/origin/ensembl"
)

// table is the response.
type table struct {
	GeneID     string     `json:"gene_id"`
	GeneName   string     `json:"gene_name,omitempty"`
	Sequence   string     `json:"seq_region_name"`
	Start      int        `json:"start"`
	End        int        `json:"end"`
	Strand     int        `json:"strand"`
	Assembly   string     `json:"assembly_name,omitempty"`
	Transcript transcript `json:"transcript"`

	Flank         int      `json:"flank"`
	ConsequenceIn string   `json:"consequence_in"`
	Loaded        []string `json:"loaded"`
	IntronicCount *int     `json:"intronic_count,omitempty"`
	Notes         []string `json:"notes,omitempty"`
	Variants      []*row   `json:"variants"`
}

type transcript struct {
	ID        string     `json:"id"`
	Name      string     `json:"name,omitempty"`
	Canonical bool       `json:"canonical,omitzero"`
	MANE      string     `json:"mane,omitempty"`
	RefSeq    string     `json:"refseq,omitempty"`
	Exons     []interval `json:"exons"`
	CDS       *interval  `json:"cds,omitempty"`
}

const maneSelect = "MANE Select"

// setMANE reads an attribute such as MANE_Select, whose value is the RefSeq accession.
func (t *transcript) setMANE(code, accession string) {
	t.MANE, t.RefSeq = strings.ReplaceAll(code, "_", " "), accession
}

type interval struct {
	Start int `json:"start"`
	End   int `json:"end"`
}

func byStart(a, b interval) int { return cmp.Compare(a.Start, b.Start) }

// newTable describes a gene by the transcript that a call asks for. It returns the intervals whose variants get rows.
func newTable(c ensembl.Call, gene table, transcripts []transcript) (*table, []interval, error) {
	chosen, err := choose(transcripts, strings.TrimSpace(c.Query.Get("transcript")), gene.GeneID)
	if err != nil {
		return nil, nil, err
	}

	slices.SortFunc(chosen.Exons, byStart)
	gene.Transcript = chosen
	gene.Flank = flank
	gene.Loaded = []string{}
	return &gene, aroundExons(transcripts), nil
}

// checkExtent refuses a gene for which no table can be made.
func (t *table) checkExtent(limits ensembl.Limits) error {
	if t.Start > t.End {
		return ensembl.BadRequest("The gene %s crosses the origin of the circular sequence %s, so its consequences "+
			"cannot be predicted. /overlap/id lists its variants", t.GeneID, t.Sequence)
	}

	length, longest := int64(t.End-t.Start+1), limits.WithDefaults().Overlap
	if length > longest {
		return ensembl.BadRequest("The gene %s has %d bases, but the limit is %d. Request its variants in parts from "+
			"/overlap/region", t.GeneID, length, longest)
	}
	return nil
}

// choose returns the wanted transcript, or else the MANE Select, the canonical or the first one.
func choose(transcripts []transcript, wanted, geneID string) (transcript, error) {
	if len(transcripts) == 0 {
		return transcript{}, ensembl.BadRequest("The gene %s has no transcript with exons. /overlap/id lists its variants",
			geneID)
	}

	find := func(is func(transcript) bool) int { return slices.IndexFunc(transcripts, is) }
	withID := func(id string) int { return find(func(t transcript) bool { return strings.EqualFold(t.ID, id) }) }

	usual := find(func(t transcript) bool { return t.MANE == maneSelect })
	if usual < 0 {
		usual = max(find(func(t transcript) bool { return t.Canonical }), 0)
	}
	if wanted == "" {
		return transcripts[usual], nil
	}

	i := withID(wanted)
	if unversioned, hasVersion := strings.CutSuffix(strings.TrimRight(wanted, "0123456789"), "."); i < 0 && hasVersion {
		i = withID(unversioned)
	}
	if i < 0 {
		return transcript{}, ensembl.BadRequest("The gene %s has no table for the transcript '%.100s'. Write the stable "+
			"ID of one of its transcripts, such as %s", geneID, wanted, transcripts[usual].ID)
	}
	return transcripts[i], nil
}

// aroundExons returns the exons of all transcripts with their flanks, sorted and joined where they touch.
func aroundExons(transcripts []transcript) (joined []interval) {
	var all []interval
	for _, t := range transcripts {
		for _, exon := range t.Exons {
			all = append(all, interval{max(exon.Start-flank, 1), exon.End + flank})
		}
	}

	slices.SortFunc(all, byStart)
	return join(all, 0)
}

// join joins sorted intervals that have at most gap bases between them.
func join(sorted []interval, gap int) (joined []interval) {
	for _, next := range sorted {
		last := len(joined) - 1
		if last >= 0 && next.Start-joined[last].End-1 <= gap {
			joined[last].End = max(joined[last].End, next.End)
		} else {
			joined = append(joined, next)
		}
	}
	return joined
}

// firstOverlapped returns the index of the first of some sorted intervals that a variant overlaps, or -1. An insertion
// must lie inside an interval.
func firstOverlapped(sorted []interval, start, end int) int {
	i, _ := slices.BinarySearchFunc(sorted, start, func(x interval, start int) int { return cmp.Compare(x.End, start) })
	if i == len(sorted) || end < sorted[i].Start {
		return -1
	}
	return i
}

// setRows sets the rows, and names the evidence that they or the species have.
func (t *table) setRows(rows []*row, frequencies, clinical bool) {
	t.Variants = rows

	if frequencies || slices.ContainsFunc(rows, func(r *row) bool { return r.Frequency != nil }) {
		t.Loaded = append(t.Loaded, "frequency")
	}
	if clinical || slices.ContainsFunc(rows, func(r *row) bool { return len(r.Clinical) > 0 }) {
		t.Loaded = append(t.Loaded, "clinical_significance")
	}
}

func unknownGene(name string) error {
	return ensembl.BadRequest("No gene has the ID or symbol '%.100s'. /search finds genes by other names", name)
}
