package ga4gh

import (
	"context"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/ontology"
)

// gaFeature is a gene, transcript, exon, protein or coding region. completeFeatures adds the fields that need queries.
type gaFeature struct {
	ID            string         `json:"id"`
	ParentID      string         `json:"parentId"`
	ChildIDs      []string       `json:"childIds"`
	SetID         string         `json:"featureSetId"`
	Type          gaOntologyTerm `json:"featureType"`
	ReferenceName *string        `json:"referenceName"`
	Start         int64          `json:"start"`
	End           int64          `json:"end"`
	Strand        *string        `json:"strand"`
	Attributes    any            `json:"attributes,omitempty"` // values for a protein, and otherwise {"vals": values}

	table  string // "" for a coding region
	row    int64
	values info
}

func newLocated(table string, row int64, stableID string, version *int64, at assembly.Slice) *gaFeature {
	values := info{"version": {nil}}
	if version != nil {
		values["version"][0] = strconv.FormatInt(*version, 10)
	}

	strand := "POS_STRAND"
	if at.Strand < 0 {
		strand = "NEG_STRAND"
	}
	return &gaFeature{ID: versioned(stableID, version), ChildIDs: []string{}, Type: gaOntologyTerm{Term: table},
		ReferenceName: &at.On.Name, Start: at.Start - 1, End: at.End, Strand: &strand,
		Attributes: map[string]info{"vals": values}, table: table, row: row, values: values}
}

func (f *gaFeature) named(name, biotype, source string) *gaFeature {
	f.values["biotype"], f.values["source"] = []any{biotype}, []any{source}
	if name != "" {
		f.values["external_name"] = []any{name}
	}
	return f
}

func newGene(g *feature.Gene) *gaFeature {
	return newLocated("gene", g.ID, g.StableID, g.Version, g.At).named(g.Name, g.Biotype, g.Source)
}

func newTranscript(t *feature.Transcript) *gaFeature {
	return newLocated("transcript", t.ID, t.StableID, t.Version, t.At).named(t.Name, t.Biotype, t.Source)
}

func newExon(exon *feature.Exon) *gaFeature {
	return newLocated("exon", exon.ID, exon.StableID, exon.Version, exon.At)
}

func newProtein(p feature.Protein) *gaFeature {
	values := info{"version": {p.Version}}
	return &gaFeature{ID: p.StableID, ParentID: p.Transcript.StableID, ChildIDs: []string{},
		Type: gaOntologyTerm{Term: "polypeptide"}, Start: p.GenomicStart() - 1, End: p.GenomicEnd(), Attributes: values,
		table: "translation", row: p.ID, values: values}
}

func codingRegions(t *feature.Transcript) (list []*gaFeature) {
	parent, p := versioned(t.StableID, t.Version), t.Translation
	for _, x := range t.Exons {
		if start, end := max(x.At.Start, p.GenomicStart()), min(x.At.End, p.GenomicEnd()); start <= end {
			list = append(list, &gaFeature{ID: parent + "." + strconv.FormatInt(start, 10), ParentID: parent,
				ChildIDs: []string{versioned(p.StableID, p.Version)}, Type: gaOntologyTerm{Term: "CDS_region"},
				Start: start - 1, End: end})
		}
	}
	return list
}

// completeFeatures adds ontology terms, metadata, parents and children with a few queries per feature type.
func completeFeatures(ctx context.Context, genome *genomedb.Registry, core *feature.Reader, all []*gaFeature) error {
	byTable := map[string][]*gaFeature{}
	for _, f := range all {
		byTable[f.table] = append(byTable[f.table], f)
	}
	for table, list := range byTable {
		term, err := findTerm(ctx, genome, list[0].Type.Term)
		if err == nil && table != "" {
			err = addMetadata(ctx, core, table, list)
		}
		if err != nil {
			return err
		}
		for _, f := range list {
			f.Type, f.SetID = term, releaseID(core.DB)
		}
	}
	if err := relateGenes(ctx, core, byTable["gene"]); err != nil {
		return err
	}
	return relateTranscripts(ctx, core, byTable["transcript"])
}

// findTerm looks up a Sequence Ontology term. Without an ontology database, the result has only the name.
func findTerm(ctx context.Context, genome *genomedb.Registry, name string) (gaOntologyTerm, error) {
	term := gaOntologyTerm{Term: name}
	r, err := ontology.Open(genome)
	if err != nil {
		genomedb.TraceOf(ctx).Want("ontology")
		return term, nil
	}
	term.ID, term.SourceVersion, err = r.Accession(ctx, "SO", name)
	if term.ID != nil {
		term.SourceName = new("SO")
	}
	return term, err
}

func addMetadata(ctx context.Context, core *feature.Reader, table string, list []*gaFeature) error {
	var rows []int64
	for _, f := range list {
		rows = append(rows, f.row)
	}
	metadata, err := core.Metadata(ctx, table, rows)
	if err != nil {
		return err
	}
	for _, f := range list {
		m := metadata[f.row]
		f.values["created"], f.values["updated"] = []any{m.Created}, []any{m.Modified}
		for name, value := range m.Attributes {
			private := strings.Contains(name, "Author email address") || strings.Contains(name, "Hidden Remark")
			name = strings.ToLower(name)
			if !private && f.values[name] == nil {
				f.values[name] = []any{value}
			}
		}
	}
	return nil
}

func relateGenes(ctx context.Context, core *feature.Reader, list []*gaFeature) error {
	var genes []*feature.Gene
	for _, f := range list {
		genes = append(genes, &feature.Gene{ID: f.row})
	}
	transcripts, err := core.TranscriptsOf(ctx, genes)
	for _, f := range list {
		f.ChildIDs = nil // the Perl server returns null for a gene without transcripts
		for _, t := range transcripts[f.row] {
			f.ChildIDs = append(f.ChildIDs, versioned(t.StableID, t.Version))
		}
	}
	return err
}

func relateTranscripts(ctx context.Context, core *feature.Reader, list []*gaFeature) error {
	var ids, geneIDs []string
	for _, f := range list {
		ids = append(ids, f.ID)
	}
	transcripts, err := core.TranscriptsByID(ctx, ids)
	if err != nil {
		return err
	}
	for _, t := range transcripts {
		geneIDs = append(geneIDs, t.Gene)
	}
	genes, err := core.GenesByID(ctx, geneIDs)
	for _, f := range list {
		t := transcripts[f.ID]
		if t == nil { // it has no stable ID
			continue
		}
		if g := genes[t.Gene]; g != nil {
			f.ParentID = versioned(g.StableID, g.Version)
		}
		for _, x := range t.Exons {
			f.ChildIDs = append(f.ChildIDs, versioned(x.StableID, x.Version))
		}
		if p := t.Translation; p != nil {
			f.ChildIDs = append(f.ChildIDs, versioned(p.StableID, p.Version))
		}
	}
	return err
}
