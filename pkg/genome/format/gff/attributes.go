package gff

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"iter"
	"strings"
	"unicode"
	"unicode/utf8"
)

// key is an attribute that the reader uses, whatever its spelling.
type key uint8

const (
	keyUnused key = iota
	keyBare       // the whole column is one name, as in AUGUSTUS and GFF 1
	keyID
	keyParent
	keyDerivesFrom
	keyName
	keyGeneID
	keyTranscriptID
	keyProteinID
	keyExonID
	keyLocusTag
	keyOldLocusTag
	keyVersion
	keyGeneVersion
	keyTranscriptVersion
	keyProteinVersion
	keyExonVersion
	keyGeneName
	keySymbol
	keyLocus
	keyFullName
	keyProteinSourceID
	keyTranscriptName
	keyBiotype
	keyGeneBiotype
	keyTranscriptBiotype
	keyGeneSource
	keyTranscriptSource
	keyDescription
	keyProduct
	keyLogicName
	keySupportLevel
	keyRank
	keyExonNumber
	keyPseudo
	keyPartial
	keyStartRange
	keyEndRange
	keyException
	keyTranslTable
	keyCCDS
	keyHGNC
	keyMGI
	keyCircular
	keyChromosome
	keyGenome
	keyOrganism
	keyGenBankKey
	keyNote
	keyTarget
	keyGap
	keyExtraCopy

	// A row may repeat the following.
	keyTag
	keyXref
	keySynonym
	keyTranslExcept

	keyCount
)

// spellings holds the names in lower case.
var spellings = map[string]key{
	"id":     keyID,
	"parent": keyParent, "derives_from": keyDerivesFrom,
	"name":    keyName,
	"gene_id": keyGeneID, "geneid": keyGeneID,
	"transcript_id": keyTranscriptID, "protein_id": keyProteinID, "exon_id": keyExonID,
	"locus_tag": keyLocusTag, "old_locus_tag": keyOldLocusTag,
	"version": keyVersion, "gene_version": keyGeneVersion, "transcript_version": keyTranscriptVersion,
	"protein_version": keyProteinVersion, "exon_version": keyExonVersion,
	"gene_name": keyGeneName, "gene": keyGeneName, "gene_symbol": keyGeneName,
	"symbol": keySymbol, "locus": keyLocus, "full_name": keyFullName, "protein_source_id": keyProteinSourceID,
	"transcript_name": keyTranscriptName, "transcript_symbol": keyTranscriptName,
	"biotype": keyBiotype, "gene_biotype": keyGeneBiotype, "gene_type": keyGeneBiotype,
	"transcript_biotype": keyTranscriptBiotype, "transcript_type": keyTranscriptBiotype,
	"gene_source": keyGeneSource, "transcript_source": keyTranscriptSource,
	"description": keyDescription, "product": keyProduct,
	"logic_name": keyLogicName, "transcript_support_level": keySupportLevel,
	"rank": keyRank, "part": keyRank, "exon_number": keyExonNumber, "exonnumber": keyExonNumber,
	"pseudo": keyPseudo, "pseudogene": keyPseudo,
	"partial": keyPartial, "start_range": keyStartRange, "end_range": keyEndRange,
	"exception": keyException, "transl_table": keyTranslTable, "transl_except": keyTranslExcept,
	"ccds_id": keyCCDS, "ccdsid": keyCCDS, "hgnc_id": keyHGNC, "mgi_id": keyMGI,
	"is_circular": keyCircular, "chromosome": keyChromosome, "genome": keyGenome, "organism": keyOrganism,
	"gbkey": keyGenBankKey, "tag": keyTag,
	"note": keyNote, "target": keyTarget, "gap": keyGap,
	"extra_copy_number": keyExtraCopy,
	"dbxref":            keyXref, "db_xref": keyXref,
	"alias": keySynonym, "gene_synonym": keySynonym,
}

// attributeName is a name as the file spells it.
type attributeName struct {
	prefix string // with the blanks before it and the separator after it
	key    key
	equals bool              // the separator is =
	next   [2]*attributeName // the latest names that followed it
}

// attributes is column 9, in the syntax of GFF3 (a=b;c=d) or of GTF (a "b"; c "d";).
type attributes struct {
	present uint64 // a bit for each key
	values  [keyCount][]byte
	joined  [keyCount - keyTag][]byte // buffers for the keys that may repeat

	// Rows repeat the order of their names. So the likely name is compared first, which saves scanning and hashing it.
	start attributeName
	names map[string]*attributeName
}

func (a *attributes) has(k key) bool { return a.present&(1<<k) != 0 }

// get returns the value of the first of the keys that the row has.
func (a *attributes) get(keys ...key) []byte {
	for _, k := range keys {
		if a.has(k) {
			return a.values[k]
		}
	}

	return nil
}

func (a *attributes) text(keys ...key) string { return unescape(a.get(keys...)) }

func (a *attributes) isTrue(k key) bool {
	return a.has(k) && !bytes.EqualFold(a.values[k], []byte("false")) && string(a.values[k]) != "0"
}

// list yields the values between commas.
func (a *attributes) list(k key) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for rest := a.get(k); len(rest) > 0; {
			var value []byte
			value, rest = cutByte(rest, ',')
			value = bytes.TrimSpace(value)

			if len(value) > 0 && !yield(value) {
				return
			}
		}
	}
}

