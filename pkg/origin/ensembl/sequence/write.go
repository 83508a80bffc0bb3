package sequence

import (
	"bytes"
	"context"
	"encoding/xml"
	"io"
	"slices"
	"strconv"

	"mirrornet/pkg/genome/bio"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/protocol/apispec"
)

// piece is one sequence in a response.
type piece struct {
	id       string
	version  *int64
	query    string // the client's input
	molecule string // dna or protein
	seq      []byte
	long     *maskedBases // replaces seq for a long sequence
	desc     *string      // the location
	region   bool         // requested by interval; has no version or desc
}

// regionValue and idValue are the JSON forms of a piece.
type regionValue struct {
	ID       string `json:"id"`
	Query    string `json:"query"`
	Molecule string `json:"molecule"`
	Seq      string `json:"seq"`
}

type idValue struct {
	ID       string  `json:"id"`
	Version  *int64  `json:"version"`
	Query    string  `json:"query"`
	Molecule string  `json:"molecule"`
	Desc     *string `json:"desc"`
	Seq      string  `json:"seq"`
}

func (p piece) value() any {
	if p.region {
		return regionValue{p.id, p.query, p.molecule, string(p.seq)}
	}
	return idValue{p.id, p.version, p.query, p.molecule, p.desc, string(p.seq)}
}

// name returns the ID, with its version if it has one.
func (p piece) name() string {
	if p.region || p.version == nil {
		return p.id
	}
	return p.id + "." + strconv.FormatInt(*p.version, 10)
}

// answer returns pieces in the request's format. Unless list is set, it uses only the first.
func answer(
	ctx context.Context, c ensembl.Call, pieces []piece, list bool, tags ...string,
) (a ensembl.Answer, err error) {
	if !list {
		pieces = pieces[:1]
	}

	a.Tags = tags
	write := textWriters[c.Format]
	switch {
	case !list && pieces[0].long != nil && streamed(c.Format):
		a.Stream, err = stream(ctx, c, pieces[0])
	case write != nil && slices.ContainsFunc(pieces, func(p piece) bool { return p.long != nil }):
		a.Stream = &ensembl.Stream{Length: -1, Write: func(ctx context.Context, w io.Writer) error {
			return write(ctx, w, pieces)
		}}
	case write != nil:
		b := bytes.NewBuffer([]byte{})
		err = write(ctx, b, pieces)
		a.Text = b.Bytes()
	case !list:
		a.Value = pieces[0].longValue()
	default:
		a.Series = &ensembl.Series{Each: func(_ context.Context, add func(string, any) error) error {
			for _, p := range pieces {
				if err := add("", p.longValue()); err != nil {
					return err
				}
			}
			return nil
		}}
	}

	return a, err
}

// longMark is the placeholder for a streamed sequence.
const longMark = "SEQUENCE"

// longValue is like value, but returns an [ensembl.LongText] for a streamed sequence.
func (p piece) longValue() any {
	if p.long == nil {
		return p.value()
	}
	p.seq = []byte(longMark)
	return ensembl.LongText{Value: p.value(), Mark: longMark, Write: func(ctx context.Context, w io.Writer) error {
		return p.long.write(ctx, w, 0)
	}}
}

// writeSeq writes the sequence. If width is positive, it wraps lines.
func (p piece) writeSeq(ctx context.Context, w io.Writer, width int) error {
	if p.long != nil {
		return p.long.write(ctx, w, width)
	}
	seq := p.seq
	if width > 0 {
		seq = bio.Wrap(seq, width)
	}
	_, err := w.Write(seq)
	return err
}

// textWriters holds the writers for the formats that this package encodes itself.
var textWriters = map[string]func(context.Context, io.Writer, []piece) error{
	apispec.FASTA: writeFASTA, apispec.HTML: writeFASTA, apispec.Plain: writePlain, SeqXML: writeSeqXML,
}

func writeFASTA(ctx context.Context, w io.Writer, pieces []piece) error {
	for _, p := range pieces {
		if _, err := io.WriteString(w, p.fastaName()); err != nil {
			return err
		}
		if err := p.writeSeq(ctx, w, bio.FASTAWidth); err != nil {
			return err
		}
	}
	return nil
}

// fastaName returns the FASTA header line.
func (p piece) fastaName() string {
	if p.desc != nil {
		return ">" + p.name() + " " + *p.desc + "\n"
	}
	return ">" + p.name() + "\n"
}

// writePlain writes bare sequences, a line each if there are several.
func writePlain(ctx context.Context, w io.Writer, pieces []piece) error {
	for _, p := range pieces {
		if err := p.writeSeq(ctx, w, 0); err != nil || len(pieces) == 1 {
			return err
		}
		if _, err := io.WriteString(w, "\n"); err != nil {
			return err
		}
	}
	return nil
}

func writeSeqXML(ctx context.Context, w io.Writer, pieces []piece) error {
	var b bytes.Buffer
	b.WriteString(xml.Header + "\n" +
		`<seqXML xsi:noNamespaceSchemaLocation="http://www.seqxml.org/0.4/seqxml.xsd" seqXMLversion="0.4"` +
		` xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">` + "\n")
	for _, p := range pieces {
		tag := "DNAseq"
		if p.molecule == "protein" {
			tag = "AAseq"
		}
		b.WriteString(`  <entry id="`)
		xml.EscapeText(&b, []byte(p.name()))
		b.WriteString("\">\n    <" + tag + ">")
		if _, err := b.WriteTo(w); err != nil {
			return err
		}
		if err := p.writeSeq(ctx, w, 0); err != nil {
			return err
		}
		b.WriteString("</" + tag + ">\n  </entry>\n")
	}
	b.WriteString("</seqXML>")
	_, err := b.WriteTo(w)
	return err
}
