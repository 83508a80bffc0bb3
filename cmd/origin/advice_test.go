package main

import (
	"bufio"
	"cmp"
	"database/sql"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"mirrornet/pkg/test/kit/tabixtest"
	"mirrornet/pkg/test/sim/standin"
)

// An adviceCase provokes a message, runs the command that ends it, and checks that the fault is gone. All commands are
// lines of a shell in an empty folder. $SITE is a server with Ensembl's layout, and $FILES holds adviceFiles.
type adviceCase struct {
	name   string
	covers string // functions of package advice

	before string       // prepares the folder
	setUp  func(*shell) // prepares what no line can
	serve  string       // flags of the origin that gets the request
	get    string       // the request that must succeed in the end; without fails, its first response has the advice
	fails  string       // the command whose output has it

	says   string            // a part of the message
	values map[string]string // for placeholders, beside those of adviceValues
	then   string            // runs after the advice, and must succeed; the default is fails
	finds  bool              // the command reports a fault, and so exits with 1
	gives  string            // a part of the final response or output
}

const (
	loadHuman = "origin load --from $SITE/pub/ --release 115 --species human --db data/ --kinds "
	loadPlant = "origin load --from $SITE/ensemblgenomes/pub/plants/ --species zea_mays --kinds core --db data/"
	loadGTF   = "origin load --annotation $FILES/genes.gtf --fasta $FILES/genome.fa --species homo_sapiens " +
		"--assembly GRCh38 --db data/"

	knownVariant = "/variation/homo_sapiens/rs56116432"
	missense     = "/vep/homo_sapiens/region/7:43812-43812:1/C"
	inCache      = "/vep/homo_sapiens/region/7:5-5:1/C"
)

