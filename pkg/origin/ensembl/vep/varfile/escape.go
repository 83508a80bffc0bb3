package varfile

// escapes holds the replacement of each byte that needs one.
type escapes struct {
	text   [256]string
	needed [256]uint8 // 1 for each text; most values need no escape, and this table tells so without branches
}

// escapesOf returns a table in which control characters become blank.
func escapesOf(blank string, others map[byte]string) (e escapes) {
	for c := range byte(' ') {
		e.text[c], e.needed[c] = blank, 1
	}
	for c, text := range others {
		e.text[c], e.needed[c] = text, 1
	}
	return e
}

var (
	// csqEscapes are VEP's. It escapes = only in HGVSp, but VCF allows it in no value.
	csqEscapes  = escapesOf("_", map[byte]string{' ': "_", ',': "&", '|': "&", ';': "%3B", '=': "%3D"})
	infoEscapes = escapesOf("_", map[byte]string{' ': "_", ',': "%2C", '%': "%25", ';': "%3B", '=': "%3D"})
	idEscapes   = escapesOf("_", map[byte]string{' ': "_", ';': "_"})
	cellEscapes = escapesOf(" ", nil)
	// tableEscapes keep the pairs of the column Extra apart.
	tableEscapes = escapesOf(" ", map[byte]string{';': "%3B", '=': "%3D"})
)

func appendEscaped(b []byte, text string, e *escapes) []byte {
	return e.apply(append(b, text...), len(b))
}

// apply escapes b from an index on.
func (e *escapes) apply(b []byte, from int) []byte {
	var needed uint8
	rest := b[from:]
	for ; len(rest) >= 4; rest = rest[4:] {
		needed |= e.needed[rest[0]] | e.needed[rest[1]] | e.needed[rest[2]] | e.needed[rest[3]]
	}
	for _, c := range rest {
		needed |= e.needed[c]
	}
	if needed == 0 {
		return b
	}

	value := string(b[from:])
	b = b[:from]
	for i := range len(value) {
		if text := e.text[value[i]]; text != "" {
			b = append(b, text...)
		} else {
			b = append(b, value[i])
		}
	}
	return b
}

// Escaping is a way to escape the fields of a consequence.
type Escaping struct{ table *escapes }

// CSQEscaping returns the escaping of CSQ.
func CSQEscaping(keepEquals bool) Escaping { return escapingOf(csqEscapes, keepEquals) }

// TableEscaping returns the escaping of a [Table].
func TableEscaping(keepEquals bool) Escaping { return escapingOf(tableEscapes, keepEquals) }

func escapingOf(e escapes, keepEquals bool) Escaping {
	if keepEquals {
		e.text['='], e.needed['='] = "", 0
	}
	return Escaping{&e}
}

// Apply escapes the field that starts at b[from]. Commas separate the values of a list.
func (e Escaping) Apply(b []byte, from int) []byte { return e.table.apply(b, from) }
