package compat_test

import (
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A correction is a kind of request whose answer was wrong or incomplete, and which now gets status 400.
type correction struct {
	kind     string
	since    string   // the first version that refuses
	genomes  []genome // those that lack the data
	requests string   // a pattern for the method, the target and the body
	reason   string
}

var (
	allGenomes = []genome{coreDump, plainGTF, ownGTF}
	ofEnsembl  = []genome{coreDump, plainGTF}
	onlyGTF    = []genome{plainGTF}
)

// isOn follows the name of an option in a query or a body.
const isOn = `(=|": ?)1`

// correctedKinds names all requests that may lose their status 200. An option that only adds a field has no place here.
var correctedKinds = []correction{
	{"batches for a species that is not loaded", "0.6.0", allGenomes,
		`^POST /(archive|lookup|variation)\b.*(species\W+mouse|/nothing )`,
		"each ID seemed not to exist"},
	{"otherfeatures", "0.6.0", ofEnsembl,
		` /(lookup|overlap)/.*db_type\W+otherfeatures| /vep/.*\bmerged` + isOn,
		"RefSeq's genes seemed not to exist"},
	{"variants and phenotypes", "0.6.0", ofEnsembl,
		` /overlap/.*feature=\w*variation| /lookup/id.*\bphenotypes` + isOn,
		"a gene or an interval seemed to have none"},
	{"rsIDs in a batch", "0.6.0", ofEnsembl,
		`^POST /variant_recoder/.*"rs\d`,
		"the rsIDs were left out, and only a warning in another result said so"},
	{"IDs as the recoder's only field", "0.6.0", ofEnsembl,
		` /variant_recoder/.*fields=id( |$)`,
		"a variant seemed to have no ID, and nothing else was asked"},
	{"tracks", "0.6.0", onlyGTF,
		` /overlap/.*feature=(band|mane|misc|repeat|simple)| /info/assembly/.*bands=1|` +
			` /overlap/translation/.*(\?type=|feature=protein_feature)`,
		"an interval or a protein seemed to have no such features"},
	{"masked sequences", "0.6.0", onlyGTF,
		` /sequence/.*\bmask\W+(hard|soft)`,
		"the repeats were not masked"},
	{"cross-references", "0.6.0", onlyGTF,
		` /xrefs/(id/|.*(external_db=|object_type=transcript|/nothing))| /table/\w+/xrefs`,
		"a gene seemed to have only its name, and an external name seemed to have no gene"},
	{"retired IDs", "0.6.0", onlyGTF,
		`^POST /archive/id.*ENSG00000248378`,
		"an ID seemed never to have existed"},
	{"named columns", "0.6.0", onlyGTF,
		` /table/.*columns=[\w,%]*(_version|_description|synonyms|transcript_name|mane|appris|tsl|gencode_|` +
			`ccds_id|entrez_id|hgnc_id|uniprot_id|refseq_mrna)`,
		"no gene or transcript seemed to have a value"},
	{"GENCODE's subsets", "0.6.0", onlyGTF,
		` /(vep|variant_recoder)/.*\bgencode_(basic|primary)` + isOn,
		"no transcript has the tag, so each variant seemed intergenic"},
	{"strict=1 with an option that has no data", "0.7.0", allGenomes,
		` /(vep|variant_recoder)/.*\bstrict=1&(appris|ccds|domains|mane|mirna|tsl|uniprot|xref_refseq|var_synonyms)=1`,
		"the client asked for a refusal in place of an incomplete answer"},
	{"variants of GRCh37 that cannot be lifted", "0.8.0", allGenomes,
		` /(vep|variant_recoder)/.*\binput_assembly=GRCh37`,
		"the parameter was ignored, so the answer was about other sites"},
}

// correctionOf returns the kind of correction that explains the loss of a release's answer, or "".
func correctionOf(r release, g genome, l loss) string {
	for _, c := range correctedKinds {
		applies := l.status == http.StatusBadRequest && r.predates(c.since) && slices.Contains(c.genomes, g)
		if applies && regexp.MustCompile(c.requests).MatchString(l.String()) {
			return c.kind
		}
	}
	return ""
}

func TestCorrectionsExcuseNoAddedField(t *testing.T) {
	oldest := findRelease(t, firstCompared)
	options := append(strings.Fields("appris ccds domains mane mirna tsl uniprot xref_refseq var_synonyms"), plugins...)

	for _, base := range []question{
		{method: "GET", target: "/vep/human/region/7:43811-43810:1/C"},
		{method: "POST", target: "/vep/homo_sapiens/hgvs", body: `{"hgvs_notations": ["7:g.43810del"]}`},
		{method: "GET", target: "/lookup/id/ENSG00000157764?expand=1"},
		{method: "POST", target: "/lookup/symbol/homo_sapiens?expand=1", body: `{"symbols": ["BRAF"]}`},
		withoutRSIDs["GET /variant_recoder/{species}/{id}"],
		withoutRSIDs["POST /variant_recoder/{species}"],
	} {
		var questions []question
		for _, option := range options {
			questions = append(questions, base.with(option, "1"))
			if base.hasJSON() {
				questions = append(questions, base.withField(option, "1"))
			}
		}

		for _, q := range questions {
			for _, g := range allGenomes {
				if kind := correctionOf(oldest, g, loss{question: q, status: http.StatusBadRequest}); kind != "" {
					t.Errorf("%s: the correction %q excuses %s, which must be answered", g.name, kind, q)
				}
			}
		}
	}
}
