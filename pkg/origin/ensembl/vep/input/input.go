package input

import (
	"context"
	"encoding/json"
	"strings"

	"mirrornet/pkg/genome/bio/hgvs"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/batch"
	"mirrornet/pkg/origin/ensembl/shared/spelling"
	"mirrornet/pkg/origin/ensembl/vep/source"
	"mirrornet/pkg/origin/ensembl/vep/variant"
)

// Every route accepts every format, and each line may have its own. A route's usual format only decides how a doubtful
// line is read.

// UsualFormat returns the format after which the list of a POST is named.
func UsualFormat(list string) spelling.Format {
	switch list {
	case "ids":
		return spelling.ID
	case "hgvs_notations":
		return spelling.HGVS
	}
	return spelling.Unknown
}

// ReadAll adds the variants of a request in input order.
func (r *Reader) ReadAll(ctx context.Context, items []string, usual spelling.Format) error {
	found, err := LookUp(ctx, r.Data, items, usual)
	if err != nil {
		return err
	}

	if err := r.Vote(ctx, items, usual); err != nil {
		return err
	}

	for _, item := range items {
		if err := r.Read(ctx, item, usual, found); err != nil {
			return err
		}
	}
	return nil
}

// LookUp looks up all IDs and transcripts among the items at once.
func LookUp(ctx context.Context, data *source.Data, items []string, usual spelling.Format) (IDLookup, error) {
	places := NewPlaces(len(items), usual)
	for _, item := range items {
		places.Add(item, 0)
	}
	return places.LookUp(ctx, data)
}

// WantedIDs collects the IDs that a batch must look up.
type WantedIDs struct{ names, clinGenIDs []string }

func (w *WantedIDs) Add(e spelling.Entry, usual spelling.Format) {
	if mayBeID(e, usual) {
		w.names = append(w.names, e.Text)
	}
	if e.Format == spelling.ClinGen {
		w.clinGenIDs = append(w.clinGenIDs, strings.ToUpper(e.Text))
	}
}

// mayBeID reports whether an entry is looked up among the known variants. Their names and synonyms can have any form.
func mayBeID(e spelling.Entry, usual spelling.Format) bool {
	switch {
	case e.Format == spelling.ID:
		return true
	case e.Format == spelling.Nothing || e.Format == spelling.Faulty || strings.Contains(e.Text, " "):
		return false
	}
	return usual == spelling.ID || (e.Format == spelling.HGVS && !strings.Contains(e.Text, ":"))
}

// CutLine returns the first line of a text and the rest.
func CutLine(text string) (line, rest string) {
	end := strings.IndexByte(text, '\n')
	if end < 0 {
		end = len(text)
	}
	if i := strings.IndexByte(text[:end], '\r'); i >= 0 {
		end = i
	}
	return text[:end], text[min(end+1, len(text)):]
}

// Read adds the variants of one item, which may have several lines. found must cover the item.
func (r *Reader) Read(ctx context.Context, item string, usual spelling.Format, found IDLookup) error {
	for item != "" {
		var line string
		line, item = CutLine(item)

		if separator := PlainSeparator(line); separator != 0 {
			r.AddPlain(line, separator)
			continue
		}

		e, err := r.Recognise(ctx, line, usual)
		if err != nil {
			return err
		}
		if err := r.ReadEntry(ctx, e, usual, found); err != nil {
			return err
		}
	}
	return nil
}

// Recognise returns the format of a line, which may begin with any name of a sequence.
func (r *Reader) Recognise(ctx context.Context, line string, usual spelling.Format) (spelling.Entry, error) {
	name, err := r.Data.Assembly.LeadingName(ctx, line)
	return spelling.RecogniseOn(name, line, usual), err
}

// AddPlain adds the variant of a line that has a PlainSeparator.
func (r *Reader) AddPlain(line string, separator byte) { r.Add(r.readVCF(r.split(line, separator))) }