var adviceCases = []adviceCase{
	{name: "variation", covers: "AddDumps", before: loadHuman + "core", get: knownVariant, gives: "mappings",
		says: "--from https://ftp.ensembl.org/pub/ --release 115 "},
	{name: "phenotypes", before: loadHuman + "core", get: "/phenotype/gene/human/BRAF", gives: "description"},
	{name: "phenotypes beside a VCF file", get: "/phenotype/gene/human/BRAF", says: "replace", gives: "description",
		before: "tr G N <$FILES/known.vcf >n.vcf && " + loadHuman + "core --variants n.vcf"},
	{name: "funcgen", before: loadHuman + "core", get: "/species/human/binding_matrix/ENSPFM0001", gives: "elements"},
	{name: "compara", before: loadHuman + "core", get: "/homology/symbol/human/BRCA2?format=condensed",
		gives: "mus_musculus"},
	{name: "empty compara tables", get: "/homology/symbol/human/BRCA2?format=condensed", gives: "mus_musculus",
		before: loadHuman + "core && cp -r $FILES/site/pub/release-115/mysql/ensembl_compara_115 . && " +
			"rm */homology_member.txt && origin load --from ensembl_compara_115 --allow-missing-tables --db data/"},
	{name: "aligned species", before: loadHuman + "core,compara --species multi",
		get:   "/alignment/region/human/7:11001-11120",
		gives: "mus_musculus"},
	{name: "RefSeq", covers: "AddRefSeq", before: loadHuman + "core", get: missense + "?refseq=1", gives: "7_43812"},
	{name: "stored consequences", before: loadHuman + "core,variation --skip-transcript-variation",
		get: "/overlap/translation/ENSP00000288602?feature=transcript_variation", gives: "residues"},
	{name: "beacon without human", before: loadPlant, says: "https://ftp.ensembl.org/pub/ ", gives: "exists",
		get: "/ga4gh/beacon/query?referenceName=7;start=5;referenceBases=G;alternateBases=C;assemblyId=GRCh38"},

	{name: "plant", before: loadPlant, get: "/variation/zea_mays/rs56116432", says: "/plants/", gives: "mappings"},
	{name: "plants' compara", before: loadPlant, get: "/taxonomy/id/9606", says: "--species plants", gives: "sapiens"},
	{name: "plants' ontology", before: loadPlant, get: "/ontology/id/SO:0001583", gives: "missense"},
	{name: "GRCh37", before: "origin load --from $SITE/pub/grch37/ --kinds core --db data/", get: knownVariant,
		says: "/pub/grch37/", gives: "GRCh37"},
	{name: "dumps of unknown origin", before: "origin load --from $SITE/own/homo_sapiens/core --db data/",
		get: knownVariant, values: map[string]string{"DUMPS": "$FILES/site/own"}, gives: "mappings"},

	{name: "replica", serve: "--db copy/", get: knownVariant, says: "replica", gives: "mappings",
		before: loadHuman + "core && " + publishAndPull, then: publishAndPull},
	{name: "no source", covers: "AddSource", serve: " ", get: "/lookup/id/ENSG00000157764", says: "--sample",
		values: map[string]string{"SPECIES": "human", "NUMBER": "115"}, gives: "BRAF"},
	{name: "sample", serve: "--sample", get: "/vep/mouse/region/6:43812-43812:1/A?refseq=1", says: "core,otherfeatures",
		gives: "6_43812"},

	{name: "GTF and variants", covers: "NoVariants", before: loadGTF, get: "/variation/homo_sapiens/rs1",
		says: "origin load --variants VCF --species homo_sapiens --db data/", gives: "mappings"},
	{name: "GTF and an rsID", covers: "Sentence", before: loadGTF, get: "/vep/homo_sapiens/id/rs1", gives: "missense"},
	{name: "GTF and a RefSeq ID", covers: "NoMANEPairs", before: loadGTF,
		get:  "/vep/homo_sapiens/hgvs/NM_000001.1:c.4G%3EC",
		says: "origin load --xrefs MANE --species homo_sapiens --db data/", gives: "missense"},
	{name: "downloaded genome and variants", before: "origin load --genome R64-1-1 --site $GENOMES --db data/",
		get: "/variation/saccharomyces_cerevisiae/rs1", says: "--variants VCF --species", gives: "mappings"},
	{name: "GTF and RefSeq", before: loadGTF, get: inCache + "?refseq=1", gives: "most_severe_consequence"},
	{name: "GTF and ontology", before: loadGTF, get: "/ontology/id/SO:0001583", gives: "missense"},

	{name: "VEP cache", covers: "AddVEPCache", before: loadGTF, get: inCache + "?refseq=1",
		serve: "--db data/ --vep-cache $CACHES/homo_sapiens", gives: "most_severe_consequence"},
	{name: "scores", covers: "AddScores", before: loadHuman + "core", get: missense + "?CADD=1&strict=1", gives: "cadd_phred"},
	{name: "genotypes", covers: "AddGenotypes", before: loadHuman + "core,variation",
		get: "/ld/human/pairwise/rs900000001/rs900000002", gives: "d_prime"},
	{name: "reference sets", covers: "AddReferenceSets", before: loadHuman + "core",
		get: "/ga4gh/referencesets/GRCh38", gives: "md5checksum"},

	{name: "mart's external IDs", covers: "NoExternalIDs", before: loadGTF,
		get: martQuery("go_id", "go_linkage_type"), gives: "GO:0005634\tIDA"},
	{name: "mart's evidence codes", covers: "NoEvidenceCodes", get: martQuery("go_linkage_type"), gives: "IDA",
		before: "cut -f 1-4 $FILES/xref.tsv >bare.tsv && " + loadGTF + " --xrefs bare.tsv"},
	{name: "mart's GO terms", before: loadHuman + "core", get: martQuery("namespace_1003"), gives: "_component"},
	{name: "GTF and GO terms", before: loadGTF + " --xrefs $FILES/xref.tsv", get: martQuery("name_1006"),
		gives: "nucleus"},
	{name: "mart's bands", covers: "NoCoreTables", before: loadGTF + " --release 115", get: martQuery("band"),
		says: "another assembly than the loaded GRCh38", gives: "q"},
	{name: "mart's descriptions", covers: "NoDescriptions", before: loadGTF, get: martQuery("description"),
		says:   "origin load --descriptions DESCRIPTIONS --species homo_sapiens --db data/",
		values: map[string]string{"DESCRIPTIONS": "$FILES/genes.gff3"}, gives: "a kinase"},
	{name: "mart's sequences", covers: "NoDNA", get: martQuery("peptide", "ensembl_gene_id"), gives: "ENSG00000157764",
		before: "cp -r $FILES/site/pub/release-115/mysql/homo_sapiens_core_115_38 . && rm */dna.txt && " +
			"origin load --from homo_sapiens_core_115_38 --allow-missing-tables --db data/"},
	{name: "mart's orthologues", covers: "NoHomologies", before: loadHuman + "core --species mouse",
		get: martQuery("mmusculus_homolog_ensembl_gene"), says: "--kinds homologies", gives: "ENSMUSG"},
	{name: "GTF and orthologues", get: martQuery("mmusculus_homolog_ensembl_gene"), says: "--homologies",
		before: loadGTF + " --release 115 && " + strings.Replace(loadHuman, "human", "mouse", 1) + "core",
		gives:  "ENSMUSG"},
	{name: "mirror without a mart", covers: "AddMartToMirror", serve: "--upstream $UPSTREAM",
		get: martQuery("name_1006", "mmusculus_homolog_ensembl_gene"), gives: "\tENSMUSG"},
	{name: "pinned release", covers: "ServeRelease", before: loadGTF + " --release 105", says: "--release 115 ",
		get: "/mart/115" + martQuery("ensembl_gene_id"), gives: "ENSG"},
	{name: "pinned assembly", covers: "ServeGRCh37", before: loadGTF + " --release 105", says: "/pub/grch37/",
		get: "/mart/grch37" + martQuery("ensembl_gene_id"), gives: "ENSG"},
	{name: "chain", covers: "AddChain", says: "--chain GRCh37=CHAIN", gives: "7-14-G-C",
		before: loadGTF + ` && printf 'chain 1 7 60 + 10 60 7 50 + 0 50 1\n50\n' >CHAIN`,
		fails:  "echo 7-24-G-C | origin annotate --db data/ --input-assembly GRCh37 --format tsv"},
	{name: "orthologues of another site", covers: "NoHomologiesApart", says: "would replace", gives: "ENSMUSG",
		before: loadHuman + "core && " + strings.Replace(loadHuman, "/pub/", "/ensemblgenomes/pub/plants/", 1) +
			"homologies",
		get: martQuery("mmusculus_homolog_ensembl_gene")},
	{name: "skipped tracks", before: loadHuman + "core --skip-tracks", says: "--skip-tracks", gives: "dust",
		get: "/overlap/region/human/7:1-300000?feature=repeat"},

	{name: "mirror without tables", covers: "AddToMirror", serve: "--upstream $UPSTREAM",
		get: "/table/human/genes", gives: "ENSG00000157764"},
	{name: "offline mirror", covers: "Prefetch", before: "echo BRAF | " + prefetchTo,
		serve: "--offline --cache-dir mirror/", get: "/lookup/id/ENSG00000139618", gives: "BRCA2"},

	{name: "no data to serve", covers: "Fill", setUp: publishNewestHuman, says: "--kinds core --db data/",
		fails: "origin serve --db data/ --listen 127.0.0.1:0", then: "true", gives: "dust",
		values: map[string]string{"SPECIES": "human"}, get: "/overlap/region/human/7:1-300000?feature=repeat"},
	{name: "no data to annotate", covers: "FillForAnnotate", setUp: publishNewestHuman, says: "--skip-tracks",
		fails:  `origin annotate --db "it's new/" $FILES/known.vcf`,
		values: map[string]string{"SPECIES": "human"}, gives: "CSQ"},
	{name: "annotate", covers: "ForAnnotate EndsInCommand", before: loadHuman + "core && mv data 'my data'",
		fails: "origin annotate --db 'my data' --refseq $FILES/known.vcf -o out.vcf", gives: "Read "},
	{name: "damaged file", covers: "Verify", before: loadGTF, then: "true", finds: true, gives: "load homo_sapiens_core",
		fails: "printf X | dd of=$(ls data/databases/*) conv=notrunc && origin publish --db data/ --key-file secret"},
	{name: "VCF file beside a dump", covers: "RemoveVariants", before: loadHuman + "core,variation", gives: "Added to",
		fails: `tr G N <$FILES/known.vcf >n.vcf && origin load --variants n.vcf --db data/`},
	{name: "lost VCF file", covers: "RemoveVariantFiles", setUp: loadAndLoseVCF, gives: "Added to",
		fails: "origin load --variants $FILES/known.vcf --db data/"},
	{name: "lost copy of a VCF file", covers: "RenewVariantFile", get: "/variation/homo_sapiens/rs1", gives: "mappings",
		setUp: loadAndLoseCopy, values: map[string]string{"VCF": "lost.vcf.gz"}},
	{name: "VCF files of one name", covers: "RemoveVariantFileByPath", gives: "known.vcf",
		before: loadGTF + " --variants $FILES/known.vcf && sed s/rs1/rs2/ $FILES/known.vcf >known.vcf",
		fails:  "! origin load --variants known.vcf --db data/ 2>&1 | grep warning >&2",
		values: map[string]string{"LOADED": "$FILES/known.vcf"}, then: "origin data history --db data/"},
	{name: "samples in an older folder", covers: "DropSamples", setUp: unpackOlderCohort, gives: "samples",
		fails: "origin publish --db data/ --key-file secret"},
	{name: "single file", covers: "Convert", before: loadGTF + " --db 'one file.db'",
		fails: "origin data list --db 'one file.db'", then: "origin data list --db new/", gives: "homo_sapiens"},
	{name: "single file with a slash", before: loadGTF + " --db one.db", fails: loadGTF + " --db one.db/",
		then: loadGTF + " --db new/"},
	{name: "unknown name", covers: "List", before: loadGTF + " --db 'my data/'",
		fails: "origin data remove unicorn --db 'my data'", then: "true", gives: "homo_sapiens"},
	{name: "lost archive", covers: "RetireArchive", fails: "origin publish --db data/ --key-file secret",
		before: loadGTF + " && origin data archive paper --db data/ && origin publish --db data/ --key-file secret && " +
			"rm -r data/archives", gives: "retired archive paper"},
	{name: "unknown serial", covers: "History", before: loadGTF + " --db 'my data/'",
		fails: "origin data remove 17 --db 'my data'", then: "true", gives: "unpublished"},
	{name: "collection", covers: "LoadFiles", fails: loadVibrio,
		before: "cp $FILES/genes.gtf Vibrio_b.B1.62.gff3.gz && cp $FILES/genome.fa Vibrio_b.B1_.dna.toplevel.fa.gz",
		then:   "origin data list --db 'my data/'", gives: "vibrio_b"},
	{name: "collection on the site", covers: "LoadAccession", fails: loadVibrio + " 2>&1 | tail -n 1",
		then: "origin data list --db 'my data/'", gives: "vibrio_b"},
	{name: "earlier release of a mirror", covers: "ServeStored", setUp: storeTwoReleases,
		fails: "echo /xrefs/id/C | " + prefetchTo + " --release 115", then: "true", get: "/xrefs/id/C"},
	{name: "group of tables", covers: "NoGroups", setUp: loadOnlyGenes, get: missense, says: "dna, exons, xrefs",
		gives: "missense"},
	{name: "incomplete species", covers: "Complete", setUp: loadOnlyGenes, gives: "published",
		fails: "origin publish --db data/ --key-file secret"},
	{name: "VCF file beside an incomplete species", setUp: loadOnlyGenes, gives: "Added to",
		fails: `tr G N <$FILES/known.vcf >n.vcf && origin load --variants n.vcf --db data/`},
	{name: "unknown genome", covers: "SearchGenomes", fails: "origin load --genome unicorn --site $GENOMES --db data/",
		then: "true", gives: "Saccharomyces"},
}

