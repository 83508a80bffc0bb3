package gff

import (
	"flag"
	"fmt"
	"os"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the lines after => in testdata/reports")

// fields spells the exported fields of a struct that are set, apart from the named ones.
func fields(value any, except ...string) (text string) {
	for field, value := range reflect.ValueOf(value).Fields() {
		if field.Name == "Naming" { // its only exported field
			value = value.FieldByName("Short")
		}

		isEmpty := value.IsZero() || (value.Kind() == reflect.Slice && value.Len() == 0)
		if field.IsExported() && !isEmpty && !slices.Contains(except, field.Name) {
			text += fmt.Sprintf(" %s=%v", field.Name, value)
		}
	}

	return text
}

// report spells all that a user learns of an annotation.
func report(a *Annotation) string {
	lines := []string{summary(a)}
	add := func(what, text string) {
		if text != "" {
			lines = append(lines, what+text)
		}
	}

	add("header", fields(a.Header))

	for _, s := range a.Sequences {
		add("sequence "+s.Name, fields(*s, "Index", "Name", "Line"))
	}

	for _, g := range a.Genes {
		details := fields(*g, "Segment", "ID", "OtherIDs", "Biotype", "Sequence", "Transcripts", "Line")
		if details != "" || len(g.Transcripts) > 1 || g.Biotype != g.Transcripts[0].Biotype {
			add("gene "+g.ID.Name, fmt.Sprintf(" %s %d-%d%s", g.Biotype, g.first(), g.last(), details))
		}

		for _, t := range g.Transcripts {
			add("transcript "+t.ID.Name, fields(*t, "Segment", "ID", "OtherIDs", "Biotype", "Tags", "Exons", "CDS",
				"Line", "Indels", "NumberingDiffers"))

			for _, exon := range t.Exons {
				add(fmt.Sprint("exon ", exon.first(), " "), spell(exon.ID, nil))
			}

			if t.CDS != nil {
				add("protein "+t.CDS.ID.Name, fields(*t.CDS, "ID", "OtherIDs", "Start", "End", "Phase", "Recodings"))
			}
		}
	}

	for _, o := range a.Omitted {
		text := fmt.Sprint(o.ID, " ", o.Names, " of line ", o.Line)
		for _, place := range o.Places {
			text += fmt.Sprintf(" %s:%d-%d", place.Sequence.Name, place.Start, place.End)
		}

		add("omitted ", text+": "+beforeAdvice(o.Cause))
	}

	for _, w := range a.Warnings {
		add("warning ", fmt.Sprintf("%s %d from line %d: %s", w.Code, w.Count, w.FirstLine, beforeAdvice(w.Message)))
	}

	for _, f := range a.Inferred {
		add("inferred ", fmt.Sprintf("%d from line %d: %.32s", f.Count, f.FirstLine, f.What))
	}

	for _, f := range a.Skipped {
		add("skipped ", fmt.Sprintf("%d from line %d: %.32s", f.Count, f.FirstLine, f.What))
	}

	return strings.Join(lines, "\n")
}

func beforeAdvice(message string) string {
	fault, _, _ := strings.Cut(message, ": ")
	return fault
}

// tabbed is withTabs, but leaves comments as they are.
func tabbed(rows string) (text string) {
	for row := range strings.Lines(rows) {
		if row[0] != '#' {
			row = withTabs(row)
		}

		text += row
	}

	return text
}

// Each case of testdata/reports has a title, rows with spaces for tabs, and after "=>" its report.
func TestReports(t *testing.T) {
	symmetric := []string{"alignments", "copies", "parents", "splicing", "warnings"}

	for _, name := range append(symmetric, "attributes", "circles", "dialects", "names", "records") {
		path := "testdata/reports/" + name + ".txt"

		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}

		var updated []string

		for _, block := range strings.Split("\n"+string(text), "\n== ")[1:] {
			title, rest, _ := strings.Cut(block, "\n")
			rows, _, _ := strings.Cut(rest, "=> ")
			answer := rest

			t.Run(name+"/"+title, func(t *testing.T) {
				got := report(mustRead(t, tabbed(rows)))
				answer = rows + "=> " + strings.ReplaceAll(strings.TrimSpace(got), "\n", "\n=> ") + "\n"

				if answer != rest && !*update {
					t.Errorf("got\n%swant\n%s", answer, rest)
				}

				if slices.Contains(symmetric, name) {
					checkOtherStrand(t, rows, got)
				}
			})

			updated = append(updated, "== "+title+"\n"+answer)
		}

		if *update {
			if err := os.WriteFile(path, []byte(strings.Join(updated, "\n")), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

var overlappingRows = regexp.MustCompile(`rows \d+-\d+ and \d+-\d+`)

// checkOtherStrand checks that the rows mean the same on the reverse complement of their sequences.
func checkOtherStrand(t *testing.T, rows, want string) {
	t.Helper()

	const mirror = 20_000_000

	var turned string

	for row := range strings.Lines(rows) {
		c := strings.SplitN(row, " ", 9)
		start, _ := strconv.Atoi(c[3])
		end, _ := strconv.Atoi(c[4])
		c[3], c[4] = strconv.Itoa(mirror-end), strconv.Itoa(mirror-start)
		c[6] = map[string]string{"+": "-", "-": "+", ".": "."}[c[6]]
		turned += strings.Join(c, "\t")
	}

	a := mustRead(t, turned)
	turnBack := func(s *Segment) { *s = Segment{mirror - s.End, mirror - s.Start, -s.Strand} }

	for _, gene := range a.Genes {
		turnBack(&gene.Segment)

		for _, transcript := range gene.Transcripts {
			for i := range transcript.Exons {
				turnBack(&transcript.Exons[i].Segment)
			}
		}
	}

	for _, omitted := range a.Omitted {
		for i := range omitted.Places {
			turnBack(&omitted.Places[i].Segment)
		}
	}

	sorted := func(text string) []string {
		return slices.Sorted(strings.SplitSeq(overlappingRows.ReplaceAllString(text, "rows"), "\n"))
	}

	if got := report(a); !slices.Equal(sorted(got), sorted(want)) {
		t.Errorf("the other strand gives\n%s\nwant\n%s", got, want)
	}
}