// ReadOne is like read, for an item that must hold a variant.
func (r *Reader) ReadOne(ctx context.Context, item string, usual spelling.Format, found IDLookup) error {
	err := r.Read(ctx, item, usual, found)
	if len(r.All)+len(r.Skipped) == 0 && strings.TrimSpace(item) != "" {
		r.omit(ensembl.BadRequest("No variant found in '%s'", item))
	}
	return err
}

// PlainSeparator returns the separator of a VCF line that needs no cleaning, or 0 for any other line. It spares most
// lines of a file the slower [spelling.Recognise].
func PlainSeparator(line string) byte {
	separator := byte('\t')
	if strings.IndexByte(line, '\t') < 0 {
		if strings.Contains(line, "  ") {
			return 0
		}
		separator = ' '
	}

	var columns [5]string
	end := -1
	for n := range columns {
		from := min(end+1, len(line))
		end = from
		for end < len(line) && needsNoCleaning[line[end]] {
			end++
		}

		if end < len(line) && line[end] != separator {
			return 0
		}
		columns[n] = line[from:end]
	}

	first := columns[0]
	isChromosome := first != "" && !strings.HasPrefix(first, "rs") && !strings.HasSuffix(first, ".0")
	hasAlleles := variant.IsACGT(columns[3]) && columns[4] != ""
	if !isChromosome || !isNumber(columns[1]) || !hasAlleles ||
		spelling.MayBeEnd(columns[1], columns[2], columns[3]) {
		return 0
	}
	return separator
}

// needsNoCleaning marks printable ASCII without the space, quotes, ! and #.
var needsNoCleaning = func() (set [256]bool) {
	for c := '#' + 1; c <= '~'; c++ {
		set[c] = c != '\''
	}
	return set
}()

func isNumber(s string) bool {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return false
		}
	}
	return s != ""
}

// ReadEntry adds the variants of one line.
func (r *Reader) ReadEntry(ctx context.Context, e spelling.Entry, usual spelling.Format, found IDLookup) error {
	if mayBeID(e, usual) && found.has(e.Text) {
		e.Format = spelling.ID
	}

	// One result for the line would pass for that of all its variants.
	if e.IsList {
		whole := e.Text + " " + e.Ignored
		r.refuse(&variant.Variant{Input: whole}, "the line has several variants. Write one variant a line")
		return nil
	}

	first := len(r.All)
	if err := r.readAs(ctx, e, usual, found); err != nil {
		return err
	}

	if e.Ignored != "" {
		for _, v := range r.All[first:] {
			v.Warn(variant.AmbiguousInput, "Only '%s' was read, and not the '%.40s' after it. Write one variant a line", e.Text,
				e.Ignored)
		}
	}
	return nil
}

// readAs passes an entry to the parser of its format.
func (r *Reader) readAs(ctx context.Context, e spelling.Entry, usual spelling.Format, found IDLookup) error {
	switch e.Format {
	case spelling.Nothing:
		r.NoVariant = true
	case spelling.Faulty:
		r.refuse(&variant.Variant{Input: e.Text}, "%s", e.Fault)
	case spelling.VCF:
		isName, err := r.isOnTranscript(ctx, e, usual)
		if err != nil {
			return err
		}
		if isName {
			return r.notations(ctx, []string{e.Text})
		}
		v := r.readRecord(e.Text, e.Fields)
		if v != nil {
			v.Stated.MayCountFromZero = spelling.MayCountFromZero(e.Fields)
		}
		r.Add(v)
	case spelling.Default:
		r.Add(r.ReadVEP(e.Text, e.Fields))
	case spelling.Region:
		v, err := r.readRegion(ctx, e.Text, e.Fields)
		r.Add(v)
		return err
	case spelling.ID:
		r.addID(ctx, e.Text, usual, found)
	case spelling.ClinGen:
		return r.addClinGenID(ctx, e.Text, found)
	case spelling.HGVS:
		return r.notations(ctx, []string{e.Text})
	case spelling.SPDI:
		return r.addSPDI(ctx, e.Text)
	default:
		r.KeepPlace(e.Text, ensembl.BadRequest("ERROR: Can't detect input format of '%s'. Write a line of VCF, "+
			"chromosome-position-REF-ALT, a variant ID, or HGVS or SPDI notation", e.Text))
	}

	return nil
}

