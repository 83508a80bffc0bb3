package homology

import (
	"slices"
	"strconv"

	"mirrornet/pkg/origin/ensembl"
)

// AppendJSON implements [ensembl.JSONAppender]. It writes the fields that the struct tags declare.
func (l homologyList) AppendJSON(b []byte) []byte {
	b = append(b, `{"data":[`...)
	for i, g := range l.Data {
		if i > 0 {
			b = append(b, ',')
		}
		size := 64
		for _, h := range g.Homologies {
			size += h.Source.size() + h.Target.size()
		}
		b = append(appendField(slices.Grow(b, size), `{"id":`, &g.ID), `,"homologies":[`...)
		for j := range g.Homologies {
			if j > 0 {
				b = append(b, ',')
			}
			b = g.Homologies[j].append(b)
		}
		b = append(b, "]}"...)
	}
	return append(b, "]}"...)
}

func (h *fullHomology) append(b []byte) []byte {
	b = appendField(b, `{"type":`, &h.Type)
	b = appendField(b, `,"taxonomy_level":`, h.Level)
	b = appendField(b, `,"method_link_type":`, &h.Method)
	if h.Ratio == nil {
		b = append(b, `,"dn_ds":null`...)
	} else {
		b = ensembl.AppendNumber(append(b, `,"dn_ds":`...), float64(*h.Ratio))
	}
	b = h.Source.append(append(b, `,"source":`...))
	return append(h.Target.append(append(b, `,"target":`...)), '}')
}

// size estimates the JSON of one side and of half the common fields, in bytes.
func (h *alignedHomologue) size() int { return 256 + (len(h.Aligned)+len(h.Sequence))*9/8 }

func (h *alignedHomologue) append(b []byte) []byte {
	b = appendField(b, `{"id":`, &h.ID)
	b = appendField(b, `,"protein_id":`, &h.Protein)
	b = appendField(b, `,"species":`, &h.Species)
	if h.Taxon != 0 {
		b = strconv.AppendInt(append(b, `,"taxon_id":`...), h.Taxon, 10)
	}
	b = ensembl.AppendNumber(append(b, `,"perc_id":`...), h.Identity)
	b = ensembl.AppendNumber(append(b, `,"perc_pos":`...), h.Positive)
	if h.Cigar != nil {
		b = appendField(b, `,"cigar_line":`, *h.Cigar)
	}
	if h.Aligned != "" {
		b = appendField(b, `,"align_seq":`, &h.Aligned)
	}
	if h.Sequence != "" {
		b = appendField(b, `,"seq":`, &h.Sequence)
	}
	return append(b, '}')
}

// appendField appends prefix, and then value or null.
func appendField(b []byte, prefix string, value *string) []byte {
	b = append(b, prefix...)
	if value == nil {
		return append(b, "null"...)
	}
	return ensembl.AppendText(b, *value)
}