func (a *attributes) parse(column []byte) error {
	a.present = 0
	previous := &a.start
	hasSemicolons := bytes.IndexByte(column, ';') >= 0

	for rest := column; len(rest) > 0; {
		name := a.nameAfter(previous, rest)
		if name == nil {
			rest = a.parseWord(rest, len(rest) == len(column))
			continue
		}

		text := rest[len(name.prefix):]
		value, after, closed := cutValue(text, name.equals)

		// Without semicolons, a blank ends a value that has no quotes.
		if !hasSemicolons && !name.equals && !bytes.HasPrefix(bytes.TrimSpace(text), []byte(`"`)) {
			value, after = cutByte(value, ' ')
		}

		// AGAT writes several values as tag "a" "b".
		for closed && !name.equals && bytes.HasPrefix(after, []byte(` "`)) {
			a.set(name.key, value)
			value, after, closed = cutValue(after, false)
		}

		if !closed {
			return fmt.Errorf("the quote in %.60q is not closed: complete the row, or fetch the file again", rest)
		}

		a.set(name.key, value)
		previous, rest = name, after
	}

	return nil
}

// parseWord reads an attribute without a value, or a comment, and returns the text after it.
func (a *attributes) parseWord(text []byte, first bool) []byte {
	word, rest := cutByte(text, ';')
	word = bytes.TrimSpace(word)

	switch {
	case bytes.HasPrefix(word, []byte("#")):
		return nil
	case bytes.EqualFold(word, []byte("pseudo")):
		a.set(keyPseudo, word)
	case first && string(word) != ".":
		a.set(keyBare, word)
	}

	return rest
}

// nameAfter returns the name at the start of text, or nil if no name and separator stand there.
func (a *attributes) nameAfter(previous *attributeName, text []byte) *attributeName {
	for _, name := range &previous.next {
		if name != nil && len(text) >= len(name.prefix) && string(text[:len(name.prefix)]) == name.prefix {
			return name
		}
	}

	word := bytes.TrimSpace(text)

	length := bytes.IndexAny(word, "= \t;")
	if length <= 0 || word[length] == ';' || word[0] == '#' {
		return nil
	}

	prefix := text[:bytes.Index(text, word[:length])+length+1]

	name := a.names[string(prefix)]
	if name == nil {
		name = &attributeName{
			prefix: string(prefix),
			key:    spellings[strings.ToLower(string(word[:length]))],
			equals: word[length] == '=',
		}
		a.names[name.prefix] = name
	}

	previous.next = [2]*attributeName{name, previous.next[0]}

	return name
}

// cutValue splits text after its first value. It reports false for a quote that GTF must close and does not.
func cutValue(text []byte, equals bool) (value, rest []byte, closed bool) {
	for len(text) > 0 && (text[0] == ' ' || text[0] == '=') {
		text = text[1:]
	}

	if equals || len(text) == 0 || text[0] != '"' {
		value, rest = cutByte(text, ';')
		return cell(value), rest, true
	}

	length := bytes.IndexByte(text[1:], '"')
	if length < 0 {
		return nil, nil, false
	}

	value, rest = text[1:length+1], text[length+2:]
	if len(rest) > 0 && rest[0] == ';' {
		rest = rest[1:]
	}

	return value, rest, true
}

func (a *attributes) set(k key, value []byte) {
	if k == keyUnused || len(value) == 0 {
		return
	}

	switch {
	case !a.has(k):
		a.present |= 1 << k
		a.values[k] = value

		if k >= keyTag {
			a.joined[k-keyTag] = a.joined[k-keyTag][:0]
		}
	case k >= keyTag:
		joined := a.joined[k-keyTag]
		if len(joined) == 0 {
			joined = append(joined, a.values[k]...)
		}

		joined = append(append(joined, ','), value...)
		a.joined[k-keyTag], a.values[k] = joined, joined
	}
}

func cutByte(text []byte, separator byte) (before, after []byte) {
	i := bytes.IndexByte(text, separator)
	if i < 0 {
		return text, nil
	}

	return text[:i], text[i+1:]
}

// unescape decodes percent escapes, and keeps a percent sign that begins none. What is not UTF-8 becomes U+FFFD.
// Control characters become spaces.
func unescape(value []byte) string {
	if bytes.IndexByte(value, '%') >= 0 {
		value = decodePercent(value)
	}

	return withoutControls(string(value))
}

// isUTF8 reports whether unescape keeps all characters of a text.
func isUTF8(text []byte) bool {
	if bytes.IndexByte(text, '%') >= 0 {
		text = decodePercent(text)
	}
	return utf8.Valid(text)
}

// withoutControls replaces the characters that would break a line of output, or command a terminal. It also
// replaces each byte that is not UTF-8.
func withoutControls(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
}

func decodePercent(value []byte) []byte {
	decoded := make([]byte, 0, len(value))

	for len(value) > 0 {
		if value[0] == '%' && len(value) >= 3 {
			longer, err := hex.AppendDecode(decoded, value[1:3])
			if err == nil {
				decoded, value = longer, value[3:]
				continue
			}
		}

		decoded, value = append(decoded, value[0]), value[1:]
	}

	return decoded
}
