package overlap

import (
	"strconv"

	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/shared/jsonlist"
)

// Fields receives a feature's fields. It either encodes them as JSON or collects them for GFF3.
type Fields struct {
	json  []byte
	keep  bool
	kept  []gff3Field
	first bool
}

// gff3Field is a field kept for GFF3.
type gff3Field struct {
	key  string
	text string
	list []string
	null bool
}

// JSON reports whether the output is JSON.
func (f *Fields) JSON() bool { return !f.keep }

// name returns the JSON key for a field.
func name(key string) string {
	if key == "Name" {
		return "external_name"
	}
	return key
}

func (f *Fields) key(key string) {
	if f.first {
		f.first = false
	} else {
		f.json = append(f.json, ',')
	}
	f.json = append(f.json, '"')
	f.json = append(f.json, name(key)...)
	f.json = append(f.json, '"', ':')
}

// Text writes a string. The field "Name" becomes external_name in JSON.
func (f *Fields) Text(key, value string) {
	if f.keep {
		f.kept = append(f.kept, gff3Field{key: key, text: value})
		return
	}
	f.key(key)
	f.json = ensembl.AppendText(f.json, value)
}

// Optional is like Text, but omits an empty value.
func (f *Fields) Optional(key, value string) {
	if value != "" {
		f.Text(key, value)
	}
}

// Nullable writes a string or null.
func (f *Fields) Nullable(key string, value *string) {
	if value == nil {
		f.Null(key)
		return
	}
	f.Text(key, *value)
}

// Null writes null.
func (f *Fields) Null(key string) {
	if f.keep {
		f.kept = append(f.kept, gff3Field{key: key, null: true})
		return
	}
	f.key(key)
	f.json = append(f.json, "null"...)
}

// Int writes an integer.
func (f *Fields) Int(key string, value int64) {
	if f.keep {
		f.kept = append(f.kept, gff3Field{key: key, text: strconv.FormatInt(value, 10)})
		return
	}
	f.key(key)
	f.json = strconv.AppendInt(f.json, value, 10)
}

// Float writes a number with 15 significant digits, as Perl does.
func (f *Fields) Float(key string, value float64) {
	if f.keep {
		f.kept = append(f.kept, gff3Field{key: key, text: string(ensembl.AppendNumber(nil, value))})
		return
	}
	f.key(key)
	f.json = ensembl.AppendNumber(f.json, value)
}

// List writes a list of strings.
func (f *Fields) List(key string, values []string) {
	if f.keep {
		if values == nil {
			values = []string{} // nil would mean a scalar
		}
		f.kept = append(f.kept, gff3Field{key: key, list: values})
		return
	}
	f.key(key)
	f.json = jsonlist.AppendTexts(f.json, values)
}
