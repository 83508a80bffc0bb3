package gff

import "encoding/binary"

// scope holds the names on one sequence. Files repeat names on other sequences, such as X and Y.
type scope struct {
	*Sequence
	column         string                      // the name before unescaping
	genes          map[string]*geneDraft       // by ID, gene_id and locus_tag
	transcripts    map[string]*transcriptDraft // by the name that their parts use
	loci           map[string]*transcriptDraft // the latest transcript of a locus, for parts that name none
	proteinRows    map[string]string           // by ID: the transcript that a protein or polypeptide row derives from
	lastGene       *geneDraft
	lastTranscript *transcriptDraft
	geneticCodes   map[int]int // the number of proteins for each
}

// geneDraft is a gene whose rows are still being read.
type geneDraft struct {
	*Gene
	typ         *rowType // nil while the gene has no row of its own
	key         string
	pseudo      bool
	hasChildren bool
	isNamed     bool             // as the parent or locus of another row
	hasCopies   bool             // one of its transcripts lies at several places
	hasLocus    bool             // its row has a gene_id or locus_tag
	precursor   Segment          // of a microRNA
	declared    int32            // the number of its transcripts that have a row or a name
	transcript  *transcriptDraft // one of those

	hasBareMRNA    bool // a coding transcript has no CDS rows
	lostTranscript bool // one was omitted
}

// transcriptDraft collects the rows that name one parent. It becomes one transcript for each of its proteins.
type transcriptDraft struct {
	*Transcript
	typ      *rowType // nil while the transcript has no row of its own
	scope    *scope
	gene     *geneDraft
	key      string
	parts    []byte // see partLog
	proteins []proteinDraft

	discrepancy  discrepancy
	pseudo       bool
	transSpliced bool
	kinds        uint8 // a bit for each kind among its parts
	landmarks    singlePartCounts
	hasOwnRows   bool // a part has no other parent
	anonymous    bool // its parts name neither a parent nor a locus
	byParent     bool // the key is from a Parent attribute, so it may name a gene
	namesGene    bool
	lacksParent  bool // it names a parent that has no row
	precursor    bool
	dropped      bool
}

func (d *transcriptDraft) has(k kind) bool { return d.kinds&(1<<k) != 0 }

func (d *transcriptDraft) hasParts() bool { return d.has(kindExon) || d.has(kindCDS) || d.has(kindUTR) }

// proteinDraft is what a run of CDS rows says about their protein.
type proteinDraft struct {
	*CDS
	key        string // rows with different keys make different proteins
	label      string // the ID of the first row, or else its Name
	exceptions string // transl_except
	rank       uint16 // of the latest row
	hasID      bool   // the label is an ID
	pseudo     bool
	partial    bool
	hasRow     bool // of type protein or polypeptide
	slips      bool // the file says that the CDS is irregular
	openStart  bool
	openEnd    bool
}

// part is an exon, a piece of a CDS, or another row inside a transcript.
type part struct {
	Segment
	kind    kind
	phase   int8
	ranked  bool   // rank surely counts from the 5' end
	rank    uint32 // or 0
	version uint32 // of an exon
	protein uint32 // of a CDS row: its index in the draft's proteins
	name    []byte // an exon's ID, or the label of a CDS row if it differs from its protein's
}

// partLog packs parts into bytes, since a genome has millions. It gathers a run of rows of one transcript, so that the
// usual transcript needs one allocation.
type partLog struct {
	owner  *transcriptDraft
	buffer []byte
}

func (l *partLog) add(owner *transcriptDraft, p *part) {
	if owner != l.owner {
		l.flush()
		l.owner = owner
	}

	owner.kinds |= 1 << p.kind
	owner.landmarks.add(p)

	flags := byte(p.kind) | byte(p.Strand+1)<<3 | byte(p.phase+1)<<5
	if p.ranked {
		flags |= 1 << 7
	}

	detail := p.version
	if p.kind == kindCDS {
		detail = p.protein
	}

	packed := append(l.buffer, flags)
	for _, value := range [...]uint32{p.Start, p.End - p.Start, p.rank, detail, uint32(len(p.name))} {
		packed = binary.AppendUvarint(packed, uint64(value))
	}

	l.buffer = append(packed, p.name...)
}

func (l *partLog) flush() {
	if l.owner != nil {
		l.owner.parts = append(l.owner.parts, l.buffer...)
	}

	l.owner, l.buffer = nil, l.buffer[:0]
}

// unpackParts appends the parts that a partLog has packed.
func unpackParts(parts []part, packed []byte) []part {
	next := func() uint32 {
		value, size := binary.Uvarint(packed)
		packed = packed[size:]

		return uint32(value)
	}

	for len(packed) > 0 {
		flags := packed[0]
		packed = packed[1:]

		p := part{kind: kind(flags & 7), phase: int8(flags>>5&3) - 1, ranked: flags>>7 == 1}
		p.Strand = int8(flags>>3&3) - 1
		p.Start = next()
		p.End = p.Start + next()
		p.rank = next()

		if p.kind == kindCDS {
			p.protein = next()
		} else {
			p.version = next()
		}

		length := next()
		p.name, packed = packed[:length], packed[length:]
		parts = append(parts, p)
	}

	return parts
}

func (s Segment) contains(other Segment) bool {
	opposite := s.Strand*other.Strand < 0

	return !opposite && s.Start <= other.Start && other.End <= s.End
}

func (s Segment) overlaps(other Segment) bool { return s.Start <= other.End && other.Start <= s.End }

func (s *Segment) extend(other Segment) {
	s.Start = min(s.Start, other.Start)
	s.End = max(s.End, other.End)
}
