package homology

import (
	"context"
	"strconv"

	"mirrornet/pkg/genome/reader/compara"
	"mirrornet/pkg/genome/reader/compara/homology"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/member"
	"mirrornet/pkg/origin/ensembl/shared/optional"
)

type homologyList struct {
	Data []geneHomologies `json:"data"`
}

type geneHomologies struct {
	ID         string         `json:"id"`
	Homologies []fullHomology `json:"homologies"`
}

type relation struct {
	Type   string  `json:"type"`
	Level  *string `json:"taxonomy_level"`
	Method string  `json:"method_link_type"`
}

type fullHomology struct {
	relation
	Ratio  *ensembl.Number  `json:"dn_ds"`
	Source alignedHomologue `json:"source"`
	Target alignedHomologue `json:"target"`
}

type homologue struct {
	ID      string `json:"id"`
	Protein string `json:"protein_id"`
	Species string `json:"species"`
}

type alignedHomologue struct {
	homologue
	Taxon    int64    `json:"taxon_id,omitempty"`
	Identity float64  `json:"perc_id"`
	Positive float64  `json:"perc_pos"`
	Cigar    **string `json:"cigar_line,omitempty"` // null if it is requested but unknown
	Aligned  string   `json:"align_seq,omitempty"`
	Sequence string   `json:"seq,omitempty"`
}

type condensedHomologyList struct {
	Data []condensedGeneHomologies `json:"data"`
}

type condensedGeneHomologies struct {
	ID         string              `json:"id"`
	Homologies []condensedHomology `json:"homologies"`
}

type condensedHomology struct {
	relation
	homologue
}

func relationOf(h *homology.Homology) relation {
	r := relation{Type: h.Type, Method: h.Method}
	if h.Ancestor != nil {
		r.Level = &h.Ancestor.Name
	}
	return r
}

func homologueOf(s homology.Side) homologue { return homologue{s.GeneID, s.StableID, s.Genome.Name} }

// ratio returns dN/dS with five decimals, or "" if it is undefined.
func ratio(h *homology.Homology) string {
	if h.DN == nil || h.DS == nil || *h.DS == 0 {
		return ""
	}
	return strconv.FormatFloat(*h.DN / *h.DS, 'f', 5, 64)
}

func condensed(genes []gene) condensedHomologyList {
	data := make([]condensedGeneHomologies, len(genes))
	for i, g := range genes {
		data[i] = condensedGeneHomologies{g.id, make([]condensedHomology, len(g.list))}
		for j, h := range g.list {
			data[i].Homologies[j] = condensedHomology{relationOf(h), homologueOf(h.Target)}
		}
	}
	return condensedHomologyList{data}
}

// layout builds one response in the full format.
type layout struct {
	sequence       string
	aligned, cigar bool

	sequences compara.Sequences // of the current gene
	letters   int
}

func newLayout(c ensembl.Call) *layout {
	return &layout{sequence: member.Option(c, "sequence"), aligned: member.Enabled(c, "aligned"),
		cigar: member.Enabled(c, "cigar_line")}
}

func (l *layout) full(ctx context.Context, db *compara.DB, genes []gene) (out homologyList, err error) {
	out.Data = make([]geneHomologies, len(genes))
	for i, g := range genes {
		if l.sequence != "none" {
			if l.sequences, err = homology.Sequences(ctx, db, g.list, l.sequence != "protein"); err != nil {
				return out, err
			}
		}
		out.Data[i] = geneHomologies{g.id, make([]fullHomology, len(g.list))}
		for j, h := range g.list {
			if out.Data[i].Homologies[j], err = l.pair(h); err != nil {
				return out, err
			}
		}
	}
	return out, nil
}

func (l *layout) pair(h *homology.Homology) (out fullHomology, err error) {
	out.relation = relationOf(h)
	if text := ratio(h); text != "" {
		rounded, _ := strconv.ParseFloat(text, 64)
		out.Ratio = new(ensembl.Number(rounded))
	}
	if out.Source, err = l.side(h.Source); err == nil {
		out.Target, err = l.side(h.Target)
	}
	return out, err
}

func (l *layout) side(s homology.Side) (out alignedHomologue, err error) {
	out = alignedHomologue{homologue: homologueOf(s), Taxon: s.Genome.TaxonID, Identity: s.Identity, Positive: s.Positive}
	if l.cigar {
		out.Cigar = new(optional.NonZero(s.Cigar))
	}
	switch {
	case l.sequence == "none":
	case l.aligned && s.Cigar != "":
		out.Aligned, err = l.sequences.Of(s.Member, s.Cigar)
	default:
		out.Sequence, err = l.sequences.Of(s.Member, "")
	}
	l.letters += len(out.Aligned) + len(out.Sequence)
	if l.letters > compara.MaxLetters {
		err = ensembl.BadRequest("The sequences exceed %d letters. Add target_species or sequence=none",
			compara.MaxLetters)
	}
	return out, err
}
