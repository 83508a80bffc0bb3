package all_test

import (
	"context"
	"errors"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirrornet/pkg/genome/bio/knownspecies"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
	"mirrornet/pkg/protocol/apispec"
	"mirrornet/pkg/test/kit/fixture"
	"mirrornet/pkg/test/kit/goldentest"
)

// listSite lists the main site's species, one that only the site knows, and two with the same abbreviation.
func listSite(_ context.Context, division string) ([]string, error) {
	switch division {
	case "":
		return append(knownspecies.InDivision(""), "yeti_nivalis", "draco_rex", "dodo_rex"), nil
	case "plants":
		return []string{"triffidus_celer"}, nil
	}
	return nil, nil
}

func failToList(context.Context, string) ([]string, error) { return nil, errors.New("no network") }

func TestOriginWithoutSpecies(t *testing.T) {
	const needsNoData = `/info/(ping|rest|software|data|variation/consequence_types)|martservice/metadata`

	cfg := origin.Config{Modules: all.Modules(), Genome: genomedb.Empty(105, "")}
	declared, err := origin.Catalogue(cfg)
	if err != nil {
		t.Fatal(err)
	}

	questions := everyQuestion(declared)
	for _, e := range declared.Endpoints {
		if e.Streams(apispec.NDJSON) && len(e.Examples) > 0 {
			header := map[string]string{"Accept": apispec.NDJSON, "Content-Type": apispec.JSON}
			questions = append(questions, question{e.Method, e.Examples[0].Target, e.Examples[0].Body, header})
		}
	}

	servers := map[string]*origin.Handler{"empty": newOrigin(t, cfg)}
	cfg.Loadable = listSite
	servers["with a list"] = newOrigin(t, cfg)
	cfg.Genome = openWithout(t, fixture.Sample(t, filepath.Join(t.TempDir(), "sample.sqlite")), "kind <> 'ontology'")
	servers["ontology"] = newOrigin(t, cfg)

	for name, server := range servers {
		for _, q := range questions {
			if name == "ontology" && q.matches("/ontology/") {
				continue
			}

			got := q.ask(server)
			isMarked := got.Header().Get("Ensembl-Missing") != ""

			isHonest := isRefusal(got) || isMarked || q.matches(needsNoData)
			if !isHonest || got.Code >= http.StatusInternalServerError {
				t.Errorf("%s: %.120s gives %d %.160q, want advice or a header", name, q, got.Code, got.Body)
			}
		}
	}
}