const (
	publishAndPull = "origin publish --db data/ --key-file secret | tail -n 1 >public && " +
		"origin pull data --db copy/ --public-key public"
	prefetchTo = "origin prefetch --upstream $UPSTREAM --cache-dir mirror/"
	loadVibrio = "origin load --from $SITE/ensemblgenomes/pub/bacteria/ --species vibrio_b --db 'my data/'"
)

// martQuery returns the request for some attributes of all human genes.
func martQuery(attributes ...string) string {
	query := `<Query><Dataset name="hsapiens_gene_ensembl">`
	for _, name := range attributes {
		query += `<Attribute name="` + name + `"/>`
	}
	return "/biomart/martservice?query=" + url.QueryEscape(query+"</Dataset></Query>")
}

// publishNewestHuman gives a case a site of its own with the human of release 116, which the shared site lacks.
func publishNewestHuman(sh *shell) {
	file, err := sql.Open("sqlite", sampleFile(sh.t))
	must(sh.t, err)
	defer file.Close()

	root := sh.t.TempDir()
	dump := filepath.Join(root, "pub/release-116/mysql/homo_sapiens_core_116_38")
	exportDump(sh.t, file, "homo_sapiens_core_115_38", dump, "schema_version\t115", "schema_version\t116")

	site := httptest.NewServer(http.FileServer(http.Dir(root)))
	sh.t.Cleanup(site.Close)
	sh.env = append(slices.Clone(sh.env), "SITE="+site.URL)
}

