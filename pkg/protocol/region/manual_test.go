package region

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var fieldRow = regexp.MustCompile("(?m)^[|] `([a-z_.A-Z]+)` [|] ([^|]+) [|]")

func manualPage(t *testing.T, name string) string {
	t.Helper()

	text, err := os.ReadFile("../../../docs/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// documentedDefaults returns the default of each field, from the tables whose first heading is column.
func documentedDefaults(page, column string) map[string]string {
	defaults := map[string]string{}

	for paragraph := range strings.SplitSeq(page, "\n\n") {
		if !strings.HasPrefix(paragraph, "| "+column+" | default |") {
			continue
		}
		for _, row := range fieldRow.FindAllStringSubmatch(paragraph, -1) {
			defaults[row[1]] = row[2]
		}
	}
	return defaults
}

// leaves returns the fields that hold values. Each key is the field's whole path.
func leaves(prefix string, fields []field) (list []field) {
	for _, f := range fields {
		f.key = prefix + f.key

		switch {
		case f.key == "defaults": // its keys are the settings of edge.yaml
			list = append(list, f)
		case f.form == mapping:
			list = append(list, leaves(f.key+".", f.children)...)
		case f.form == datasets, f.form == classes:
			list = append(list, leaves(f.key+".NAME.", f.children)...)
		default:
			list = append(list, f)
		}
	}
	return list
}

func TestFieldsAreDocumented(t *testing.T) {
	for _, tt := range []struct {
		page, column string
		fields       []field
	}{
		{"settings.md", "field", networkFields()},
		{"settings.md", "key", originFields()},
	} {
		defaults := documentedDefaults(manualPage(t, tt.page), tt.column)

		for _, f := range leaves("", tt.fields) {
			documented, found := defaults[f.key]
			delete(defaults, f.key)

			switch {
			case !found:
				t.Errorf("docs/%s has no row for %s", tt.page, f.key)
			case f.required != (documented == "required"):
				t.Errorf("docs/%s gives %s the default %q, but required is %t", tt.page, f.key, documented, f.required)
			case f.form == choice && documented != "`"+f.fallback+"`":
				t.Errorf("docs/%s gives %s the default %s, want %s", tt.page, f.key, documented, f.fallback)
			}
		}

		for key := range defaults {
			t.Errorf("docs/%s has a row for %s, which is no field", tt.page, key)
		}
	}
}

func TestNetworkExampleHasEveryField(t *testing.T) {
	_, example, _ := strings.Cut(manualPage(t, "settings.md"), "```yaml network\n")
	example, _, _ = strings.Cut(example, "```")

	_, err := ParseNetwork("network.yaml", []byte(example))
	if err != nil {
		t.Fatal(err)
	}

	words := strings.Fields(example)
	for _, f := range leaves("", networkFields()) {
		key := f.key[strings.LastIndex(f.key, ".")+1:]
		if !slices.Contains(words, key+":") {
			t.Errorf("the example in docs/settings.md lacks %s", f.key)
		}
	}
}
