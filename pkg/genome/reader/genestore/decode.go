package genestore

import (
	"encoding/binary"
	"slices"

	"mirrornet/pkg/genome/bio/effect"
	"mirrornet/pkg/genome/reader/annotation"
)

// geneDecoder reads the records of a geneEncoder. It reuses its buffers from gene to gene.
type geneDecoder struct {
	decoder
	exons   []storedExon
	bases   int // in all exons together
	spliced []byte
}

// storedExon is an entry of a gene's table of exons.
type storedExon struct {
	effect.Range
	form  baseForm
	bases []byte // part of the record
}

// The least sizes in a record, in bytes. They limit what a malformed count can allocate.
const (
	leastExon       = 3
	leastTranscript = 23
)

// decodeSealed checks the record of a row and decodes it.
func (d *geneDecoder) decodeSealed(id int64, record []byte, details Details) (*Gene, error) {
	body, err := unseal(id, record)
	if err != nil {
		return nil, err
	}
	return d.decode(body, details)
}

// decode returns a gene that shares no memory with body.
func (d *geneDecoder) decode(body []byte, details Details) (*Gene, error) {
	record := decoder{data: body}
	models := record.section()
	references := record.section()
	domains := record.section()

	if err := record.finish(); err != nil {
		return nil, err
	}

	g, err := d.decodeModels(models)
	if err == nil && details.References {
		err = d.decodeReferences(references, g)
	}
	if err == nil && details.Domains {
		err = d.decodeDomains(domains, g)
	}
	return g, err
}

func (d *geneDecoder) decodeModels(section []byte) (*Gene, error) {
	d.open(section)

	g := &Gene{Key: d.signed()}
	g.GeneID = d.text()
	g.GeneVersion = d.number()
	g.GeneRange = d.interval()
	g.Symbol = d.text()
	g.SymbolSource = d.text()
	g.HGNC = d.text()

	g.Omitted = decodeList(&d.decoder, func() Omitted {
		return Omitted{ID: d.text(), Reason: d.text(), Parts: decodeList(&d.decoder, d.interval)}
	})

	d.decodeExons(g.GeneRange.Start)

	models := make([]effect.Transcript, d.count(leastTranscript))
	g.Transcripts = make([]annotation.Transcript, len(models))
	for i := range models {
		t := &g.Transcripts[i]
		t.Gene = g.Gene
		d.decodeDescription(t)
		d.decodeModel(&models[i])
		if d.failed {
			break
		}

		var err error
		if t.Prepared, err = effect.Prepare(&models[i]); err != nil {
			return nil, err
		}
	}
	return g, d.finish()
}

func (d *geneDecoder) decodeExons(geneStart int) {
	n := d.count(leastExon)
	d.exons, d.bases = slices.Grow(d.exons[:0], n), 0

	for range n {
		x := storedExon{Range: d.interval()}
		x.Start += geneStart
		x.End += geneStart
		x.form = baseForm(d.below(int(baseForms)))

		size := length(x.Range)
		switch {
		case x.form == noBases:
			size = 0
		case size < 1 || size > 4*len(d.data):
			d.fail()
		case x.form == packedBases:
			x.bases = d.bytes((size + 3) / 4)
		default:
			x.bases = d.bytes(size)
		}

		d.exons = append(d.exons, x)
		d.bases += size
	}
}

func (d *geneDecoder) decodeDescription(t *annotation.Transcript) {
	t.Source = d.text()
	t.Canonical = d.flag()
	t.Uncurated = d.flag()
	t.Attributes = decodeList(&d.decoder, func() annotation.Attribute {
		return annotation.Attribute{Code: d.text(), Value: d.text()}
	})
}

func (d *geneDecoder) decodeModel(t *effect.Transcript) {
	t.ID = d.text()
	t.Version = d.number()
	t.Biotype = d.text()
	t.Strand = d.number()
	t.GeneticCode = d.number()
	t.CodingStart = d.number()
	t.CodingEnd = d.number()
	t.StartPhase = d.number()
	t.StartNotFound = d.flag()
	t.EndNotFound = d.flag()
	t.ProteinID = d.text()
	t.ProteinVersion = d.number()

	edit := func() effect.Edit { return effect.Edit{Range: d.interval(), Seq: d.text()} }
	t.RNAEdits = decodeList(&d.decoder, edit)
	t.ProteinEdits = decodeList(&d.decoder, edit)
	t.MatureMiRNA = decodeList(&d.decoder, d.interval)

	d.spliced = d.spliced[:0]
	t.Exons = decodeList(&d.decoder, d.spliceExon)
	d.spliced = append(d.spliced, d.text()...)

	t.Spliced = string(d.spliced)
	t.Protein = d.decodeProtein(translate(t, d.spliced))
}

// spliceExon reads the position of an exon in the table, and appends its bases to d.spliced.
func (d *geneDecoder) spliceExon() effect.Range {
	position := d.below(len(d.exons))
	if len(d.spliced) > d.bases { // an exon was repeated
		d.fail()
	}
	if d.failed {
		return effect.Range{}
	}

	x := &d.exons[position]
	if x.form == packedBases {
		d.spliced = appendUnpacked(d.spliced, x.bases, length(x.Range))
	} else {
		d.spliced = append(d.spliced, x.bases...)
	}
	return x.Range
}

// unpackedBytes holds the four letters of each packed byte, the first in the lowest bits.
var unpackedBytes = func() (table [256]uint32) {
	for packed := range table {
		for i := range 4 {
			table[packed] |= uint32(packedLetters[packed>>(2*i)&3]) << (8 * i)
		}
	}
	return table
}()

// appendUnpacked appends the n bases that packed holds.
func appendUnpacked(to, packed []byte, n int) []byte {
	to = slices.Grow(to, 4*len(packed))

	free := to[len(to):cap(to)]
	for i, b := range packed {
		binary.LittleEndian.PutUint32(free[4*i:], unpackedBytes[b])
	}
	return to[:len(to)+n]
}

// decodeProtein applies the stored differences to the translation of a CDS.
func (d *geneDecoder) decodeProtein(protein []byte) string {
	size := d.below(len(protein) + len(d.data) + 1)
	protein = append(protein, make([]byte, max(size-len(protein), 0))...)[:size]

	for range d.count(2) {
		position, residue := d.below(size), d.bytes(1)
		if d.failed {
			return ""
		}
		protein[position] = residue[0]
	}
	return string(protein)
}

func (d *geneDecoder) decodeReferences(section []byte, g *Gene) error {
	d.open(section)

	for i := range g.Transcripts {
		t := &g.Transcripts[i]
		t.CCDS = d.text()
		for _, accessions := range accessionLists(t) {
			*accessions = decodeList(&d.decoder, d.text)
		}
	}
	return d.finish()
}

func (d *geneDecoder) decodeDomains(section []byte, g *Gene) error {
	d.open(section)

	for i := range g.Transcripts {
		g.Transcripts[i].Domains = decodeList(&d.decoder, func() annotation.Domain {
			return annotation.Domain{Range: d.interval(), Program: d.text(), ID: d.text()}
		})
	}
	return d.finish()
}