// storeTwoReleases leaves a mirror's folder at release 116, and its upstream server at 115.
func storeTwoReleases(sh *shell) {
	answer := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		io.WriteString(w, `["stored"]`)
	}
	server := standin.Start(standin.Config{Origin: http.HandlerFunc(answer), PerSecond: -1})
	sh.t.Cleanup(server.Close)
	sh.env = append(slices.Clone(sh.env), "UPSTREAM="+server.URL)

	for _, release := range []int{115, 116} {
		server.SetRelease(release, nil)
		sh.must(fmt.Sprintf("echo /xrefs/id/A | %s --release %d", prefetchTo, release))
	}
	server.SetRelease(115, nil)
}

// adviceValues holds what a reader writes for each placeholder.
var adviceValues = map[string]string{
	"ANNOTATION": "$FILES/genes.gtf", "FASTA": "$FILES/genome.fa", "VCF": "$FILES/known.vcf",
	"CACHE": "$CACHES", "SCORES": "$FILES/scores.yaml", "GENOTYPES": "$GENOTYPES", "REFERENCES": "$FILES/references.json",
	"UPSTREAM": "$UPSTREAM", "RELEASE": "115", "LIST": "$FILES/ids.txt", "DIR": "new", "WORD": "yeast",

	"MANE":       "$FILES/mane.txt",
	"TABLE":      "$FILES/xref.tsv",
	"HOMOLOGIES": "$(ls $FILES/site/pub/release-115/tsv/*/*/*/*.tsv | sed '2,$s/^/--homologies /')",
}

