package martquery

import "strings"

var escaper = strings.NewReplacer("&", "&amp;", `"`, "&quot;", "\t", "&#9;", "\n", "&#10;", "\r", "&#13;")

// Canonical returns the document of a result of [Parse]. Two documents have the same canonical form only if they parse
// to the same query.
func (q *Query) Canonical() string {
	var b strings.Builder
	set := func(name, value string) {
		b.WriteString(" " + name + `="`)
		escaper.WriteString(&b, value)
		b.WriteString(`"`)
	}
	flag := func(name string, on bool) {
		if on {
			set(name, "1")
		}
	}

	b.WriteString("<Query")
	set("formatter", string(q.Format))
	flag("header", q.Header)
	flag("uniqueRows", q.UniqueRows)
	flag("count", q.Count)
	flag("completionStamp", q.CompletionStamp)
	b.WriteString(">")

	for _, d := range q.Datasets {
		b.WriteString("<Dataset")
		set("name", d.Name)
		b.WriteString(">")

		for _, f := range d.Filters {
			b.WriteString("<Filter")
			set("name", f.Name)
			switch f.Excluded {
			case Only:
				set("excluded", "0")
			case Others:
				set("excluded", "1")
			default:
				set("value", strings.Join(f.Values, ","))
			}
			b.WriteString("/>")
		}

		for _, name := range d.Attributes {
			b.WriteString("<Attribute")
			set("name", name)
			b.WriteString("/>")
		}
		b.WriteString("</Dataset>")
	}

	b.WriteString("</Query>")
	return b.String()
}
