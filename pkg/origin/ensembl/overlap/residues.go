package overlap

import (
	"context"
	"strconv"

	"mirrornet/pkg/genome/reader/feature"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl"
)

// residueFeature is a feature of a protein.
type residueFeature interface {
	// Fields writes the feature's fields.
	Fields(*Fields)
	// bed returns the BED columns. ok is false if the Perl server cannot write this type as BED.
	bed() (start, end int64, name string, ok bool)
}

type residueGroup struct {
	kind string
	list []residueFeature
}

// residueFeatures holds a protein's features, grouped by type.
type residueFeatures []residueGroup

// values returns the features as a list that the origin can encode.
func (groups residueFeatures) values() []*typed {
	list := []*typed{}
	for _, group := range groups {
		all := make([]typed, len(group.list))
		for i, f := range group.list {
			all[i] = typed{kind: group.kind, feature: f}
			list = append(list, &all[i])
		}
	}
	return list
}

// appendBED writes the features as BED, on the protein as a sequence.
func (groups residueFeatures) appendBED(protein string) ([]byte, error) {
	b := []byte{}
	for _, group := range groups {
		for _, f := range group.list {
			start, end, name, ok := f.bed()
			if !ok {
				return nil, ensembl.BadRequest("Features of type %s cannot be written as BED", group.kind)
			}
			b = append(b, protein...)
			b = append(b, '\t')
			b = strconv.AppendInt(b, start-1, 10)
			b = append(b, '\t')
			b = strconv.AppendInt(b, end, 10)
			b = append(b, '\t')
			b = append(b, name...)
			b = append(b, "\t1000\t+\n"...)
		}
	}
	return b, nil
}

// appendGFF3 returns the GFF3 header. Like the Perl server, it fails if there are any features.
func (p *protein) appendGFF3(ctx context.Context, all residueFeatures) ([]byte, error) {
	for _, group := range all {
		if len(group.list) > 0 {
			return nil, ensembl.BadRequest("Features of type %s cannot be written as GFF3", group.kind)
		}
	}
	length, err := p.length(ctx)
	if err != nil {
		return nil, err
	}
	b := []byte("##gff-version 3\n##sequence-region   ")
	b = append(b, p.StableID...)
	b = append(b, " 1 "...)
	b = strconv.AppendInt(b, length, 10)
	return append(b, '\n'), nil
}

// domain is a protein feature that an analysis predicted.
type domain struct {
	*feature.Domain
	protein *protein
}

func (d *domain) Fields(f *Fields) {
	f.Text("id", d.Hit)
	f.Int("start", d.Start)
	f.Int("end", d.End)
	f.Text("seq_region_name", d.protein.StableID)
	f.Text("Parent", d.protein.transcript.StableID)
	f.Nullable("type", d.Database)
	description := d.InterProText
	if description == "" || description == "0" {
		description = d.HitDescription
	}
	f.Text("description", description)
	f.Text("interpro", d.InterPro)
	f.Text("hseqname", d.Hit)
	f.Int("hit_start", d.HitStart)
	f.Int("hit_end", d.HitEnd)
	f.Text("cigar_string", d.Cigar)
	f.Nullable("align_type", d.AlignType)
	f.Int("translation_id", d.Protein)
}

func (d *domain) bed() (start, end int64, name string, ok bool) { return d.Start, d.End, d.Hit, true }

// splitCodon is a residue whose codon spans two exons.
type splitCodon struct {
	at      int64
	protein *protein
}

func (c *splitCodon) Fields(f *Fields) {
	f.Int("start", c.at)
	f.Int("end", c.at)
	f.Text("seq_region_name", c.protein.StableID)
}

func (c *splitCodon) bed() (start, end int64, name string, ok bool) { return 0, 0, "", false }

// codingExon is the range of residues that an exon encodes.
type codingExon struct {
	feature.CodingExon
	rank    int
	protein *protein
}

func (e *codingExon) Fields(f *Fields) {
	f.Text("id", e.StableID)
	f.Int("start", e.First)
	f.Int("end", e.Last)
	f.Int("rank", int64(e.rank))
	f.Text("seq_region_name", e.protein.StableID)
}

func (e *codingExon) bed() (start, end int64, name string, ok bool) { return 0, 0, "", false }

// effect is a variant's consequence for the protein.
type effect struct {
	*variation.Effect
	variant        *variation.Variant
	protein        *protein
	sift, polyphen *float64
}

func (e *effect) Fields(f *Fields) {
	f.Text("id", e.variant.Name)
	f.Int("start", e.ProteinStart)
	f.Int("end", e.ProteinEnd)
	f.Text("seq_region_name", e.protein.StableID)
	f.Text("translation", e.protein.StableID)
	f.Text("Parent", e.protein.transcript.StableID)
	f.Text("type", e.Consequence)
	f.Text("allele", e.variant.Alleles)
	f.Text("codons", e.Codons(e.protein.transcript.CodonPosition(e.CDNAStart)))
	f.Text("residues", e.Peptides())
	optional(f, "sift", e.sift)
	optional(f, "polyphen", e.polyphen)
	optional(f, "minor_allele_frequency", e.variant.Frequency)
	f.List("clinical_significance", e.variant.Clinical)
}

// bed returns only the variant's first residue, as the Perl server does.
func (e *effect) bed() (start, end int64, name string, ok bool) {
	return e.ProteinStart, e.ProteinStart, e.variant.Name, true
}

func optional(f *Fields, key string, value *float64) {
	if value == nil {
		f.Null(key)
	} else {
		f.Float(key, *value)
	}
}
