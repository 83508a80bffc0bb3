package gff

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// firstTranscript returns the first transcript of some rows.
func firstTranscript(t *testing.T, rows string) *Transcript {
	t.Helper()

	return mustRead(t, rows+"\n").Genes[0].Transcripts[0]
}

// In the rows, @ stands for the name of an attribute or a type.
func TestSpellingsThatMeanTheSame(t *testing.T) {
	const rna = "1 . ncRNA 1 30 . + . ID=t"
	const coding = "1 . mRNA 1 30 . + . ID=t\n1 . CDS 1 9 . + 0 Parent=t\n"

	for _, c := range []struct{ spellings, rows, want string }{
		{"gene_id geneID locus_tag", rna + ";@=g", "g t ncRNA"},
		{"gene_name gene gene_symbol Name symbol", "1 . gene 1 9 . + . ID=g;@=S", "Symbol=S"},
		{"description product full_name", "1 . gene 1 9 . + . ID=g;@=D", "Description=D"},
		{"gene_name gene", "1 . gene 1 9 . + . ID=g;Name=other;@=S", "Symbol=S"},
		{"product full_name", "1 . gene 1 9 . + . ID=g;@=other;description=D", "Description=D"},
		{"gene_biotype gene_type biotype", "1 . gene 1 9 . + . ID=g;@=snRNA", "g g snRNA"},
		{"gene_version version", "1 . gene 1 9 . + . ID=g;@=7", "g/7 "},
		{"Dbxref db_xref", "1 . gene 1 9 . + . ID=g;@=A:1", "Xrefs=[{A 1}]"},
		{"Alias gene_synonym", "1 . gene 1 9 . + . ID=g;@=a", "Synonyms=[a]"},
		{"pseudo pseudogene", "1 . gene 1 9 . + . ID=g;@=unitary", "g g pseudogene"},
		{"transcript_name transcript_symbol Name", rna + ";@=N", "transcript t Name=N"},
		{"transcript_biotype transcript_type biotype", rna + ";@=snRNA", "t t snRNA"},
		{"transcript_version version", rna + ";@=7", "t/7 ncRNA"},
		{"ccds_id ccdsid", rna + ";@=C1", "Xrefs=[{CCDS C1}]"},
		{"protein_version version", "1 . CDS 1 9 . + 0 protein_id=p;@=7", "p/7 1..9"},
		{"protein_source_id ID", "1 . CDS 1 9 . + 0 protein_id=p;@=q", "p[q] 1..9"},
		{"exon_version version", "1 . exon 1 9 . + . Parent=t;ID=x;exon_id=e;@=7", "exon 1 e/7"},
		{"rank part", "1 . exon 1 9 . + . Parent=t;@=2/2\n1 . exon 21 29 . + . Parent=t;@=1/2", "21-29 1-9"},
		{"exon_number exonNumber", rna + "\n1 . exon 1 9 . + . Parent=t;@=1\n1 . exon 21 29 . + . Parent=t;@=1",
			"repeats an exon number"},
		{"Derives_from Parent", coding + "1 . polypeptide 1 9 . + . ID=p;@=t", "t[p] 1..9"},

		{"gene SO:0000704 ncRNA_gene", "1 . @ 1 9 . + . ID=g;Name=S", "Symbol=S"},
		{"mRNA SO:0000234", "1 . @ 1 9 . + . ID=t", "t t processed_transcript 1-9"},
		{"transcript SO:0000673 primary_transcript RNA", "1 . @ 1 9 . + . ID=t", "t t misc_RNA 1-9"},
		{"exon SO:0000147 pseudogenic_exon noncoding_exon", rna + "\n1 . @ 5 9 . + . Parent=t", "ncRNA 5-9"},
		{"UTR five_prime_UTR three_prime_UTR 5UTR 3UTR 5'UTR 3'UTR 5'-UTR 3'-UTR UTR5 UTR3 UTR_5 UTR_3",
			coding + "1 . @ 10 20 . + . Parent=t", "1-20 t 1..9"},
		{"Selenocysteine stop_codon_redefined_as_selenocysteine", coding + "1 . @ 4 6 . + . Parent=t", "1..9 U4"},
		{"protein polypeptide", coding + "1 . @ 1 9 . + . ID=p;Parent=t", "t[p] 1..9"},
		{"region chromosome scaffold supercontig contig plasmid source databank_entry",
			"1 . @ 1 70 . + . ID=1\n" + rna, "sequence 1 Length=70"},

		{"chromosome", "1 . region 1 70 . + . genome=@\n" + rna, "Kind=chromosome\n"},
		{"mitochondrion chloroplast plastid plasmid", "1 . region 1 70 . + . genome=@\n" + rna,
			"Kind=chromosome Location=@\n"},
		{"apicoplast chromoplast cyanelle leucoplast proplastid", "1 . region 1 70 . + . genome=@\n" + rna,
			"Kind=chromosome Location=plastid\n"},
		{"genomic scaffold supercontig contig", "1 . region 1 70 . + . genome=@\n" + rna, "Kind=scaffold\n"},
		{"Prokka Bakta Prodigal:2.6 Pyrodigal DFAST GeneMarkS-2+", "1 @ CDS 1 9 . + 0 ID=a", "Prokaryote=true"},

		{"+ 1 +1 . ?", "1 . ncRNA 1 9 . @ . ID=t", "ncRNA 1-9"},
		{"- -1", "1 . ncRNA 1 9 . @ . ID=t", "ncRNA 9-1"},
		{"track browser", "@ position=1\n" + rna, "ncRNA 1-30"},
		{"gene: transcript: CDS: mRNA: gene- rna- cds- id-", "1 . ncRNA 1 9 . + . ID=@t;Parent=g", "g t"},
		{"NM NR NP XM XR XP YP WP AP ZP", "1 . CDS 1 9 . + 0 protein_id=@_000001.2", "@_000001/2 1..9"},
		{"AAA12345 AAA1234567 ENSP0000000001", "1 . CDS 1 9 . + 0 protein_id=@.2", "@/2 1..9"},
		{"AAA123456 AA12345 AaA12345 NM_12345 ENSP000000001", "1 . CDS 1 9 . + 0 protein_id=@.2", "@.2 1..9"},
		{"NM NR XM XR", "1 . ncRNA 1 9 . + . ID=@_000001.1;exception=discrepancy", "renumbered"},
		{"indel frameshift inserted deleted added coverage",
			"1 . ncRNA 1 9 . + . ID=NR_000001.1;Note=The RefSeq transcript has @ compared to the genome", "renumbered"},
	} {
		for spelling := range strings.FieldsSeq(c.spellings) {
			rows := strings.ReplaceAll(c.rows, "@", spelling) + "\n"
			got := report(mustRead(t, rows)) + "\n"

			if want := strings.ReplaceAll(c.want, "@", spelling); !strings.Contains(got, want) {
				t.Errorf("%sgives\n%swithout %q", rows, got, want)
			}
		}
	}
}

