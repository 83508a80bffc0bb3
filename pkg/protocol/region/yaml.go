package region

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/agnivade/levenshtein"
	"go.yaml.in/yaml/v4"
	"golang.org/x/text/encoding/charmap"

	"mirrornet/pkg/util/textfile"
)

// pos is a position in a file.
type pos struct{ line, col int }

// A doc parses one YAML file. It collects the problems and the position of each field.
type doc struct {
	file     string
	root     *yaml.Node // nil if the file could not be parsed
	at       map[string]pos
	problems Problems
	notes    Problems // likely slips in valid values
}

func newDoc(file string, data []byte) *doc {
	d := &doc{file: file, at: map[string]pos{}}
	data, err := textfile.Decode(data)
	if wrong, ok := errors.AsType[*textfile.EncodingError](err); ok {
		d.add(pos{wrong.Line, wrong.Column}, wrong.What, textfile.Advice)
		return d
	} else if err != nil {
		d.add(pos{}, err.Error(), textfile.Advice)
		return d
	}
	d.parse(data)
	if plain, found := textfile.PlainSpaces(data); found && (len(d.problems) > 0 || hasNonBreakingKey(d.root)) {
		d.root, d.problems = nil, nil
		d.parse(plain)
	}
	cleanValues(d.root)
	return d
}

// hasNonBreakingKey reports whether any key contains a non-breaking space. Such a space was meant as indentation
// or as a separator.
func hasNonBreakingKey(n *yaml.Node) bool {
	if n == nil {
		return false
	}
	for i, c := range n.Content {
		if n.Kind == yaml.MappingNode && i%2 == 0 {
			if _, found := textfile.PlainSpaces([]byte(c.Value)); found {
				return true
			}
		}
		if hasNonBreakingKey(c) {
			return true
		}
	}
	return false
}

// cleanValues trims spaces and typographic quotes from values.
func cleanValues(n *yaml.Node) {
	if n == nil {
		return
	}
	if n.Kind == yaml.ScalarNode && n.Style == 0 { // quoted values stay as written
		n.Value = textfile.Value(n.Value)
	}
	for _, c := range n.Content {
		cleanValues(c)
	}
}

// parse sets d.root or reports a syntax error.
func (d *doc) parse(data []byte) {
	loader, err := yaml.NewLoader(bytes.NewReader(data))
	if err != nil {
		d.add(pos{}, err.Error(), "write YAML")
		return
	}
	var first, second yaml.Node
	switch err := loader.Load(&first); {
	case errors.Is(err, io.EOF):
		d.add(pos{}, "the file is empty", "write its settings or remove it")
		return
	case err != nil:
		d.syntax(err)
		return
	}
	if err := loader.Load(&second); err == nil {
		d.add(pos{second.Line, second.Column}, "a second document follows ---", "keep one document per file")
	} else if !errors.Is(err, io.EOF) {
		d.syntax(err)
	}
	if len(first.Content) == 1 {
		d.root = first.Content[0]
	}
}

func (d *doc) syntax(err error) {
	advice := "check the indentation (spaces, no tabs), the brackets and the quotes around here"
	if e, ok := errors.AsType[*yaml.LoadError](err); ok {
		what := e.Message
		if e.ContextMsg != "" {
			what += " " + e.ContextMsg
		}
		d.add(pos{e.Mark.Line, e.Mark.Column}, "not YAML: "+what, advice)
		return
	}
	d.add(pos{}, "not YAML: "+strings.ReplaceAll(err.Error(), "\n", " "), advice)
}

func (d *doc) add(p pos, what, advice string) {
	d.problems = append(d.problems, Problem{File: d.file, Line: max(p.line, 1), Col: max(p.col, 1), What: what,
		Advice: advice})
}

func (d *doc) fail(n *yaml.Node, advice, format string, args ...any) {
	d.add(pos{n.Line, n.Column}, fmt.Sprintf(format, args...), advice)
}

// note records a likely slip. It is no error, because the file may mean what it says.
func (d *doc) note(n *yaml.Node, advice, format string, args ...any) {
	d.notes = append(d.notes, Problem{File: d.file, Line: n.Line, Col: n.Column, What: fmt.Sprintf(format, args...),
		Advice: advice})
}

// fields returns the non-null values of a mapping, and reports unknown and duplicate keys. n may be nil or null.
func (d *doc) fields(n *yaml.Node, path string, known ...string) map[string]*yaml.Node {
	out := map[string]*yaml.Node{}
	if n == nil || isNull(n) {
		return out
	}
	if path != "" {
		path += "."
	}

	if n.Kind != yaml.MappingNode {
		where := cmp.Or(strings.TrimSuffix(path, "."), "the file")
		d.fail(n, "write keys and values: "+strings.Join(known, ", "), "%s is %s, not a mapping", where, kind(n))
		return out
	}

	if path != "location." { // a comma in a coordinate is a decimal comma
		rejoinNumbers(n)
	}

	for i := 0; i+1 < len(n.Content); i += 2 {
		key, value := n.Content[i], n.Content[i+1]
		at := pos{value.Line, value.Column}
		switch _, twice := d.at[path+key.Value]; {
		case key.Kind != yaml.ScalarNode || !slices.Contains(known, key.Value):
			d.fail(key, advise(key.Value, known), "unknown key %s", keyText(path, key))
		case twice:
			d.fail(key, "keep one of the two", "%s%s is given twice", path, key.Value)
		default:
			d.at[path+key.Value] = at
			if !isNull(value) {
				out[key.Value] = value
			}
		}
	}

	return out
}

