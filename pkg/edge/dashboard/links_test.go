package dashboard

import (
	"encoding/json"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// The script gets a list of expressions, and prints the URLs of each: on real data, and on the sample.
const linksScript = `
import {geneLinks, referenceLink, variantLinks} from './assets/research/links.js';

const human = (assembly) => ({name: 'homo_sapiens', assembly, division: 'Unassigned'});
const mouse = {name: 'mus_musculus', assembly: 'GRCm39', division: 'EnsemblVertebrates'};
const cress = {name: 'arabidopsis_thaliana', assembly: 'TAIR10', division: 'EnsemblPlants'};
const own = {name: 'my_fish', assembly: 'GRCh38', division: 'Unassigned'};
const shank3 = {id: 'ENSG00000251322.11', display_name: 'SHANK3', biotype: 'protein_coding'};

const urlsOf = (call) => [eval(call) ?? []].flat().map(({href}) => href);
console.log(JSON.stringify([null, {}].map((sampleBar) => {
  globalThis.document = {querySelector: () => sampleBar};
  return JSON.parse(process.argv[1]).map(urlsOf);
})));`

func TestLinksToOtherSites(t *testing.T) {
	program, err := exec.LookPath("node")
	if err != nil {
		t.Skipf("install Node.js 26: %v", err)
	}

	const (
		gnomAD  = "https://gnomad.broadinstitute.org/"
		clinVar = "https://www.ncbi.nlm.nih.gov/clinvar/?term="
		hgnc    = "https://www.genenames.org/data/gene-symbol-report/#!/"
		uniProt = "https://www.uniprot.org/uniprotkb"
		shank3  = "ENSG00000251322"
	)
	onAnyAssembly := []string{clinVar + "SHANK3%5Bgene%5D", hgnc + "symbol/SHANK3", uniProt + "?query=" + shank3}

	tests := []struct {
		call string
		want []string
	}{
		{`geneLinks(human('GRCh38.p14'), shank3)`, append([]string{
			"https://www.ensembl.org/id/" + shank3, gnomAD + "gene/" + shank3 + "?dataset=gnomad_r4"}, onAnyAssembly...)},
		{`geneLinks(human('hg19'), shank3)`, append([]string{
			"https://grch37.ensembl.org/id/" + shank3, gnomAD + "gene/" + shank3 + "?dataset=gnomad_r2_1"},
			onAnyAssembly...)},
		{`geneLinks(human('T2T-CHM13v2.0'), shank3)`, onAnyAssembly},
		{`geneLinks(human(), {id: 'ENSG00000251322', display_name: 'AC000036.1', biotype: 'lncRNA'})`, nil},
		{`geneLinks(human('GRCh38'), {id: 'gene-A', description: 'a [Source:HGNC Symbol;Acc:HGNC:14294]'})`,
			[]string{hgnc + "hgnc_id/HGNC:14294"}},
		{`geneLinks(human('GRCh38'), {...shank3, id: 'MSTRG.1'})`, nil},
		{`geneLinks(human('GRCh38'), {id: ['ENSG00000251322'], display_name: {}, description: 1})`, nil},
		{`geneLinks(mouse, {id: 'ENSMUSG00000022623', display_name: 'C3'})`,
			[]string{"https://www.ensembl.org/id/ENSMUSG00000022623"}},
		{`geneLinks(cress, {id: 'AT1G01010', biotype: 'protein_coding'})`,
			[]string{"https://plants.ensembl.org/id/AT1G01010", uniProt + "?query=AT1G01010"}},
		{`geneLinks(cress, {id: 'ENSB:x1'})`, []string{"https://plants.ensembl.org/id/ENSB%3Ax1"}},
		{`geneLinks(cress, {id: '../a?b#c'})`, nil},
		{`geneLinks({...cress, division: 'Ensemblexample.org/'}, {id: 'AT1G01010'})`, nil},
		{`geneLinks({assembly: 'R64-1-1'}, {id: 'YFL039C'})`,
			[]string{"https://www.ensembl.org/id/YFL039C", "https://www.yeastgenome.org/locus/YFL039C"}},
		{`geneLinks({assembly: 'R64-1-1'}, {id: 'g1'})`, nil},
		{`geneLinks(own, {id: 'YFL039C'})`, nil},
		{`geneLinks(own, {id: 'g1', display_name: 'TP53', biotype: 'protein_coding'})`, nil},
		{`geneLinks(own, {id: 'ENSDARG00000035559'})`, []string{"https://www.ensembl.org/id/ENSDARG00000035559"}},

		{`variantLinks(human('GRCh38'), 'rs699')`, []string{
			"https://www.ensembl.org/Homo_sapiens/Variation/Explore?v=rs699",
			gnomAD + "variant/rs699?dataset=gnomad_r4", clinVar + "rs699"}},
		{`variantLinks(human('GRCh37'), 'rs699')`, []string{
			"https://grch37.ensembl.org/Homo_sapiens/Variation/Explore?v=rs699",
			gnomAD + "variant/rs699?dataset=gnomad_r2_1", clinVar + "rs699"}},
		{`variantLinks(human('NCBI36'), 'rs699')`, []string{clinVar + "rs699"}},
		{`variantLinks(human('GRCh38'), 'COSV56056643')`,
			[]string{"https://www.ensembl.org/Homo_sapiens/Variation/Explore?v=COSV56056643"}},
		{`variantLinks(human('GRCh38'), 'VCV000013961.5')`, []string{clinVar + "VCV000013961"}},
		{`variantLinks(mouse, 'rs27096498')`,
			[]string{"https://www.ensembl.org/Mus_musculus/Variation/Explore?v=rs27096498"}},
		{`variantLinks(own, 'rs699')`, nil},
		{`['7-43810-C-A', '7_43810_C/A', 'BRAF:p.V600E', 'patient7', 'rs699&x=1', 'rs699\n', '', null]
			.flatMap((id) => variantLinks(human('GRCh38'), id))`, nil},

		{`referenceLink({dbname: 'HGNC', primary_id: 'HGNC:1097'})`, []string{hgnc + "hgnc_id/HGNC:1097"}},
		{`referenceLink({dbname: 'HGNC', primary_id: '1097'})`, []string{hgnc + "hgnc_id/HGNC:1097"}},
		{`referenceLink({dbname: 'Uniprot/SWISSPROT', primary_id: 'P15056'})`, []string{uniProt + "/P15056/entry"}},
		{`referenceLink({dbname: 'Uniprot/SPTREMBL', primary_id: 'A0A2R8Y8E0'})`,
			[]string{uniProt + "/A0A2R8Y8E0/entry"}},
		{`referenceLink({dbname: 'Uniprot_isoform', primary_id: 'P04637-2'})`, []string{uniProt + "/P04637/entry"}},
		{`referenceLink({dbname: 'Uniprot_gn', primary_id: 'BRAF'})`, nil},
		{`referenceLink({dbname: 'EntrezGene', primary_id: '673'})`, nil},
	}

	var calls []string
	for _, test := range tests {
		calls = append(calls, test.call)
	}
	list, _ := json.Marshal(calls)

	out, err := exec.Command(program, "--input-type=module", "-e", linksScript, string(list)).CombinedOutput()
	if err != nil {
		t.Fatalf("links.js failed: %v\n%s", err, out)
	}
	var got [2][][]string
	if err := json.Unmarshal(out, &got); err != nil {
		t.Fatalf("the script printed %s: %v", out, err)
	}

	for i, test := range tests {
		if urls := got[0][i]; !slices.Equal(urls, test.want) {
			t.Errorf("%s gives\n%s\nwant\n%s", test.call, strings.Join(urls, "\n"), strings.Join(test.want, "\n"))
		}
		if urls := got[1][i]; len(urls) > 0 {
			t.Errorf("%s gives %q on the sample; want no link", test.call, urls)
		}
	}
}