func TestRowsThatAreNeverTranscripts(t *testing.T) {
	for typ := range strings.FieldsSeq("biological_region match_part repeat_region enhancer silencer EST_match") {
		rows := "1 . " + typ + " 1 9 . + . ID=t;biotype=snRNA\n1 . exon 1 9 . + . Parent=t"
		if got := firstTranscript(t, rows).Biotype; got != "misc_RNA" {
			t.Errorf("a row of type %s gives its exons the biotype %s", typ, got)
		}
	}
}

func TestEnsemblsNamesOfBiotypes(t *testing.T) {
	spellings := map[string]string{
		"protein_coding": "mRNA protein-coding", "lncRNA": "lnc_RNA", "miRNA": "miRNA_primary_transcript",
		"pseudogene": "pseudogenic_transcript", "tRNA_pseudogene": "pseudogenic_tRNA",
		"rRNA_pseudogene": "pseudogenic_rRNA", "nonsense_mediated_decay": "NMD_transcript_variant",
		"IG_C_gene": "C_gene_segment C_region", "IG_C_pseudogene": "C_region_pseudogene",
		"": "transcript primary_transcript RNA other",
	}

	for segment := range strings.FieldsSeq("V D J") {
		spellings["IG_"+segment+"_gene"] = segment + "_gene_segment " + segment + "_segment"
		spellings["IG_"+segment+"_pseudogene"] = segment + "_segment_pseudogene"
	}

	for name := range strings.FieldsSeq("protein_coding tRNA rRNA tmRNA ncRNA snRNA snoRNA scRNA scaRNA piRNA " +
		"lncRNA lincRNA miRNA pseudogene processed_transcript") {
		spellings[name] += " " + strings.ToUpper(name)
	}

	for want, list := range spellings {
		for written := range strings.FieldsSeq(list) {
			if got := ensemblBiotype(written); got != want {
				t.Errorf("%s becomes %q, want %q", written, got, want)
			}
		}
	}
}

func TestTagsInAnyCase(t *testing.T) {
	const tags = "Ensembl_canonical,MANE_Select,MANE_Plus_Clinical,RefSeq_Select,basic,gencode_basic,gencode_primary," +
		"cds_start_NF,cds_end_NF,mRNA_start_NF,mRNA_end_NF"

	got := firstTranscript(t, "1 . ncRNA 1 9 . + . ID=t;tag="+strings.ToUpper(tags)).Tags
	if strings.Join(got, ",") != tags {
		t.Errorf("got %v", got)
	}
}

func TestEveryResidueOfTranslExcept(t *testing.T) {
	names := strings.Fields("Ala Arg Asn Asp Cys Gln Glu Gly His Ile Leu Lys Met Phe Pro Ser Thr Trp Tyr Val " +
		"Sec Pyl Asx Glx Xle Xaa OTHER TERM Ter")
	rows := "1 . CDS 1 90 . + 0 ID=p;transl_except="

	var want []Recoding

	for i, residue := range []byte("ARNDCQEGHILKMFPSTWYVUOBZJXX**") {
		rows += fmt.Sprintf("(pos:%d..%d,aa:%s),", 3*i+1, 3*i+3, names[i])
		want = append(want, Recoding{3*i + 1, residue})
	}

	if got := firstTranscript(t, rows).CDS.Recodings; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCommonestGeneticCodeOfASequence(t *testing.T) {
	codes := []int{1, 2, 3, 4, 5, 6}

	for _, want := range codes {
		var rows string
		for i, code := range append(codes, want) {
			rows += fmt.Sprintf("1 . CDS 1 9 . + 0 ID=p%d;transl_table=%d\n", i, code)
		}

		if got := mustRead(t, rows).Sequences[0].GeneticCode; got != want {
			t.Errorf("got %d, want %d", got, want)
		}
	}
}
