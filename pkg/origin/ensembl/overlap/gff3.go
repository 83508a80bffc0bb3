package overlap

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strconv"
	"strings"
)

// named lists GFF3's predefined attributes in output order.
var named = []string{"id", "Name", "Alias", "Parent", "Target", "Gap", "Derives_from", "Note", "Dbxref",
	"Ontology_term", "Is_circular"}

// columns lists the fields that are never written as attributes.
var columns = []string{"seq_region_start", "seq_region_name", "start", "end", "strand", "phase", "score", "source",
	"type"}

// writeGFF3 writes features as GFF3, as the Perl server does.
func writeGFF3(ctx context.Context, w io.Writer, q *query, all []featureGroup) error {
	b := []byte("##gff-version 3\n##sequence-region   ")
	b = appendColumn(b, q.Slice.On.Name)
	b = append(b, ' ')
	b = strconv.AppendInt(b, q.Slice.Start, 10)
	b = append(b, ' ')
	b = strconv.AppendInt(b, q.Slice.End, 10)
	if _, err := w.Write(append(b, '\n')); err != nil {
		return err
	}
	f := Fields{keep: true}
	for _, group := range all {
		err := group.all.each(ctx, func(feature Feature) error {
			f.kept = f.kept[:0]
			feature.Fields(&f)
			b = appendLine(b[:0], feature, f.kept, cmp.Or(q.GFF3Source, "."))
			_, err := w.Write(b)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func appendLine(b []byte, f Feature, fields []gff3Field, source string) []byte {
	p, term := f.Place(), f.Term()
	column := func(key, missing string) {
		value := missing
		if i := slices.IndexFunc(fields, func(k gff3Field) bool { return k.key == key }); i >= 0 {
			value = fields[i].text
		}
		b = appendColumn(b, value)
		b = append(b, '\t')
	}

	column("seq_region_name", "?")
	if term.NoSource {
		source = ""
	}
	column("source", cmp.Or(term.Source, source))
	b = appendColumn(b, term.Name)
	b = append(b, '\t')

	start, end := p.Start, p.End
	if start > end {
		if p.Circle > 0 {
			end += p.Circle
		} else {
			end = start
		}
	}
	b = strconv.AppendInt(b, start, 10)
	b = append(b, '\t')
	b = strconv.AppendInt(b, end, 10)
	b = append(b, '\t')

	column("score", ".")
	b = append(b, strand(fields)...)
	b = append(b, '\t')
	column("phase", ".")
	return append(appendAttributes(b, term, fields), '\n')
}

func strand(fields []gff3Field) string {
	for _, k := range fields {
		if k.key == "strand" {
			switch k.text {
			case "1":
				return "+"
			case "-1":
				return "-"
			case "0":
				return "."
			}
			return ""
		}
	}
	return "?"
}

// appendAttributes writes column 9: the predefined attributes, then the others sorted by name.
func appendAttributes(b []byte, term Term, fields []gff3Field) []byte {
	start := len(b)
	separate := func() {
		if len(b) > start {
			b = append(b, ';')
		}
	}

	for _, key := range named {
		i := slices.IndexFunc(fields, func(k gff3Field) bool { return k.key == key })
		if i < 0 || (fields[i].list == nil && (fields[i].text == "" || fields[i].text == "0")) {
			continue
		}
		k := fields[i]
		switch key {
		case "id":
			key = "ID"
			prefix := cmp.Or(term.Prefix, term.Name+":")
			if term.IDIsName {
				key, prefix = "Name", ""
			}
			k.text = prefix + k.text
		case "Parent":
			k.text = term.Parent + k.text
		}

		separate()
		b = appendAttribute(b, key, k)
	}

	rest := make([]gff3Field, 0, len(fields))
	for _, k := range fields {
		written := slices.Contains(named, k.key) || slices.Contains(columns, k.key)
		empty := k.null || (k.list != nil && len(k.list) == 0)
		if !written && !empty {
			rest = append(rest, k)
		}
	}

	slices.SortStableFunc(rest, func(x, y gff3Field) int { return strings.Compare(x.key, y.key) })
	for _, k := range rest {
		separate()
		b = appendAttribute(b, k.key, k)
	}
	return b
}

func appendAttribute(b []byte, key string, k gff3Field) []byte {
	b = append(b, key...)
	b = append(b, '=')
	if k.list == nil {
		return appendEscaped(b, k.text)
	}
	for i, v := range k.list {
		if i > 0 {
			b = append(b, ',')
		}
		b = appendEscaped(b, v)
	}
	return b
}

// appendEscaped percent-encodes the characters that column 9 reserves.
func appendEscaped(b []byte, s string) []byte {
	const upper = "0123456789ABCDEF"
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case isControl(c), c == ';', c == '=', c == '%', c == '&', c == ',':
			b = append(b, '%', upper[c>>4], upper[c&15])
		default:
			b = append(b, c)
		}
	}
	return b
}
