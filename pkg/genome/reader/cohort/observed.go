package cohort

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/alleleedit"
	"mirrornet/pkg/genome/reader/assembly"
	"mirrornet/pkg/genome/reader/variation"
	"mirrornet/pkg/genome/reader/vcf"
)

// Observed is what the collections say about a known variant. Its alleles are spelled as the variant's.
type Observed struct {
	// Stated comes from the INFO column, and Counted from the samples' genotypes.
	Stated, Counted Frequencies
	Genotypes       []variation.Genotype
	// Assigned holds the populations of Counted whose members come from the settings, not from the database.
	Assigned map[string]bool
}

// Frequencies holds the non-zero frequencies of alleles and of genotypes.
type Frequencies struct{ Alleles, Genotypes []variation.Frequency }

// Observe reads a variant's records in all collections. Each collection is read at the first location of the variant
// where it has records.
func (r *Reader) Observe(ctx context.Context, k *variation.Known) (*Observed, error) {
	o := &Observed{Assigned: map[string]bool{}}
	var samples sampleCounts
	found := map[*vcf.Collection]bool{}

	for _, at := range locationsOf(k) {
		sources, err := r.files(ctx, at.On)
		if err == nil && len(sources) > 0 {
			err = at.findEdits(ctx, r.Variation.Assembly)
		}
		if err != nil {
			return nil, err
		}

		for _, s := range sources {
			if found[s.Collection] {
				continue
			}
			records, err := at.records(ctx, s, k)
			if err != nil {
				return nil, err
			}
			if len(records) == 0 {
				continue
			}

			found[s.Collection] = true
			o.Stated.add(s.Collection, records, at.alleles[0])
			if err := r.addSamples(ctx, s, records, at.alleles[0], o, &samples); err != nil {
				return nil, err
			}
		}
	}

	o.Counted = samples.frequencies(o.Stated)
	return o, nil
}

// location is a place of a known variant.
type location struct {
	variation.Mapping
	alleles []string          // the reference allele first
	edits   []alleleedit.Edit // of alleles[1:]
}

// locationsOf joins the mappings that differ only in their alternative alleles, as the lines of a VCF file may.
func locationsOf(k *variation.Known) (list []*location) {
	for _, m := range k.Mappings {
		alleles := strings.Split(m.Alleles, "/")
		if len(alleles) < 2 {
			continue
		}

		i := slices.IndexFunc(list, func(l *location) bool {
			return l.On.ID == m.On.ID && l.Start == m.Start && l.Strand == m.Strand && l.alleles[0] == alleles[0]
		})
		if i < 0 {
			list = append(list, &location{Mapping: m, alleles: alleles})
		} else {
			list[i].alleles = append(list[i].alleles, alleles[1:]...)
		}
	}
	return list
}

func (l *location) findEdits(ctx context.Context, a *assembly.Assembly) error {
	genome := &bases{ctx: ctx, assembly: a, on: l.On}
	for _, alt := range l.alleles[1:] {
		e := alleleedit.Stored(int(l.Start), l.Strand, l.alleles[0], alt)
		e.Extend(genome)
		l.edits = append(l.edits, e)
	}
	return genome.err
}

// maxPadding is how far before an allele its record may start.
const maxPadding = 256

// record is a VCF record that has an allele of a known variant.
type record struct {
	vcf.Record
	// own holds the variant's spelling of each of Alts, or "" if the variant lacks that allele.
	own []string
}

// records returns the records of a file that have alleles of the location. A record that repeats an allele of an
// earlier one is omitted: files that were lifted from another assembly have such duplicates.
func (l *location) records(ctx context.Context, s Source, k *variation.Known) (list []*record, err error) {
	search := l.edits[0].Search()
	for _, e := range l.edits[1:] {
		search.Start, search.End = min(search.Start, e.Search().Start), max(search.End, e.Search().End)
	}

	seen := map[string]bool{}
	err = s.File.EachFrom(ctx, s.Sequence, search.Start-maxPadding, search.End, func(rec *vcf.Record) error {
		if s.Collection.StrictNameMatch && !hasName(rec, k) {
			return nil
		}

		own := l.translate(rec)
		matches := slices.ContainsFunc(own, func(allele string) bool { return allele != "" })
		if !matches || slices.ContainsFunc(own, func(allele string) bool { return seen[allele] }) {
			return nil
		}

		for _, allele := range own {
			seen[allele] = allele != ""
		}
		list = append(list, &record{rec.Clone(), own})
		return nil
	})
	return list, err
}

func hasName(rec *vcf.Record, k *variation.Known) bool {
	return slices.ContainsFunc(rec.IDs, func(id string) bool {
		is := func(name string) bool { return name == id || name == "ss"+id }
		return is(k.Name) || slices.ContainsFunc(k.Synonyms, func(y variation.Synonym) bool { return is(y.Name) })
	})
}

// translate returns the location's spelling of each alternative allele of a record, or "".
func (l *location) translate(rec *vcf.Record) []string {
	own := make([]string, len(rec.Alts))
	for i, alt := range rec.Alts {
		theirs := alleleedit.Stored(rec.Position, 1, rec.Ref, alt)
		at := slices.IndexFunc(l.edits, func(e alleleedit.Edit) bool { return e.Same(&theirs) })
		if at >= 0 {
			own[i] = l.alleles[at+1]
		}
	}
	return own
}

// bases implements [effect.Bases]. It keeps the piece that it read last.
type bases struct {
	ctx      context.Context
	assembly *assembly.Assembly
	on       *assembly.Sequence
	start    int
	piece    string
	err      error // the first read error; Base returns N after it
}

func (b *bases) Base(place int) byte {
	const pieceLength = 1024
	if b.err != nil || place < 1 || int64(place) > b.on.Length {
		return 'N'
	}

	if place < b.start || place >= b.start+len(b.piece) {
		b.start = max(place-pieceLength/2, 1)
		end := min(int64(b.start+pieceLength), b.on.Length)

		var piece []byte
		piece, b.err = b.assembly.Bases(b.ctx, assembly.Slice{On: b.on, Start: int64(b.start), End: end, Strand: 1})
		b.piece = strings.ToUpper(string(piece))
	}
	if place >= b.start+len(b.piece) {
		return 'N'
	}
	return b.piece[place-b.start]
}

// rounded rounds x to a number of significant digits.
func rounded(x float64, digits int) float64 {
	y, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', digits, 64), 64)
	return y
}

// The Perl server rounds the frequencies that it computes from INFO counts, and prints all others as Perl does.
const (
	infoDigits = 4
	perlDigits = 15
)
