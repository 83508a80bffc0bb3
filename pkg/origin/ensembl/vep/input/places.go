package input

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/genome/bio/spdi"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/util/lists"
)

// Places looks up the names in a list of items at once, and finds roughly where each item lies. The places decide only
// the order of the work, so a wrong one changes no result.
type Places struct {
	usual  spelling.Format
	items  []place
	isLone bool // there is only one item

	ids        WantedIDs
	references []string // of HGVS names on transcripts
}

// place is where an item lies. Until its name is looked up, that name stands for the sequence.
type place struct {
	sequence string
	position int64
	pending  spelling.Format // ID or HGVS if sequence is such a name
}

// NewPlaces returns an empty list for a number of items.
func NewPlaces(items int, usual spelling.Format) *Places {
	return &Places{usual: usual, items: make([]place, 0, items), isLone: items == 1}
}

// Add appends an item, which may have several lines. separator is its [PlainSeparator], or 0 if that is not known.
func (p *Places) Add(item string, separator byte) {
	if separator != 0 {
		p.items = append(p.items, placeOfPlain(item, separator))
		return
	}

	var first place
	for item != "" {
		var line string
		line, item = CutLine(item)
		first = cmp.Or(first, p.addLine(line))
	}
	p.items = append(p.items, first)
}

// addLine notes the names that a line needs, and returns its place.
func (p *Places) addLine(line string) place {
	if separator := PlainSeparator(line); separator != 0 {
		return placeOfPlain(line, separator)
	}

	e := spelling.Recognise(line, p.usual)
	p.ids.Add(e, p.usual)

	switch e.Format {
	case spelling.VCF, spelling.Default, spelling.Region:
		return placeAt(e.Fields[0], e.Fields[1])
	case spelling.ID:
		return place{sequence: e.Text, pending: spelling.ID}
	case spelling.SPDI:
		name, _ := spdi.Parse(e.Text)
		return place{sequence: name.Sequence, position: int64(name.Position)}
	case spelling.HGVS:
		return p.addName(e.Text)
	}
	return place{}
}

// addName notes the reference of an HGVS name, and returns its place.
func (p *Places) addName(text string) place {
	// A lone item shares no query and needs no order, so its name would be parsed twice in vain.
	if p.isLone {
		return place{}
	}

	in, err := hgvs.Read(text)
	if err != nil {
		return place{}
	}
	if isOnSequence(in) {
		return place{sequence: in.Reference, position: int64(in.Start.Base)}
	}

	p.references = append(p.references, in.Reference)
	return place{sequence: in.Reference, pending: spelling.HGVS}
}

func placeOfPlain(line string, separator byte) place {
	end := strings.IndexByte(line, separator)
	sequence, rest := line[:end], line[end+1:]
	return placeAt(sequence, rest[:strings.IndexByte(rest, separator)])
}

func placeAt(sequence, position string) place {
	number, _ := strconv.Atoi(position)
	return place{sequence: sequence, position: int64(number)}
}

// LookUp looks up the IDs and the transcripts of all items.
func (p *Places) LookUp(ctx context.Context, data *source.Data) (IDLookup, error) {
	found, err := p.ids.LookUp(ctx, data)
	if err != nil {
		return found, err
	}
	loci := data.Locate(ctx, lists.SortedSet(p.references))

	// A name that is not found has no place.
	for i, at := range p.items {
		switch at.pending {
		case spelling.HGVS:
			locus := loci[at.sequence]
			p.items[i] = place{sequence: locus.Sequence, position: locus.Start}
		case spelling.ID:
			p.items[i] = found.placeOf(at.sequence)
		}
	}
	return found, nil
}

// placeOf returns the first place of a short variant.
func (l IDLookup) placeOf(name string) place {
	known := l.known[name]
	if known == nil || len(known.Mappings) == 0 {
		return place{}
	}
	return place{sequence: known.Mappings[0].On.Name, position: known.Mappings[0].Start}
}

// Order returns the indexes of the items in the genome's order, in which neighbours share their genes and known
// variants. It returns nil unless the items are shuffled. It must follow LookUp.
func (p *Places) Order() []int {
	if !p.areShuffled() {
		return nil
	}

	order := make([]int, len(p.items))
	for i := range order {
		order[i] = i
	}

	slices.SortFunc(order, func(i, j int) int {
		a, b := &p.items[i], &p.items[j]
		if a.sequence != b.sequence {
			return strings.Compare(a.sequence, b.sequence)
		}
		return cmp.Or(cmp.Compare(a.position, b.position), i-j)
	})
	return order
}

// nearItems is the distance within which items may change places, and still pass along the genome only once.
const nearItems = 32

// areShuffled reports whether over a quarter of the items go back: to a lower position than an item some way above, or
// to a sequence that has been left. In random order at least half do. A nearly sorted file has a few.
func (p *Places) areShuffled() bool {
	var last place
	left := map[string]bool{}
	stepsBack := 0
	distance := max(1, min(nearItems, len(p.items)/8))

	for i, at := range p.items {
		if at.sequence == "" {
			continue
		}

		// An item without a place tells nothing.
		above := p.items[max(0, i-distance)]
		if above.sequence == "" {
			above = last
		}

		goesBack := at.sequence == above.sequence && at.position < above.position
		if at.sequence != last.sequence {
			goesBack = left[at.sequence]
			left[last.sequence] = true
		}

		if goesBack {
			stepsBack++
		}
		last = at
	}
	return 4*stepsBack > len(p.items)
}