// rejoinNumbers repairs a mapping like {soft_rps: 2,000}, which YAML reads as soft_rps: 2 and the key 000.
func rejoinNumbers(n *yaml.Node) {
	var kept []*yaml.Node

	for pair := range slices.Chunk(n.Content, 2) {
		if len(kept) > 0 && isNull(pair[1]) {
			last := kept[len(kept)-1]
			if joined := last.Value + "," + pair[0].Value; textfile.Ungrouped(joined) != "" {
				last.Value = joined
				continue
			}
		}
		kept = append(kept, pair...)
	}
	n.Content = kept
}

// numberAdvice returns the advice for a number with thousands separators, or else the usual advice.
func numberAdvice(text, usual string) string {
	if plain := textfile.Ungrouped(text); plain != "" {
		return "write " + plain + ", without separators"
	}
	return usual
}

// text returns the value of a scalar, or "" if n is nil or not a scalar. Quotes are always optional.
func (d *doc) text(n *yaml.Node, path, example string) string {
	if n == nil {
		return ""
	}
	if n.Kind != yaml.ScalarNode {
		d.fail(n, "write one value: "+example, "%s is %s", path, kind(n))
		return ""
	}
	return n.Value
}

// number parses a decimal number. ok is false if n is nil or invalid.
func (d *doc) number(n *yaml.Node, path, example string) (f float64, ok bool) {
	if n == nil {
		return 0, false
	}
	text := strings.Replace(n.Value, "−", "-", 1) // the typographic minus sign
	f, err := strconv.ParseFloat(text, 64)
	if n.Kind != yaml.ScalarNode || err != nil || strings.ContainsAny(text, "_xXnN") {
		if point := strings.Replace(text, ",", ".", 1); point != text && decimal(point) {
			example = point
		}

		advice := "write a decimal number: " + example
		if !strings.HasPrefix(path, "location.") {
			advice = numberAdvice(text, advice)
		}
		d.fail(n, advice, "%s is %s, not a number", path, kind(n))
		return 0, false
	}
	return f, true
}

// decimal reports whether text is digits with an optional minus sign and decimal point.
func decimal(text string) bool {
	_, err := strconv.ParseFloat(text, 64)
	return err == nil && strings.Trim(text, "-0123456789.") == ""
}

// list calls item for each scalar of a sequence.
func (d *doc) list(n *yaml.Node, path, example string, item func(*yaml.Node)) {
	if n == nil {
		return
	}
	if n.Kind != yaml.SequenceNode {
		d.fail(n, "write a list: "+example, "%s is %s, not a list", path, kind(n))
		return
	}
	for _, v := range n.Content {
		if v.Kind != yaml.ScalarNode || isNull(v) {
			d.fail(v, "write plain values: "+example, "%s holds %s", path, kind(v))
			continue
		}
		item(v)
	}
}

func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null" }

func kind(n *yaml.Node) string {
	switch n.Kind {
	case yaml.MappingNode:
		return "a mapping"
	case yaml.SequenceNode:
		return "a list"
	case yaml.AliasNode:
		return "an alias (*" + n.Value + "), which is not supported"
	}
	if isNull(n) {
		return "empty"
	}
	return strconv.Quote(n.Value)
}

func keyText(path string, n *yaml.Node) string {
	if n.Kind != yaml.ScalarNode {
		return path + "(" + kind(n) + ")"
	}
	return strconv.Quote(path + n.Value)
}

// advise returns the advice for an unknown key.
func advise(key string, known []string) string {
	if decimal(key) { // {lat: 1,35} parses as lat: 1 and the key 35
		return "write decimal numbers with a point, such as 1.3521"
	}
	all := "valid keys: " + strings.Join(known, ", ")
	if k := cmp.Or(coordinateKey(key, known), nearest(key, known)); k != "" {
		return fmt.Sprintf("write %q; %s", k, all)
	}
	return all
}

// coordinateKey returns the known key for another name of a coordinate, such as lng or latitude, or "".
func coordinateKey(key string, known []string) string {
	for start, meant := range map[string]string{"lat": "lat", "lon": "lon", "ln": "lon", "lg": "lon"} {
		if strings.HasPrefix(strings.ToLower(key), start) && slices.Contains(known, meant) {
			return meant
		}
	}
	return ""
}

// nearest returns the closest word within two edits of key, or "".
func nearest(key string, words []string) (best string) {
	const longest = 20 // bytes

	// As Latin-1, each byte is a letter, so a character outside ASCII costs at least two edits.
	key = strings.ToLower(key)
	typed, _ := charmap.ISO8859_1.NewDecoder().String(key)

	distance := 3
	for _, w := range words {
		if max(len(key), len(w)) > longest {
			continue
		}
		if n := levenshtein.ComputeDistance(typed, w); n < distance && n < len(w) {
			best, distance = w, n
		}
	}
	return best
}