func TestLoadableSpecies(t *testing.T) {
	sample := fixture.Open(t, fixture.Sample(t, filepath.Join(t.TempDir(), "sample.sqlite")))
	empty := genomedb.Empty(105, "")

	const meta = "meta (meta_id int, species_id int, meta_key varchar(64), meta_value text)\n1|1|species.division|"
	old := goldentest.FolderOf(t, map[string]string{
		"homo_sapiens_core_93_38":            meta + "Ensembl",
		"saccharomyces_cerevisiae_core_93_4": meta + "EnsemblFungi",
	})

	servers := map[string]*origin.Handler{}
	for name, cfg := range map[string]origin.Config{
		"empty":           {Genome: empty},
		"grch37":          {Genome: genomedb.Empty(116, "GRCh37")},
		"empty, list":     {Genome: empty, Loadable: listSite},
		"empty, failure":  {Genome: empty, Loadable: failToList},
		"grch37, list":    {Genome: genomedb.Empty(116, "GRCh37"), Loadable: listSite},
		"old":             {Genome: old},
		"old, list":       {Genome: old, Loadable: listSite},
		"sample":          {Genome: sample},
		"sample, list":    {Genome: sample, Loadable: listSite},
		"sample, failure": {Genome: sample, Loadable: failToList},
	} {
		cfg.Modules = quickModules()
		servers[name] = newOrigin(t, cfg)
	}

	const (
		mart       = "/biomart/martservice?type="
		datasets   = mart + "datasets&mart=ensembl"
		attributes = mart + "attributes&dataset="
		others     = "other-species"
		horseQuery = `/biomart/martservice/query {"query": "<Query><Dataset name='hsapiens_gene_ensembl'>` +
			`<Attribute name='ecaballus_homolog_ensembl_gene'/></Dataset></Query>"}`
	)

	for _, c := range []struct{ server, request, pattern, missing string }{
		{"empty", "/info/ping", `"ping":1`, ""},
		{"empty", "/info/data", `\[105\]`, ""},
		{"empty", "/lookup/id/ENSMUSG00000017167", "--release 105 --species mus_musculus --kinds core ", ""},
		{"empty", "/lookup/id/Solyc01g005000", "not found.*operator", ""},
		{"empty", `/lookup/id {"ids": ["Solyc01g005000"]}`, "null", others},
		{"empty", "/lookup/symbol/unicorn/BRAF", "operator", ""},
		{"empty", "/lookup/symbol/hsap/BRAF", "--species homo_sapiens ", ""},
		{"empty", "/lookup/symbol/9606/BRAF", "--species homo_sapiens ", ""},
		{"empty", "/variation/human/rs699", "--kinds core,variation ", ""},
		{"empty", "/homology/symbol/human/BRAF", "--kinds compara ", ""},
		{"empty", mart + "registry", "Ensembl Genes 105", ""},
		{"empty", datasets, "origin load", ""},
		{"empty", attributes + "ecaballus_gene_ensembl", "--species equus_caballus ", ""},
		{"empty", attributes + "athaliana_eg_gene", "/plants/ .*--species arabidopsis_thaliana ", ""},
		{"grch37", "/lookup/symbol/human/BRAF", "/grch37/ ", ""},
		{"grch37", attributes + "hsapiens_gene_ensembl", "/grch37/ ", ""},

		{"empty, list", mart + "registry", `"plants_mart".*\n</`, ""},
		{"empty, list", datasets, `(?s)dodo_rex_gene.*draco_rex_gene.*\tmmusculus_gene_ensembl\tMouse.*ynivalis_gene`, ""},
		{"empty, list", attributes + "ynivalis_gene_ensembl", "--species yeti_nivalis ", ""},
		{"empty, list", attributes + "dodo_rex_gene_ensembl", "--species dodo_rex ", ""},
		{"empty, list", attributes + "drex_gene_ensembl", "--species SPECIES ", ""},
		{"empty, list", attributes + "tceler_eg_gene", "/plants/ .*--species triffidus_celer ", ""},
		{"empty, list", "/lookup/symbol/Yeti_nivalis/A", "--species yeti_nivalis ", ""},
		{"empty, list", "/info/genomes/yeti_nivalis", "--species yeti_nivalis ", ""},
		{"empty, list", "/info/species?division=EnsemblPlants", `\[{"name":"triffidus_celer"[^{]*$`, others},
		{"empty, list", "/info/species?division=EnsemblFungi", "schizosaccharomyces_pombe", others},
		{"empty, list", "/info/species", `"Atlantic salmon","common_name":null,"taxon_id":"8030"`, others},
		{"empty, list", "/info/divisions", "Fungi.*Metazoa.*Plants.*Protists.*Vertebrates", others},
		{"empty, list", datasets, "ssalar_gene_ensembl\tAtlantic salmon genes", ""},
		{"grch37, list", "/info/species?division=EnsemblFungi", `"species":\[\]`, others},
		{"empty, failure", datasets, "origin load", ""},
		{"empty, failure", attributes + "mmusculus_gene_ensembl", "--species mus_musculus ", ""},

		{"old", "/info/species", `\[{"name":"homo_sapiens"[^{]*$`, ""},
		{"old", "/info/species?division=Ensembl", "homo_sapiens", ""},
		{"old, list", "/info/species", `"name":"saccharomyces_cerevisiae"[^{]*"yeast"`, others},

		{"sample", `/lookup/id {"ids": ["Solyc01g005000"]}`, "null", ""},
		{"sample", "/info/analysis/horse", "--species equus_caballus ", ""},
		{"sample", horseQuery, "--species homo_sapiens,equus_caballus ", ""},
		{"sample, list", horseQuery, "--species homo_sapiens,equus_caballus ", ""},
		{"sample, list", datasets, `(?s)Human genes \(GRCh38.*ynivalis`, ""},
		{"sample, list", attributes + "hsapiens_gene_ensembl", "ecaballus_homolog_ensembl_gene\tHorse gene", ""},
		{"sample, list", `/lookup/id {"ids": ["ENSG00000157764", "ENSG00000000000"]}`, "BRAF", ""},
		{"sample, list", `/lookup/id {"ids": ["ENSG00000157764", "Solyc01g005000"]}`, "BRAF", others},
		{"sample, failure", datasets, "hsapiens_gene_ensembl", others},
	} {
		target, body, isPost := strings.Cut(c.request, " ")
		q := question{http.MethodGet, target, body, map[string]string{"Content-Type": apispec.JSON}}
		if isPost {
			q.method = http.MethodPost
		}

		got := q.ask(servers[c.server])
		missing := got.Header().Get("Ensembl-Missing")
		if missing != c.missing || !regexp.MustCompile(c.pattern).Match(got.Body.Bytes()) {
			t.Errorf("%s: %s gives %.500q and lacks %q, want %q and %q", c.server, q, got.Body, missing, c.pattern, c.missing)
		}
	}
}

func TestOnlyRequestsListSpecies(t *testing.T) {
	list := func(context.Context, string) ([]string, error) {
		t.Error("the start of an origin asks for the list of species")
		return nil, nil
	}
	newOrigin(t, origin.Config{Modules: all.Modules(), Genome: genomedb.Empty(116, ""), Loadable: list})
}