var adviceFiles = map[string]string{
	"genome.fa": ">7\nTTTTTTTTTTATGGCTAAATAATTTTTTTTTTTTTTTTTTTTTTTTTTTT\n",
	"genes.gtf": "7\tx\texon\t11\t22\t.\t+\t.\tgene_id \"g1\"; transcript_id \"t1\";\n" +
		"7\tx\tCDS\t11\t22\t.\t+\t0\tgene_id \"g1\"; transcript_id \"t1\";\n",
	"genes.gff3":  "7\tx\tgene\t11\t22\t.\t+\t.\tID=gene:g1;gene_id=g1;description=a kinase\n",
	"known.vcf":   "##fileformat=VCFv4.2\n#CHROM\tPOS\tID\tREF\tALT\tQUAL\tFILTER\tINFO\n7\t14\trs1\tG\tC\t.\t.\t.\n",
	"scores.yaml": "CADD:\n  file: cadd.tsv.gz\n",
	"xref.tsv": "gene_stable_id\ttranscript_stable_id\txref_id\tdb_name\tsource\n" +
		"g1\tt1\tGO:0005634\tGO\tUniProtKB:P1:IDA\ng1\tt1\tNM_000001\tRefSeq_mRNA\t-\n",
	"mane.txt": "RefSeq_nuc\tEnsembl_nuc\tMANE_status\nNM_000001.1\tt1\tMANE Select\n",
	"ids.txt":  "ENSG00000139618\n",
	"references.json": `{"referenceSets": [{"id": "GRCh38", "md5": "3812377a7767211e8f30e096f1615583",
		"sequences": [{"name": "7", "length": 50, "md5": "a718acaa6135fdca8357d5bfe94211dd"}]}]}`,
}

// TestAdvice runs the commands that messages recommend, as they are printed.
func TestAdvice(t *testing.T) {
	env := adviceEnvironment(t)

	// Cases that start alike get copies of one folder.
	prepared := map[string]string{}

	for _, c := range adviceCases {
		t.Run(c.name, func(sub *testing.T) {
			if prepared[c.before] == "" {
				dir := t.TempDir()
				(&shell{sub, dir, env}).must(c.before)
				prepared[c.before] = dir
			}

			dir := sub.TempDir()
			must(sub, os.CopyFS(dir, os.DirFS(prepared[c.before])))

			sub.Parallel()
			c.run(&shell{sub, dir, env})
		})
	}

	t.Run("what cannot be added", func(t *testing.T) {
		sh := &shell{t, t.TempDir(), env}
		sh.must(loadGTF)
		address, _ := sh.serve("origin serve --db data/")

		targets := []string{"/phenotype/gene/homo_sapiens/g1", "/species/homo_sapiens/binding_matrix/ENSPFM0001"}
		for _, target := range targets {
			_, body := sh.get(address + target)
			if !strings.Contains(body, "cannot be added") || strings.Contains(body, "origin ") {
				t.Errorf("%s: %s", target, body)
			}
		}
	})
}

