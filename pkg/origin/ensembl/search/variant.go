package search

import (
	"context"
	"slices"
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/genome/bio/spdi"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
)

// addNotation adds the variant that the text spells out. For a faulty HGVS name it adds the parser's message.
// sequence is as in [spelling.RecogniseOn].
func (f *findings) addNotation(sequence string) {
	if !strings.ContainsAny(f.text, " :-_/|>(") {
		return
	}

	e := spelling.RecogniseOn(sequence, f.text, spelling.Unknown)
	description := ""

	switch e.Format {
	case spelling.VCF, spelling.Default, spelling.Region:
		if hasAlleles(e) {
			description = "Position and alleles"
		}
	case spelling.SPDI:
		text := e.Text
		if sequence != "" {
			text = "X" + text[len(sequence):]
		}

		if n, err := spdi.Parse(text); err == nil {
			description = describeColons(n)
		}
	case spelling.HGVS:
		_, err := hgvs.Read(e.Text)
		if err == nil {
			description = "HGVS notation"
		} else if hgvs.Resembles(e.Text) {
			f.note("%s.", strings.TrimSuffix(err.Error(), "."))
		}
	}
	if description == "" {
		return
	}

	f.add(searchResult{Type: variantType, ID: e.Text, Description: description,
		Matched: byNotation, MatchedText: e.Text, Exact: true})
	if e.Ignored != "" {
		f.note("Only '%s' was read. Search for one variant at a time.", e.Text)
	}
}

// describeColons calls a name SPDI only if its form says so. /vep may find that another counts from 1.
func describeColons(n spdi.Name) string {
	if n.Deleted == "" || n.Inserted == "" || spelling.IsAccession(n.Sequence, "") {
		return "SPDI notation"
	}
	return "Position and alleles"
}

// hasAlleles reports whether a row has a position and alleles.
func hasAlleles(e spelling.Entry) bool {
	columns := 5
	if e.Format == spelling.Default {
		columns = 4
	}
	if len(e.Fields) < columns {
		return false
	}

	_, hasPosition := spelling.Position(e.Fields[1])
	return hasPosition && (e.Format != spelling.VCF || spelling.IsBases(e.Fields[3]))
}

// knownVariant is a variant with a name.
type knownVariant struct {
	name, class, alleles string
	location             string
}

func (f *findings) addKnownVariant(v knownVariant, typed string) {
	const longestAlleles = 40

	r := searchResult{Type: variantType, ID: v.name, Description: v.class, Location: v.location,
		Matched: byID, MatchedText: v.name, Exact: true}

	if len(v.alleles) <= longestAlleles {
		r.Description = strings.TrimSpace(v.class + " " + v.alleles)
	}
	if !strings.EqualFold(v.name, typed) {
		r.Matched, r.MatchedText = bySynonym, typed
	}
	f.add(r)
}

// variantLocation returns the location of a variant. That of an insertion is the two bases around it.
func variantLocation(sequence string, start, end int64) string {
	return formatLocation(sequence, min(start, end), max(start, end))
}

// findVariantID looks up a text that has the form of a large variant database's ID, such as rs699.
func (s *localSearch) findVariantID(ctx context.Context) error {
	if !spelling.IsKnownID(s.text) {
		return nil
	}

	if _, loaded := s.genome.Database("variation"); !loaded {
		s.note("The variants of %s are not loaded here, so IDs such as %s cannot be found. Write the variant as "+
			"chromosome-position-REF-ALT or in HGVS notation.", s.species, s.text)
	}
	return s.findKnownVariant(ctx, strings.ReplaceAll(s.text, " ", ""))
}

// findVariantName looks up any other text that could be a variant's name, as in a lab's own VCF file.
func (s *localSearch) findVariantName(ctx context.Context) error {
	if spelling.IsKnownID(s.text) || strings.Contains(s.text, " ") || !strings.ContainsAny(s.text, "0123456789") {
		return nil
	}

	// Most such texts are typing errors, which are not worth a request to an upstream server.
	_, loaded := s.genome.Database("variation")
	if !loaded {
		return nil
	}
	return s.findKnownVariant(ctx, s.text)
}

func (s *localSearch) findKnownVariant(ctx context.Context, name string) error {
	trace := genomedb.TraceOf(ctx)
	trace.Want("variation")

	db, loaded := s.genome.Database("variation")
	if !loaded {
		return nil
	}

	v, err := readVariant(ctx, &variation.Reader{DB: db, Assembly: s.assembly}, name)
	if err != nil {
		return err
	}
	if v.name != "" {
		s.addKnownVariant(v, name)
		return nil
	}

	if file, _ := db.VariantFile(); file != "" { // a complete server may know more variants
		trace.Miss(name)
	}
	return nil
}

// readVariant returns a variant without a name if there is none.
func readVariant(ctx context.Context, r *variation.Reader, name string) (knownVariant, error) {
	upper := strings.ToUpper(name)
	if strings.HasPrefix(upper, "CA") && spelling.IsKnownID(name) {
		registered, err := r.Registered(ctx, []string{upper})
		if err != nil {
			return knownVariant{}, err
		}

		if alleles := registered[upper]; len(alleles) > 0 { // the ID names one allele, so it stays
			return placeVariant(r, upper, alleles[0].Class, alleles[0].Mappings), nil
		}
	}

	short, err := r.Named(ctx, []string{name})
	if err != nil {
		return knownVariant{}, err
	}
	if k := short[name]; k != nil {
		return placeVariant(r, k.Name, k.Class, k.Mappings), nil
	}

	if !r.DB.HasTable("structural_variation") {
		return knownVariant{}, nil
	}

	structural, err := r.NamedStructural(ctx, []string{name})
	if k := structural[name]; k != nil {
		return placeVariant(r, k.Name, k.Class, k.Mappings), err
	}
	return knownVariant{}, err
}

// placeVariant describes a variant by its first mapping on the reference assembly, or else by its first.
func placeVariant(r *variation.Reader, name, class string, mappings []variation.Mapping) knownVariant {
	v := knownVariant{name: name, class: class}
	if len(mappings) == 0 {
		return v
	}

	onReference := slices.IndexFunc(mappings, func(m variation.Mapping) bool { return r.Assembly.Reference(m.On) })
	m := mappings[max(onReference, 0)]

	v.alleles, v.location = m.Alleles, variantLocation(m.On.Name, m.Start, m.End)
	return v
}