// addID adds the variants of a word. Among positions, an unknown word that has the form of no ID is an unreadable line.
func (r *Reader) addID(ctx context.Context, word string, usual spelling.Format, found IDLookup) {
	omitted := len(r.Omitted)
	r.addNamed(ctx, word, found)

	isUnreadable := len(r.Omitted) > omitted && usual != spelling.ID && !spelling.IsKnownID(word)
	if isUnreadable {
		r.All = append(r.All, &variant.Variant{Input: word, Refusal: r.Omitted[omitted]})
		r.Omitted = r.Omitted[:omitted]
	}
}

// isOnTranscript reports whether an entry such as X:123A>G is a loose HGVS name, because X is no sequence.
func (r *Reader) isOnTranscript(ctx context.Context, e spelling.Entry, usual spelling.Format) (bool, error) {
	isShort := e.Fields[2] == e.Text
	if !isShort || (usual != spelling.HGVS && !hgvs.Resembles(e.Text)) {
		return false, nil
	}

	on, err := r.Data.Assembly.Find(ctx, e.Fields[0], nil)
	return on == nil, err
}

// columns is the number of fixed VCF columns. Later columns describe samples.
const columns = 8

// Element extracts the variant from a line. A line is plain text, a JSON string, or a JSON object with the key "input"
// or the singular of list. If list is "variants", the object may instead have VCF columns as keys.
func Element(line ensembl.Line, list string) (string, error) {
	if line.Fault != "" {
		return "", ensembl.BadRequest("%s", line.Fault)
	}

	text := strings.TrimSpace(line.Text)
	if line.Cut {
		if f := strings.SplitN(line.Text, "\t", columns+1); len(f) > columns {
			return strings.Join(f[:columns], "\t"), nil
		}
		return "", ensembl.BadRequest("The line has more than %d bytes", ensembl.MaxLine)
	}
	isJSON := text != "" && (text[0] == '{' || text[0] == '"' || text[0] == '[')
	if !isJSON {
		return line.Text, nil
	}
	name := strings.TrimSuffix(list, "s")
	formatErr := ensembl.BadRequest(`Unsupported JSON line. Write "…", {"%s": "…"} or plain text, `+
		`and put options in the query string`, name)
	var quoted string
	if json.Unmarshal([]byte(text), &quoted) == nil {
		return quoted, nil
	}
	if text[0] == '"' {
		return line.Text, nil // cells in quotes
	}

	object := map[string]json.RawMessage{}
	if json.Unmarshal([]byte(text), &object) != nil {
		return "", formatErr
	}
	for _, n := range []string{"input", name} {
		if raw, ok := object[n]; ok {
			return batch.Text(raw), nil
		}
	}
	if list != "variants" {
		return "", formatErr
	}
	fields := make([]string, 0, columns)
	for _, column := range []string{"chrom", "pos", "id", "ref", "alt", "qual", "filter", "info"} {
		value := "."
		for n, raw := range object {
			if !strings.EqualFold(strings.TrimPrefix(n, "#"), column) {
				continue
			}

			var several []string
			if json.Unmarshal(raw, &several) == nil && several != nil {
				value = strings.Join(several, ",")
			} else if string(raw) != "null" {
				value = batch.Text(raw)
			}
		}

		required := column == "chrom" || column == "pos" || column == "ref"
		if required && value == "." {
			return "", formatErr
		}
		fields = append(fields, value)
	}
	return strings.Join(fields, "\t"), nil
}