func (c adviceCase) run(sh *shell) {
	t := sh.t
	if c.setUp != nil {
		c.setUp(sh)
	}

	server := "origin serve " + cmp.Or(c.serve, "--db data/")
	message := c.provoke(sh, server)
	if !strings.Contains(message, c.says) {
		t.Fatalf("the message lacks %q: %s", c.says, message)
	}

	var result string
	for _, command := range c.commandsIn(t, message) {
		if strings.HasPrefix(command, "origin serve") {
			server = command
			continue
		}
		if c.finds {
			command += "; test $? = 1"
		}
		result += sh.must(command)
	}
	result += sh.must(cmp.Or(c.then, c.fails))

	if c.get != "" {
		address, _ := sh.serve(server)

		var status int
		status, result = sh.get(address + c.get)
		if status != http.StatusOK || recommended.MatchString(result) {
			t.Fatalf("after %q, the response is %d %.500s", message, status, result)
		}
	}
	if !strings.Contains(result, c.gives) {
		t.Errorf("after %q, the result lacks %q: %.500s", message, c.gives, result)
	}
}

// provoke returns the message with the advice.
func (c adviceCase) provoke(sh *shell, server string) string {
	if c.fails != "" {
		output, _ := sh.run(c.fails)
		return output
	}

	address, stop := sh.serve(server)
	defer stop()

	_, body := sh.get(address + c.get)
	if strings.Contains(body, "127.0.0.1") || strings.Contains(body, os.TempDir()) {
		sh.t.Errorf("the response reveals a private site or path: %s", body)
	}

	checkSentence(sh.t, body)

	var message string
	quoted := regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)
	for _, text := range quoted.FindAllString(body, -1) {
		if recommended.MatchString(text) {
			must(sh.t, json.Unmarshal([]byte(text), &message))
		}
	}
	return cmp.Or(message, body)
}

// checkSentence checks that an error in JSON has its first sentence alone, without the advice.
func checkSentence(t *testing.T, body string) {
	var refusal struct{ Error, Message string }
	if json.Unmarshal([]byte(body), &refusal) != nil || refusal.Error == "" { // BioMart's text, or a warning
		return
	}

	isFirst := refusal.Message != "" && strings.HasPrefix(refusal.Error, refusal.Message+" ")
	if !isFirst || forOperators.MatchString(refusal.Message) {
		t.Errorf("the error %q has the message %q, want its first sentence, for a visitor", refusal.Error, refusal.Message)
	}
}

var (
	forOperators    = regexp.MustCompile(`\. |operator|origin | --`)
	recommended     = regexp.MustCompile(`(?m)(?:: |^  )(origin [a-z]+ .*)$`)
	placeholderWord = regexp.MustCompile(` [A-Z]{3,}(?:/|$| )`)
	searchesSite    = regexp.MustCompile(` --genome |origin genomes `)
	publicSites     = strings.NewReplacer("https://ftp.ensembl.org", "$SITE", "https://ftp.ebi.ac.uk", "$SITE")
)

// commandsIn returns the commands of a message, with local values for placeholders and for Ensembl's sites.
func (c adviceCase) commandsIn(t *testing.T, message string) []string {
	found := recommended.FindStringSubmatchIndex(message)
	if found == nil {
		t.Fatalf("no command is recommended: %.500s", message)
	}
	text, line := message[:found[2]], message[found[2]:found[3]]

	line = placeholderWord.ReplaceAllStringFunc(line, func(word string) string {
		name := strings.Trim(word, " /")
		value := cmp.Or(c.values[name], adviceValues[name])

		isExplained := strings.Contains(text, name+" is ") || strings.Contains(text, name+"/ is ")
		if value == "" || !isExplained {
			t.Fatalf("the placeholder %s is unknown or not explained: %s", name, message)
		}
		return strings.Replace(word, name, value, 1)
	})

	line = publicSites.Replace(line)
	usesDefaultSite := searchesSite.MatchString(line) && !strings.Contains(line, "--site")
	if usesDefaultSite || strings.Contains(strings.ReplaceAll(line, "http://127.0.0.1:", ""), "://") {
		t.Fatalf("the command names a real host: %s", line)
	}
	return strings.Split(line, " && ")
}

