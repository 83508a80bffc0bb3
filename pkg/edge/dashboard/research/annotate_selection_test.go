package research

import (
	"encoding/json"
	"testing"
)

const withDocument = `globalThis.document = {addEventListener() {}}, `

// The rows belong to 7 100 C ALT. Each has an allele, an impact, a gene and, if it is canonical, YES.
const selectionScript = `Promise.all(JSON.parse(input[0]).map(async ({Alt, Rows, Text, Tile}) => {
	const {Results} = await import('../assets/annotate/results.js');
	const {Selection} = await import('../assets/annotate/selection.js');
	const {tableFile} = await import('../assets/annotate/save.js');
	const {Guard} = await import('../assets/files/spreadsheet.js');

	const terms = {HIGH: 'stop_gained', MODERATE: 'missense_variant', LOW: 'splice_region_variant'};
	const fields = ['Allele', 'Consequence', 'IMPACT', 'SYMBOL', 'Gene', 'Feature_type', 'Feature', 'CANONICAL'];
	const rows = Rows.split(', ').map((row, i) => {
		const [allele, impact, gene, canonical] = row.split(' ');
		return [allele, terms[impact], impact, gene, gene, 'Transcript', 't' + i, canonical].join('\t');
	});

	const site = '7\t100\t.\tC\t' + Alt;
	const results = new Results({header: {}, variants: [{site, sent: site, line: 1}]});
	results.add({fields, answers: [[{rows, codes: '', warnings: '', error: ''}]]});

	const filters = {chosenTerms: new Set(), chosenImpacts: new Set(Tile ? [Tile] : []), text: Text};
	const selection = new Selection(results, {...filters, transcripts: 'one'});
	const saved = await (await tableFile(selection, selection.entries, {guard: new Guard()})).text();
	return [...selection.byWorst.keys()].map(({terms}) => terms[0]).concat(saved.match(/\bt\d/g) ?? []).join(' ');
}))`

// Want has the term that the tiles count, and then the saved rows.
func TestAnnotateSelection(t *testing.T) {
	const genes, alleles = "A MODERATE GA YES, A HIGH GB YES", "A MODERATE GA YES, T LOW GA YES"
	cases := []struct{ Name, Alt, Rows, Text, Tile, Want string }{
		{"the gene's impact", "A", genes, "GA", "MODERATE", "missense_variant t0 t1"},
		{"a neighbour's impact", "A", genes, "GA", "HIGH", "missense_variant"},
		{"a transcript", "A", "A LOW GA YES, A HIGH GA", "t0", "", "splice_region_variant t0 t1"},
		{"a second gene", "A", "A MODERATE GA YES, A MODERATE GB YES, A HIGH GB", "", "", "stop_gained t0 t2 t1"},
		{"a second allele", "A,T", "A MODERATE GA YES, T MODERATE GA YES, T HIGH GA", "", "", "stop_gained t0 t1 t2"},
		{"a mild allele", "A,T", alleles, "", "", "missense_variant t0 t1"},
		{"a named allele", "A,T", alleles, "7-100-C-T", "", "splice_region_variant t1"},
		{"a named insertion", "CA,CT", alleles, "7-100-C-CA", "", "missense_variant t0"},
		{"an allele after a slash", "A/T", alleles, "7-100-C-T", "", "splice_region_variant t1"},
		{"an insertion before a slash", "CA/CT", alleles, "7:100:C:CA", "", "missense_variant t0"},
		{"a position", "A,T", alleles, "7:100", "", "missense_variant t0 t1"},
	}
	encoded, err := json.Marshal(cases)
	if err != nil {
		t.Fatal(err)
	}

	got := runTablesScript[[]string](t, withDocument+selectionScript, []string{string(encoded)})
	for i, c := range cases {
		if got[i] != c.Want {
			t.Errorf("%s: got %q, want %q", c.Name, got[i], c.Want)
		}
	}
}

// An upstream server does not judge REF, so the page does. The genome has T.
func TestSwappedAllelesAmongSeveral(t *testing.T) {
	sent := []string{"7\t100\t.\tC\tA,T\t.\t.\t.", "7\t100\t.\tC\tA/T\t.\t.\t.", "7\t100\tC\tA/T"}

	swapped := runTablesScript[int](t, `(async () => {
		const textContent = JSON.stringify({routes: {sequence_region_post: 'POST /sequence/region/{species}'}, suffixes: []});
		globalThis.document = {addEventListener() {}, getElementById: () => ({textContent})};
		globalThis.fetch = async () => Response.json([{query: '7:100..100', seq: 'T'}]);

		const {batches} = await import('../assets/annotate/upstream.js');
		const {verdict} = await batches('human', 'upstream', 200).judge(input.map((sent) => ({sent})), {counting: {}});
		return verdict.chromosomes.swapped;
	})()`, sent)

	if swapped != len(sent) {
		t.Errorf("%d of %q count as swapped, want all", swapped, sent)
	}
}

func TestConsequenceCellsNameImpactAndRoles(t *testing.T) {
	want := []string{"high impact", "canonical", "MANE Plus Clinical"}
	missing := runTablesScript[[]string](t, withDocument+`import('../assets/shared/consequences.js').then(({columns}) => {
		const said = [];
		const record = (...parts) => said.push(...parts);
		globalThis.document = {createElement: () => ({setAttribute: record, append: record})};

		const line = {v: {}, c: {canonical: 1, mane_plus_clinical: 'NM_1'}, found: ['stop_gained']};
		for (const {cell} of columns) cell(line);
		return input.filter((words) => !said.includes(words));
	})`, want)

	if len(missing) > 0 {
		t.Errorf("the cells lack %q", missing)
	}
}
