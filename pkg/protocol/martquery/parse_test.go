package martquery

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"
)

// inDataset returns a query whose dataset d holds the given elements.
func inDataset(elements string) string {
	return `<Query><Dataset name="d">` + elements + `</Dataset></Query>`
}

func withSettings(settings string) string {
	return `<Query ` + settings + `><Dataset name="d"/></Query>`
}

func valueFilter(value string) string { return inDataset(`<Filter name="f" value="` + value + `"/>`) }

// spellings are documents of one query.
var spellings = map[string]string{
	"biomaRt": `<?xml version='1.0' encoding='UTF-8'?><!DOCTYPE Query><Query  virtualSchemaName = 'default' ` +
		`uniqueRows = '1' count='0' datasetConfigVersion='0.6' header='1' formatter='TSV' requestid='biomaRt'> ` +
		`<Dataset name = 'd'><Attribute name = 'b'/><Attribute name = 'a'/><Filter name = "id" value = "y,R&D<1"/>` +
		`<Filter name = "with" excluded = "0" /></Dataset></Query>`,
	"ElementTree": `<Query datasetConfigVersion="0.6" formatter="TSV" header="1" uniqueRows="1">` +
		`<Dataset interface="default" name="d"><Attribute name="b" /><Attribute name="a" />` +
		`<Filter excluded="0" name="with" /><Filter name="id" value="R&amp;D&lt;1,y" /></Dataset></Query>`,
	"by hand": "\uFEFF\r\n <!-- <Filter name='x'/> -->\r\n<Query client='me' header=\"1\"\r\n\tuniqueRows='true'" +
		" count='' formatter='tsv' limitSize=''><Dataset name='d' >\r\n<BooleanFilter name='with'/>" +
		"<ValueFilter name='id' value='y,y,R&#38;D&#x3c;1,'></ValueFilter><Attribute name='b'></Attribute>" +
		"<Attribute name='a'/></Dataset ></Query>\r\n",
}

func TestSpellingsOfOneQuery(t *testing.T) {
	want := &Query{Format: TSV, Header: true, UniqueRows: true, Datasets: []Dataset{{
		Name: "d", Attributes: []string{"b", "a"},
		Filters: []Filter{{Name: "id", Values: []string{"R&D<1", "y"}}, {Name: "with", Excluded: Only}},
	}}}

	for client, document := range spellings {
		got, err := Parse(document)
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s: %+v, %v", client, got, err)
		}
	}
}

// gseapy writes "True" to keep what has a property, which works because BioMart excludes only for "1".
func TestOnlyOneExcludes(t *testing.T) {
	for written, want := range map[string]Excluded{"1": Others, "0": Only, "": Only, "True": Only, "true": Only,
		"TRUE": Only, "False": Only} {
		for _, element := range []string{"Filter", "BooleanFilter"} {
			document := inDataset(`<` + element + ` name="f" excluded="` + written + `"/>`)

			q, err := Parse(document)
			if err != nil || q.Datasets[0].Filters[0].Excluded != want {
				t.Errorf("%s: got %+v and the error %v, want %v", document, q, err, want)
			}
		}
	}
}

func TestValues(t *testing.T) {
	for written, want := range map[string][]string{
		"":                      {""},
		",":                     {""},
		"b, a":                  {"a", "b"},
		" ,a ":                  {" ", "a"},
		"a,A":                   {"A", "a"},
		"a\r\nb&#10;":           {"a b"},
		"3'UTR>&quot;":          {`3'UTR>"`},
		"&amp;lt;":              {"&lt;"},
		"&own;&#0;&#xD800;&amp": {"&own;&#0;&#xD800;&amp"},
	} {
		q, err := Parse(valueFilter(written))
		if err != nil || !slices.Equal(q.Datasets[0].Filters[0].Values, want) {
			t.Errorf("%q: %+v, %v; want %q", written, q, err, want)
		}
	}
}