// adviceEnvironment writes the files and starts the servers that the cases share.
func adviceEnvironment(t *testing.T) []string {
	files := t.TempDir()
	for name, content := range adviceFiles {
		must(t, os.WriteFile(filepath.Join(files, name), []byte(content), 0o644))
	}
	tabixtest.Write(t, filepath.Join(files, "cadd.tsv.gz"),
		"## CADD GRCh38-v1.7\n#Chrom\tPos\tRef\tAlt\tRawScore\tPHRED\n7\t43812\tG\tC\t3.5\t25.30\n", 1, 2, 2)
	genotypes := writeSite(t, filepath.Join(files, "site"))

	caches, err := filepath.Abs("../../pkg/genome/reader/vepcache/testdata")
	must(t, err)

	site := httptest.NewServer(http.FileServer(http.Dir(filepath.Join(files, "site"))))
	t.Cleanup(site.Close)

	env := append(os.Environ(), "HOME="+files, "XDG_CACHE_HOME="+files, "FILES="+files, "CACHES="+caches,
		"GENOTYPES="+genotypes, "SITE="+site.URL, "GENOMES="+site.URL+"/pub/ensemblorganisms/")
	env = append(env, thriftyVariables()...)

	upstream, _ := (&shell{t, t.TempDir(), env}).serve("origin serve --db " + sampleFile(t))
	address, err := url.Parse(upstream)
	must(t, err)

	// Ensembl's server has no tables.
	routes := http.NewServeMux()
	routes.Handle("/", httputil.NewSingleHostReverseProxy(address))
	routes.HandleFunc("/table/", http.NotFound)

	ensembl := httptest.NewServer(routes)
	t.Cleanup(ensembl.Close)
	return append(env, "UPSTREAM="+ensembl.URL)
}

// shell runs lines in a folder. TestMain has put the program on the PATH.
type shell struct {
	t   *testing.T
	dir string
	env []string
}

func (sh *shell) command(line string) *exec.Cmd {
	c := exec.Command("sh", "-c", line)
	c.Dir, c.Env = sh.dir, sh.env
	return c
}

func (sh *shell) run(line string) (string, error) {
	output, err := sh.command(line).CombinedOutput()
	return string(output), err
}

func (sh *shell) must(line string) string {
	sh.t.Helper()

	output, err := sh.run(line)
	if err != nil {
		sh.t.Fatalf("%s: %v\n%s", line, err, output)
	}
	return output
}

// serve starts a line of origin serve on a free port.
func (sh *shell) serve(line string) (address string, stop func()) {
	var log strings.Builder
	c := sh.command("exec " + line + " --listen 127.0.0.1:0")
	c.Stderr = &log

	stdout, err := c.StdoutPipe()
	must(sh.t, err)
	must(sh.t, c.Start())

	stop = func() {
		c.Process.Signal(syscall.SIGTERM)
		c.Wait()
	}
	sh.t.Cleanup(stop)

	first, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		stop()
		sh.t.Fatalf("%s: %s", line, &log)
	}
	return strings.TrimSpace(strings.TrimPrefix(first, "serving ")), stop
}

func (sh *shell) get(target string) (status int, body string) {
	request, err := http.NewRequest(http.MethodGet, target, nil)
	must(sh.t, err)
	request.Header.Set("Accept", "application/json")
	request.Close = true

	response, err := http.DefaultClient.Do(request)
	must(sh.t, err)
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	must(sh.t, err)
	return response.StatusCode, string(text)
}

// loadAndLoseVCF loads a file that is read in place, and deletes it.
func loadAndLoseVCF(sh *shell) {
	writeBgzip(sh, "lost one.vcf.gz")
	sh.must("MIRRORNET_MOST_COPIED=1 " + loadGTF + " --variants 'lost one.vcf.gz' && rm 'lost one.vcf.gz'")
}

// loadAndLoseCopy loads a file, and deletes the folder's copy of it.
func loadAndLoseCopy(sh *shell) {
	writeBgzip(sh, "lost.vcf.gz")
	sh.must(loadGTF + " --variants lost.vcf.gz && rm data/linked/*")
}

// writeBgzip writes the known variants of adviceFiles.
func writeBgzip(sh *shell, name string) {
	sh.must("cp $FILES/known.vcf text")
	text, err := os.ReadFile(filepath.Join(sh.dir, "text"))
	must(sh.t, err)

	tabixtest.Write(sh.t, filepath.Join(sh.dir, name), string(text), 1, 2, 2)
}
