package vep

import (
	"context"
	"strings"

	"mirrornet/pkg/ensembl/internal/spelling"
	"mirrornet/pkg/hgvs"
)

// Every route accepts every format, and each line may have its own. A route's usual format only decides how a doubtful
// line is read.

// usualFormat returns the format after which the list of a POST is named.
func usualFormat(list string) spelling.Format {
	switch list {
	case "ids":
		return spelling.ID
	case "hgvs_notations":
		return spelling.HGVS
	}
	return spelling.Unknown
}

// readAll adds the variants of a request in input order.
func (r *reader) readAll(ctx context.Context, items []string, usual spelling.Format) error {
	found, err := r.lookUp(ctx, items, usual)
	if err != nil {
		return err
	}

	for _, item := range items {
		if err := r.read(ctx, item, usual, found); err != nil {
			return err
		}
	}
	return nil
}

// lookUp looks up all IDs among the items at once.
func (q *request) lookUp(ctx context.Context, items []string, usual spelling.Format) (idLookup, error) {
	var wanted wantedIDs
	for _, rest := range items {
		for rest != "" {
			var line string
			line, rest = cutLine(rest)
			if plainSeparator(line) == 0 {
				wanted.add(spelling.Recognise(line, usual), usual)
			}
		}
	}
	return q.lookUpIDs(ctx, wanted.names, wanted.clinGenIDs)
}

// wantedIDs collects the IDs that a batch must look up.
type wantedIDs struct{ names, clinGenIDs []string }

func (w *wantedIDs) add(e spelling.Entry, usual spelling.Format) {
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

// cutLine returns the first line of a text and the rest.
func cutLine(text string) (line, rest string) {
	end := strings.IndexByte(text, '\n')
	if end < 0 {
		end = len(text)
	}
	if i := strings.IndexByte(text[:end], '\r'); i >= 0 {
		end = i
	}
	return text[:end], text[min(end+1, len(text)):]
}

// read adds the variants of one item, which may have several lines. found must cover the item.
func (r *reader) read(ctx context.Context, item string, usual spelling.Format, found idLookup) error {
	for item != "" {
		var line string
		line, item = cutLine(item)

		if separator := plainSeparator(line); separator != 0 {
			r.addPlain(line, separator)
			continue
		}

		e, err := r.recognise(ctx, line, usual)
		if err != nil {
			return err
		}
		if err := r.readEntry(ctx, e, usual, found); err != nil {
			return err
		}
	}
	return nil
}

// recognise returns the format of a line, which may begin with any name of a sequence.
func (s *speciesData) recognise(ctx context.Context, line string, usual spelling.Format) (spelling.Entry, error) {
	name, err := s.assembly.LeadingName(ctx, line)
	return spelling.RecogniseOn(name, line, usual), err
}

// addPlain adds the variant of a line that has a plainSeparator.
func (r *reader) addPlain(line string, separator byte) { r.add(r.readVCF(r.split(line, separator))) }

// readOne is like read, for an item that must hold a variant.
func (r *reader) readOne(ctx context.Context, item string, usual spelling.Format, found idLookup) error {
	err := r.read(ctx, item, usual, found)
	if len(r.all)+len(r.skipped) == 0 && strings.TrimSpace(item) != "" {
		r.skipped = append(r.skipped, "No variant found in '"+item+"'")
	}
	return err
}

// plainSeparator returns the separator of a VCF line that needs no cleaning, or 0 for any other line. It spares most
// lines of a file the slower [spelling.Recognise].
func plainSeparator(line string) byte {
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
	hasAlleles := isACGT(columns[3]) && columns[4] != ""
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

// readEntry adds the variants of one line.
func (r *reader) readEntry(ctx context.Context, e spelling.Entry, usual spelling.Format, found idLookup) error {
	if mayBeID(e, usual) && found.has(e.Text) {
		e.Format = spelling.ID
	}

	first := len(r.all)
	if err := r.readAs(ctx, e, usual, found); err != nil {
		return err
	}

	if e.Ignored != "" {
		for _, v := range r.all[first:] {
			v.warn(ambiguousInput, "Only '%s' was read, and not the '%.40s' after it. Write one variant a line", e.Text,
				e.Ignored)
		}
	}
	return nil
}

// readAs passes an entry to the parser of its format.
func (r *reader) readAs(ctx context.Context, e spelling.Entry, usual spelling.Format, found idLookup) error {
	switch e.Format {
	case spelling.Nothing:
		r.noVariant = true
	case spelling.Faulty:
		r.refuse(&variant{input: e.Text}, "%s", e.Fault)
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
			v.stated.mayCountFromZero = spelling.MayCountFromZero(e.Fields)
		}
		r.add(v)
	case spelling.Default:
		r.add(r.readVEP(e.Text, e.Fields))
	case spelling.Region:
		v, err := r.readRegion(ctx, e.Text, e.Fields)
		r.add(v)
		return err
	case spelling.ID:
		r.addNamed(ctx, e.Text, found)
	case spelling.ClinGen:
		return r.addClinGenID(ctx, e.Text, found)
	case spelling.HGVS:
		return r.notations(ctx, []string{e.Text})
	case spelling.SPDI:
		return r.addSPDI(ctx, e.Text)
	default:
		r.skipped = append(r.skipped, "ERROR: Can't detect input format of '"+e.Text+"'. Write a line of VCF, "+
			"chromosome-position-REF-ALT, a variant ID, or HGVS or SPDI notation")
	}

	return nil
}

// isOnTranscript reports whether an entry such as X:123A>G is a loose HGVS name, because X is no sequence.
func (r *reader) isOnTranscript(ctx context.Context, e spelling.Entry, usual spelling.Format) (bool, error) {
	isShort := e.Fields[2] == e.Text
	if !isShort || (usual != spelling.HGVS && !hgvs.Resembles(e.Text)) {
		return false, nil
	}

	on, err := r.assembly.Find(ctx, e.Fields[0], nil)
	return on == nil, err
}
