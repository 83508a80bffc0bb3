package idlist

import (
	"slices"
	"testing"

	"mirrornet/pkg/test/kit/madetable"
)

// Whatever stands around a table, a title chooses the cells below it.
func TestTitlesStayAboveTheirColumns(t *testing.T) {
	seeds := 1000
	if testing.Short() {
		seeds = 150
	}

	for seed := range seeds {
		table := madetable.Draw(seed)

		for column, title := range table.Titles {
			req := request(title)
			req.Endpoint.Body.MaxItems = 100

			batch, err := AsJSON(req, formType, []byte(table.Text))
			if err != nil {
				t.Errorf("%q, column %q: %v", table.Text, title, err)
				break
			}

			// Known captions and titles precede the cells, and a footnote is a cell of the first column.
			got := slices.DeleteFunc(idsIn(t, batch), func(id string) bool { return id == table.Footnote })
			want := table.Column(column)
			if !slices.Equal(got[max(0, len(got)-len(want)):], want) {
				t.Errorf("%q, column %q: got %q, want %q", table.Text, title, got, want)
				break
			}
		}
	}
}
