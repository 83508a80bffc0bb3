package genomes

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/cache/cachekey"
	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/protocol/apispec"
)

// cassette is 300 bases with a CDS at 101 to 190.
var cassette = strings.Repeat("C", 100) + "ATG" + strings.Repeat("GCT", 28) + "TAA" + strings.Repeat("C", 110)

// geneRows returns GFF3 rows for the nth cassette of a sequence.
func geneRows(sequence string, n int, gene, transcript, more string) string {
	place := fmt.Sprintf("\t%d\t%d\t.\t+\t", 300*n+101, 300*n+190)
	sequence = url.PathEscape(sequence)

	return sequence + "\t.\tgene" + place + ".\tID=" + gene + ";" + more + "\n" +
		sequence + "\t.\tmRNA" + place + ".\tID=" + transcript + ";Parent=" + gene + "\n" +
		sequence + "\t.\tCDS" + place + "0\tParent=" + transcript + "\n"
}

// writeGenome writes the rows, and two cassettes for each FASTA header.
func writeGenome(t *testing.T, rows string, headers ...string) (annotation, fasta string) {
	t.Helper()

	var sequences strings.Builder
	for _, header := range headers {
		fmt.Fprintf(&sequences, ">%s\n%s%s\n", header, cassette, cassette)
	}
	return writeFile(t, "genes.gff3", rows), writeFile(t, "genome.fa", sequences.String())
}

