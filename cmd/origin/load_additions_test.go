package main

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// labFiles fit the sample's human. Each | is a tab.
var labFiles = map[string]string{
	"lab.vcf": "#CHROM|POS|ID|REF|ALT|QUAL|FILTER|INFO\nchr7|43812|rs42|N|C|.|.|CLNSIG=Benign\n" +
		"7|300|rs45|N|NCC|.|.|TSA=insertion\n",
	"ensembl.vcf": "##source=ensembl;version=115;url=x\n#CHROM|POS|ID|REF|ALT|QUAL|FILTER|INFO\n" +
		"7|100|rs44|N|NCC|.|.|TSA=indel\n7|200|rs43|N|NCC|.|.|TSA=insertion\n",
	"lab.tsv": "gene_stable_id|transcript_stable_id|xref_id|db_name|source\nENSG00000157764||987654|EntrezGene|\n" +
		"ENSG00000157764||box7|Freezer|\nENSG00000157764|ENST00000288602|GO:0099999|GO|UniProtKB:P1:IDA\n",
}

func TestDumpsTakeVariantsAndXrefs(t *testing.T) {
	env := adviceEnvironment(t)

	for _, db := range []string{"data/", "genome.sqlite"} {
		sh := &shell{t, t.TempDir(), env}
		for name, text := range labFiles {
			must(t, os.WriteFile(filepath.Join(sh.dir, name), []byte(strings.ReplaceAll(text, "|", "\t")), 0o644))
		}

		says := func(command string, parts ...string) {
			output := sh.must(command + " --db " + db)
			for _, part := range parts {
				if !strings.Contains(output, part) {
					t.Errorf("%s into %s prints %q, want %q", command, db, output, part)
				}
			}
		}

		says("! "+loadHuman+"core --variants absent.vcf", "no file absent.vcf")
		says("! "+loadHuman+"core,variation --variants lab.vcf", "either from a dump")
		says("! "+loadHuman+"core --species mouse --xrefs lab.tsv", "2 core databases")
		says(loadHuman+"core --variants ensembl.vcf --xrefs lab.tsv --output json", `"added"`)
		says("origin load --variants lab.vcf --xrefs lab.tsv", "stays: ensembl.vcf")
		says("! "+loadHuman+"variation", "ensembl.vcf, lab.vcf")

		if db != "data/" {
			checkLabData(sh, db)
			sh.must("origin data convert genome.sqlite --db data/")
		}
		sh.must(publishAndPull)
		checkLabData(sh, "copy/")

		says("! "+loadHuman+"core,variation", "ensembl.vcf, lab.vcf")
		says(loadHuman+"core --xrefs lab.tsv", "from --xrefs lab.tsv", "kept the variants")
		checkLabData(sh, db)

		// Neither file came with the genes that this load replaces.
		says(loadHuman+"core --variants lab.vcf", "kept the variants", "stays: ensembl.vcf")
		says(loadHuman+"core,variation --replace", "removed the variants", "from --variants ensembl.vcf, lab.vcf")
		says("! origin load --variants lab.vcf", "either from a dump")
	}
}

func checkLabData(sh *shell, db string) {
	address, stop := sh.serve("origin serve --db " + db)
	defer stop()

	for target, want := range map[string]string{
		"/variation/human/rs42":                             "benign",
		"/variation/human/rs43":                             `"start":202`,
		"/variation/human/rs44":                             `"start":101`,
		"/variation/human/rs45":                             `"start":301`,
		"/overlap/region/human/7:201-202?feature=variation": "rs43",
		"/xrefs/id/ENSG00000157764":                         `"primary_id":"box7"`,
		"/xrefs/id/ENSG00000157764?external_db=HGNC":        `"display_id":"BRAF"`,
		"/xrefs/id/ENST00000288602":                         `"primary_id":"GO:0099999"`,
		"/xrefs/symbol/human/box7":                          "ENSG00000157764",
		"/info/assembly/human?sources=1":                    `"role":"xrefs"`,
		"/info/data":                                        "[115]",
		martQuery("entrezgene_id"):                          "987654",
		martQuery("go_id", "go_linkage_type"):               "GO:0099999\tIDA",
	} {
		status, body := sh.get(address + target)
		if status != http.StatusOK || strings.Count(body, want) != 1 {
			sh.t.Errorf("%s: %s gives %d %.500s, want %q once", db, target, status, body, want)
		}
	}
}
