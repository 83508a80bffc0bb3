package main

import (
	"fmt"
	"net/url"
	"strings"
)

func askFiltered(filter string) string {
	return "POST " + mart115 + " query=" + url.QueryEscape(`<Query formatter="TSV"><Dataset name="hsapiens_gene_ensembl">`+
		`<Filter `+filter+`/><Attribute name="ensembl_gene_id"/></Dataset></Query>`)
}

// wrongForecastsRefuseFilters asks for filters that the list offers, although the species lacks their data.
func wrongForecastsRefuseFilters(d *downloadRig) {
	skipCostly(d.T)

	j := d.start()
	list := j.send(d.Context(), askList("hsapiens", "filters"))

	// A flag, an analysis and an external database, each of which the dump declares and no gene has.
	for name, values := range map[string][]string{
		"transcript_appris": {`excluded="0"`, `excluded="1"`},
		"with_hamap":        {`excluded="0"`, `value="only"`},
		"hamap":             {`value="MF_00001"`},
		"with_unlinked":     {`excluded="0"`},
		"unlinked":          {`value="U1"`},
	} {
		wantParts(d.T, "the list of filters", list, "\n"+name+"\t")

		for _, value := range values {
			j.ask(askFiltered(fmt.Sprintf(`name=%q %s`, name, value)), "Query ERROR", "Filter "+name+":")
		}
	}

	j.ask(askFiltered(`name="hamap" value=""`), "ENSG00000157764")
	j.ask(askFiltered(`name="hgnc_symbol" value="BRAF"`), "ENSG00000157764")
	j.ask(askFiltered(`name="mane_select" excluded="0"`), "ENSG00000157764")
	j.ask(askList("hsapiens", "filters"), list)
	j.end(0)

	d.wantFetched("dna.txt", 0)
}

// listsKeepWhatIsRefused is about biomaRt, which sends no query for a name that the lists lack.
func listsKeepWhatIsRefused(d *downloadRig) {
	j := d.start()
	attributes := j.send(d.Context(), askList("hsapiens", "attributes"))

	for name, reason := range map[string]string{
		"affy_hg_u133_plus_2":       "no array probes",
		"phenotype_description":     "no phenotypes",
		"mmusculus_homolog_subtype": "do not name the ancestor",
	} {
		if !strings.Contains(attributes, "\n"+name+"\t") {
			d.Errorf("the list of attributes lacks %s", name)
		}
		j.ask(askMart("hsapiens", name), "Query ERROR", reason)
	}

	j.ask(askList("hsapiens", "filters"), "\naffy_hg_u133_plus_2\t", "\nphenotype_source\t")
	j.ask(askFiltered(`name="affy_hg_u133_plus_2" value="202763_at"`), "Query ERROR", "no array probes")
	j.end(0)

	d.wantFetched("homologies.tsv", 0)
}