func TestErrorsNameTheirCause(t *testing.T) {
	for _, test := range []struct{ document, names string }{
		{"", "not XML"},
		{"<Query/>", "no dataset"},
		{`<Query><Dataset name="d"><Filter name="f" value="R`, "%26"},
		{`<!DOCTYPE Query [<!ENTITY e "x">]>` + valueFilter("&e;"), "entities"},
		{inDataset("") + inDataset(""), "after </Query>"},
		{inDataset(`<filter name="f" value="1"/>`), "<filter>"},
		{inDataset(`<Attribute name="a">`), "</Attribute>"},
		{inDataset(`<Attribute/>`), "name="},
		{inDataset("\n<Attribute name=“a”/>"), "line 2"},
		{inDataset(`<Filter name="f"/>`), "Filter f"},
		{inDataset(`<Filter name="f" value="1" value="2"/>`), "value twice"},
		{inDataset(`<Filter name="f" excluded="2"/>`), "excluded"},
		{valueFilter("\xe9"), "UTF-8"},
		{valueFilter("\x01"), "control"},
		{`<Dataset name="d"/>`, "write <Query> there"},
		{`<Query></Query x>`, "write > there"},
		{`<Query ="1">`, `write name="value" or /> there`},
		{`<Query header>`, "write = there"},
		{`<Query header`, "ends before"},
		{inDataset(`<Attribute name="` + strings.Repeat("a", MaxValueBytes+1) + `"/>`), "at most 1000 bytes"},
		{withSettings(`header="0" limitStart="0" uniqueRows="2"`), "uniqueRows"},
		{withSettings(`formatter="HTML"`), "HTML"},
		{withSettings(`header="true"`), "header"},
		{withSettings(`count="2"`), "count"},
		{withSettings(`limitSize="5"`), "limitSize"},
		{"<Query>" + strings.Repeat(`<Dataset name="d"/>`, 3) + "</Query>", "two datasets"},
	} {
		_, err := Parse(test.document)
		if err == nil || !strings.Contains(err.Error(), test.names) {
			t.Errorf("%q: %v; want %q in it", test.document, err, test.names)
		}
	}
}

func TestLimits(t *testing.T) {
	for limit, document := range map[int]func(n int) string{
		MaxBytes:      func(n int) string { return strings.Repeat(" ", n-len(inDataset(""))) + inDataset("") },
		MaxValues:     func(n int) string { return valueFilter(strings.Repeat("a,", n-1) + "a") },
		MaxValueBytes: func(n int) string { return valueFilter(strings.Repeat("a", n)) },
		MaxAttributes: func(n int) string { return inDataset(strings.Repeat(`<Attribute name="a"/>`, n)) },
		MaxFilters:    func(n int) string { return inDataset(strings.Repeat(`<Filter name="f" value="1"/>`, n)) },
	} {
		if _, err := Parse(document(limit)); err != nil {
			t.Errorf("at the limit %d: %v", limit, err)
		}

		_, err := Parse(document(limit + 1))
		if err == nil || !strings.Contains(err.Error(), fmt.Sprint(limit)) {
			t.Errorf("over the limit %d: %v", limit, err)
		}
	}
}

// A form that parses back to its query cannot be shared by two queries.
func TestCanonicalFormParsesToItsQuery(t *testing.T) {
	piece := rapid.SampledFrom([]string{"a", "A", " ", "\t", "\r\n", "&", "&amp;", "&#9;", "<", ">", `"`, "'", "é", "/>"})
	word := rapid.Map(rapid.SliceOfN(piece, 1, 3), func(pieces []string) string { return strings.Join(pieces, "") })
	value := word.Filter(func(w string) bool { return w == strings.TrimSpace(w) || strings.TrimSpace(w) == "" })

	filter := rapid.Custom(func(t *rapid.T) Filter {
		f := Filter{Name: word.Draw(t, "name"), Excluded: Excluded(rapid.IntRange(0, 2).Draw(t, "excluded"))}
		if f.Excluded == NotSet {
			f.Values = slices.Sorted(slices.Values(rapid.SliceOfNDistinct(value, 1, 3, rapid.ID).Draw(t, "values")))
		}
		return f
	})
	dataset := rapid.Custom(func(t *rapid.T) Dataset {
		d := Dataset{Name: word.Draw(t, "name")}
		d.Attributes = append(d.Attributes, rapid.SliceOfN(word, 0, 3).Draw(t, "attributes")...)
		d.Filters = append(d.Filters, rapid.SliceOfN(filter, 0, 3).Draw(t, "filters")...)
		slices.SortStableFunc(d.Filters, func(a, b Filter) int { return strings.Compare(a.Name, b.Name) })
		return d
	})

	rapid.Check(t, func(t *rapid.T) {
		flag := func(name string) bool { return rapid.Bool().Draw(t, name) }
		checkCanonical(t, &Query{
			Format: rapid.SampledFrom([]Format{TSV, CSV, FASTA}).Draw(t, "format"),
			Header: flag("header"), UniqueRows: flag("unique"), Count: flag("count"), CompletionStamp: flag("stamp"),
			Datasets: rapid.SliceOfN(dataset, 1, 2).Draw(t, "datasets"),
		})
	})
}

func checkCanonical(t interface{ Fatalf(string, ...any) }, q *Query) {
	again, err := Parse(q.Canonical())
	if err != nil || !reflect.DeepEqual(again, q) {
		t.Fatalf("%+v became %q, and then %+v, %v", q, q.Canonical(), again, err)
	}
}

func FuzzParse(f *testing.F) {
	for _, document := range spellings {
		f.Add(document)
	}

	f.Fuzz(func(t *testing.T, document string) {
		q, err := Parse(document)
		if err == nil && len(q.Canonical()) <= MaxBytes {
			checkCanonical(t, q)
		}
	})
}