func writeFile(t *testing.T, name, text string) string {
	t.Helper()

	file := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func serveRows(t *testing.T, rows string, headers ...string) server {
	t.Helper()

	annotation, fasta := writeGenome(t, rows, headers...)
	return serve(t, annotation, fasta)
}

// inPath escapes a segment. The API decodes paths twice.
func inPath(text string) string {
	return url.PathEscape(strings.NewReplacer("%", "%25", "/", "%2F").Replace(text))
}

// place is the part of a response that tells where a gene or a variant is.
type place struct {
	Sequence string `json:"seq_region_name"`
	Start    int
}

func TestEverySequenceNameCanBeAskedFor(t *testing.T) {
	names := []string{
		"1", "1-2", "contig", "contig-100_0", "Super-Scaffold_12", "tig01|arrow", "Sc_1", "Sc_1;HRSCAF=5", "HG002#1#chr1",
		"HLA-A*01:01", "HLA-A*01:01:01:02N", "chr9:1000-1599", "ctg", "ctg:1", "NTab.v2.7", "a/b", "50%25GC", "u12+",
		"scaf_A", "scaf_a", "NODE_1_length_600_cov_1.500",
	}

	var rows string
	for i, name := range names {
		rows += geneRows(name, 0, fmt.Sprintf("g%dx", i), fmt.Sprintf("t%dx", i), "")
	}
	s := serveRows(t, rows, names...)

	for i, name := range names {
		gene, transcript := fmt.Sprintf("g%dx", i), fmt.Sprintf("t%dx", i)
		ok := func(target string, parts ...string) {
			t.Helper()
			s.expect(t, target, http.StatusOK, parts...)
		}

		for _, interval := range []string{":101-103", ":101..103:1", ":101:103", " : 101-103"} {
			region := name + interval
			ok("/sequence/region/test_species/"+inPath(region), `"ATG"`, ":"+name+":101:103:1")
			ok("/overlap/region/test_species/"+inPath(region)+"?feature=gene", gene)
		}

		region := name + ":101-103"
		ok("/sequence/region/test_species/"+inPath("primary_assembly:Test1:"+name+":101:103:-1"), `"CAT"`)
		ok("/overlap/region/test_species/"+inPath(name)+"?feature=gene", gene)
		ok("/info/assembly/test_species/"+inPath(name), `"length":600`)
		ok("/map/test_species/Test1/"+inPath(region)+"/Test1?target_coord_system=primary_assembly", `"`+name+`"`)
		ok("/table/test_species/genes?region="+url.QueryEscape(region), gene)
		ok("/search/test_species?q="+url.QueryEscape(region), `"`+region+`"`)
		ok("/search/test_species?q="+url.QueryEscape(name), `"`+name+`:1-600"`)
		ok("/vep/test_species/region/"+inPath(name+":104-104:1")+"/A", transcript, "missense_variant")

		sequences := post[[]struct{ Seq string }](t, s, "/sequence/region/test_species", "regions", []string{region})
		if len(sequences) != 1 || sequences[0].Seq != "ATG" {
			t.Errorf("POST of %s: %v", region, sequences)
		}

		// Both 103 and 104 are G, so only the number of the deleted bases tells that the name counts from 0.
		const spdi = ":103:1:A"

		for _, change := range []string{
			"\t104\t.\tG\tA", " 104 . G A . . A=1;B=2;C=3;D=4", " 104 104 G/A +", ":104-104:1/A", "-104-G-A", spdi,
			":g.104G>A",
		} {
			variant := name + change
			got := post[[]place](t, s, "/vep/test_species/region", "variants", []string{variant})
			if !slices.Equal(got, []place{{name, 104}}) {
				t.Errorf("%q is at %v", variant, got)
			}
		}

		for _, variant := range []string{name + ":g.104G>A", name + spdi, transcript + ":c.4G>A"} {
			ok("/vep/test_species/hgvs/"+inPath(variant), transcript, "missense_variant")
			ok("/variant_recoder/test_species/"+inPath(variant), name+spdi, transcript+":c.4G")
		}
	}
}

func TestTypedCaseWins(t *testing.T) {
	for dialect, ids := range map[string][2]string{"symbols": {"FBgn1", "FBgn2"}, "symbols as IDs": {"Dl", "dl"}} {
		t.Run(dialect, func(t *testing.T) {
			symbols := [2]string{"Dl", "dl"}
			s := serveRows(t, geneRows("2L", 0, ids[0], "Dl-RA", "Name=Dl")+geneRows("2L", 1, ids[1], "dl-RA", "Name=dl"), "2L")

			batch := post[map[string]place](t, s, "/lookup/symbol/test_species", "symbols", symbols[:])
			for i, symbol := range symbols {
				want := place{"2L", 300*i + 101}
				got := []place{
					batch[symbol],
					get[place](t, s, "/lookup/symbol/test_species/"+symbol),
					get[place](t, s, "/lookup/id/"+ids[i]),
					get[place](t, s, "/lookup/id/"+symbol+"-RA"),
					get[[]place](t, s, "/vep/test_species/hgvs/"+symbol+":c.1A>G")[0],
					get[[]place](t, s, "/vep/test_species/hgvs/"+symbol+"-RA:c.1A>G")[0],
				}
				if slices.ContainsFunc(got, func(p place) bool { return p != want }) {
					t.Errorf("%s is at %v, want %v", symbol, got, want)
				}

				hits := get[[]struct{ ID string }](t, s, "/xrefs/symbol/test_species/"+symbol)
				if len(hits) != 1 || hits[0].ID != ids[i] {
					t.Errorf("the cross-references of %s name %v", symbol, hits)
				}
				s.expect(t, "/xrefs/id/"+ids[i], http.StatusOK, `"display_id":"`+symbol+`"`)

				for _, text := range []string{symbol, symbol + "-RA"} {
					found := get[struct{ Results []struct{ Location string } }](t, s, "/search/test_species?q="+text)
					if !strings.HasPrefix(found.Results[0].Location, fmt.Sprint("2L:", want.Start)) {
						t.Errorf("the search for %s finds %v", text, found)
					}
				}
			}

			_, got := s.send(t, http.MethodPost, "/table/test_species/genes?columns=gene_id",
				[]byte(`{"ids": ["dl", "Dl", "dl-RA", "DL"]}`))

			var rows []string
			for line := range strings.Lines(string(got)) {
				cells := strings.Fields(line)
				i := slices.IndexFunc(cells[1:], func(cell string) bool { return cell == ids[0] || cell == ids[1] })
				if i >= 0 {
					rows = append(rows, cells[0]+" "+cells[i+1])
				}
			}

			want := []string{"dl " + ids[1], "Dl " + ids[0], "dl-RA " + ids[1], "DL " + ids[0], "DL " + ids[1]}
			if !slices.Equal(rows, want) {
				t.Errorf("the table is %s, want %q", got, want)
			}

			s.expect(t, "/lookup/id/dl-RA_2", http.StatusOK, `"start":401`)
		})
	}
}

func TestNamesHaveTheirOwnCacheKeys(t *testing.T) {
	s := serveRows(t, geneRows("1", 0, "g", "t", ""), "1")
	catalogue := get[apispec.Catalogue](t, s, "/.well-known/catalogue.json")

	index, err := apispec.NewIndex(&catalogue)
	if err != nil {
		t.Fatal(err)
	}
	keys, owners := cachekey.New(index), map[string]string{}

	for _, name := range []string{"Dl", "dl", "a", "a;b=1", "a#1", "a|b", "a/b", "a%2Fb", "a+b", "a b"} {
		for _, target := range []string{
			"/lookup/symbol/test_species/" + inPath(name), "/lookup/id/" + inPath(name),
			"/xrefs/symbol/test_species/" + inPath(name), "/sequence/region/test_species/" + inPath(name),
			"/search/test_species?q=" + url.QueryEscape(name),
		} {
			request := httptest.NewRequest(http.MethodGet, target, nil)
			request.Header.Set("Accept", "application/json")

			canonical, _ := keys.Canonical(request, nil)
			if canonical.Key == "" || owners[canonical.Key] != "" {
				t.Errorf("%s has the key %q of %q", target, canonical.Key, owners[canonical.Key])
			}
			owners[canonical.Key] = target

			// The origin gets the canonical target, which must still hold the name.
			forwarded := httptest.NewRequest(http.MethodGet, canonical.Target, nil)
			forwarded.Header = request.Header
			if again, _ := keys.Canonical(forwarded, nil); again.Key != canonical.Key {
				t.Errorf("%s is fetched as %s", target, canonical.Target)
			}
		}
	}
}

func TestNameMeansThePrimaryCopy(t *testing.T) {
	const accession = "NM_000009"
	primary := func(gene, transcript string) string { return geneRows("chr6", 1, gene, transcript, "Name=A") }

	for dialect, c := range map[string]struct{ header, main, other string }{
		"UCSC's haplotype": {"chr6_GL000250v2_alt", primary("A", accession+"_2"),
			geneRows("chr6_GL000250v2_alt", 0, "A", accession, "Name=A")},
		"UCSC's patch": {"chr6_KN196478v1_fix", primary("A", accession),
			geneRows("chr6_KN196478v1_fix", 0, "A", accession, "Name=A")},
		"unplaced": {"chrUn_GL000220v1", primary("A", accession), geneRows("chrUn_GL000220v1", 0, "A", accession, "Name=A")},
		"Y":        {"chrY", primary("A", accession), geneRows("chrY", 0, "A", accession, "Name=A")},
		"Liftoff": {"chr7", primary("gene-A", "rna-"+accession+".1"),
			geneRows("chr6", 0, "gene-A_1", "rna-"+accession+".1_1", "Name=A;extra_copy_number=1")},
		"NCBI": {"NW_000001.1", primary("gene-A", "rna-"+accession+".1"),
			strings.Replace(geneRows("NW_000001.1", 0, "gene-A-2", "rna-"+accession+".1-2", "Name=A"),
				";Parent=gene", ";transcript_id="+accession+".1;Parent=gene", 1)},
	} {
		for _, rows := range []string{c.main + c.other, c.other + c.main} {
			s := serveRows(t, rows, c.header, "chr6")

			got := []place{get[place](t, s, "/lookup/symbol/test_species/A")}
			for _, name := range []string{"A", accession} {
				got = append(got, get[place](t, s, "/lookup/id/"+name))
				got = append(got, get[[]place](t, s, "/vep/test_species/hgvs/"+name+":c.1A>G")...)
			}
			if slices.ContainsFunc(got, func(p place) bool { return p != place{"chr6", 401} }) {
				t.Errorf("%s: the names are at %v", dialect, got)
			}
		}
	}
}

func TestPatchesAreNoPartOfTheReference(t *testing.T) {
	patches := []string{
		"P1 unmasked:scaffold GRCh38:P1:1:600:1 ", "P2 dna:scaffold scaffold:GRCh38:P2:1:600:1 ", "chr1_KI270762v1_alt",
		"KQ031383.1 HG1342_HG2282_PATCH", "GL000250.2 HSCHR6_MHC_APD_CTG1",
		"NT_187515.1 Homo sapiens chromosome 1 genomic scaffold, GRCh38.p14 alternate locus group ALT_REF_LOCI_1",
	}
	reference := []string{"1 unmasked:chromosome GRCh38:1:1:600:1", "chr2_hap1 ", "chrUn_KI270302v1"}
	s := serveRows(t, geneRows("P1", 0, "g", "t", "Name=ONLY"), append(reference, patches...)...)

	info := get[struct {
		Length    int                     `json:"golden_path"`
		Sequences []struct{ Name string } `json:"top_level_region"`
	}](t, s, "/info/assembly/test_species")
	if len(info.Sequences) != len(reference) || info.Length != 600*len(reference) {
		t.Errorf("the assembly is %+v", info)
	}

	s.expect(t, "/info/assembly/test_species/P1", http.StatusOK, `"length":600`)
	s.expect(t, "/sequence/region/test_species/P1:101-103", http.StatusOK, `"ATG"`)
	s.expect(t, "/lookup/symbol/test_species/ONLY", http.StatusOK, `"P1"`)
	s.expect(t, "/vep/test_species/region/P1:104-104/A", http.StatusOK, "missense_variant")
	s.expect(t, "/vep/test_species/hgvs/ONLY:c.4G>A", http.StatusOK, "missense_variant")
}

func TestNoDotWithoutAVersion(t *testing.T) {
	s := serveRows(t, geneRows("1", 0, "g1", "t1", ""), "1")

	s.expect(t, "/sequence/id/t1?type=cds&content-type=text/x-fasta", http.StatusOK, ">t1\n")
	s.expect(t, "/sequence/id/t1?type=cds&content-type=text/x-seqxml%2Bxml", http.StatusOK, `id="t1"`)
	s.expect(t, "/lookup/id/g1", http.StatusOK, `"canonical_transcript":"t1"`)
	s.expect(t, "/overlap/id/g1?feature=gene", http.StatusOK, `"canonical_transcript":"t1"`)
	s.expect(t, "/lookup/id/t1.", http.StatusOK)
}

func TestNamesMatchAcrossFiles(t *testing.T) {
	protein := "\nM" + strings.Repeat("A", 28) + "*\n"

	for _, c := range []struct {
		annotated, header, proteinHeader string
		loads                            bool
	}{
		{"NC_900001.1", "NC_900001", "1_1", true},
		{"NC_900001", "NC_900001.1", "1_1.p", true},
		{"AB123456", "ENA|AB123456|AB123456.1", "X.1.p pacid=5 transcript=X.1 ID=1_1", true},
		{"ctg", "ctg", "ctg_1 # 101 # 190 # 1 # ID=1_1;partial=00", true},
		{"ctg", "ctg", "P1 pep gene:g transcript:1_1", true},
		{"NC_900001.1", "NC_900001.2", "1_1", false},
		{"scaffold.1", "scaffold", "1_1", false},
	} {
		config := load.GenomeConfig{DB: t.TempDir() + "/db/", Species: species, Assembly: assembly,
			Proteins: writeFile(t, "proteins.fa", ">"+c.proteinHeader+protein)}
		config.Annotation, config.FASTA = writeGenome(t, geneRows(c.annotated, 0, "g", "1_1", ""), c.header)

		if _, err := load.Genome(t.Context(), config); (err == nil) != c.loads {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestUsualNamesOfASpecies(t *testing.T) {
	const yeast = "saccharomyces_cerevisiae"
	const s288c, other = yeast + "_s288c", yeast + "_y12"
	type genomes = []load.GenomeConfig

	reference := load.GenomeConfig{Species: s288c, StrainOf: yeast, TaxonID: 559292, CommonName: "Baker's yeast"}
	strain := load.GenomeConfig{Species: other, StrainOf: yeast, TaxonID: 947041}

	for name, c := range map[string]struct {
		loads genomes
		want  map[string]string
		count int
	}{
		"twice": {genomes{reference, reference},
			map[string]string{"yeast": yeast, s288c: yeast, "baker's yeast": yeast}, 1},
		"a strain":     {genomes{strain}, map[string]string{"yeast": other, yeast: other}, 1},
		"strain first": {genomes{strain, reference}, map[string]string{"yeast": yeast, yeast: yeast, other: other}, 2},
		"strain last":  {genomes{reference, strain}, map[string]string{"yeast": yeast, yeast: yeast, other: other}, 2},
		"loaded under its long name": {genomes{{Species: s288c}, reference},
			map[string]string{"yeast": s288c, yeast: s288c}, 1},
		"beside another genome": {genomes{{Species: yeast}, reference}, map[string]string{"yeast": yeast, s288c: s288c}, 2},
		"sheep": {genomes{{Species: "sheep"}},
			map[string]string{"sheep": "ovis_aries", "ovis_aries_rambouillet": "ovis_aries"}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			db := t.TempDir() + "/db/"
			for _, config := range c.loads {
				config.DB, config.Assembly = db, assembly
				config.Annotation, config.FASTA = writeGenome(t, geneRows("1", 0, "g", "t", ""), "1")
				if _, err := load.Genome(t.Context(), config); err != nil {
					t.Fatal(err)
				}
			}

			registry, err := genomedb.Open(t.Context(), genomedb.Config{SQLite: db})
			if err != nil {
				t.Fatal(err)
			}
			defer registry.Close()

			for alias, want := range c.want {
				if got, found := registry.Resolve(alias); !found || got.Name != want {
					t.Errorf("%s means %+v, want %s", alias, got, want)
				}
			}

			if len(registry.Species()) != c.count {
				t.Errorf("%d species, want %d", len(registry.Species()), c.count)
			}
			for _, listed := range registry.Species() {
				for _, alias := range listed.Aliases {
					if owner, _ := registry.Resolve(alias); owner != listed {
						t.Errorf("%s lists the alias %s of %s", listed.Name, alias, owner.Name)
					}
				}
			}
		})
	}
}
