package vcfscan

import (
	"bytes"
	"compress/flate"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOnlyFilesWithoutSamplesStayInPlace(t *testing.T) {
	const records = first + second
	withColumns := func(text, columns string) string { return strings.ReplaceAll(text, "\n", columns+"\n") }

	for name, c := range map[string]struct {
		text       string
		hasSamples bool
	}{
		"sites":              {header + records, false},
		"empty last columns": {withColumns(header+records, "   \r"), false},
		"FORMAT alone":       {withColumns(header, " FORMAT") + withColumns(records, " GT"), false},
		"a count of samples": {"##INFO=<ID=NS,Description=\"Samples\">\n##sampleCount=3\n" + header + records, false},
		"genotypes":          {withColumns(header, " FORMAT P1") + withColumns(records, " GT 0/1"), true},
		"names alone":        {"\uFEFF" + withColumns(strings.ToLower(header), " FORMAT P1") + records, true},
		"genotypes alone":    {header + "\n" + withColumns(records, " GT 0/1"), true},
		"##SAMPLE":           {"##SAMPLE=<ID=P1>\n" + header + records, true},
		"##PEDIGREE":         {"##PEDIGREE=<ID=P1,Father=P2>\n" + header + records, true},
		"Mutect":             {"##tumor_sample=P1\n" + header + records, true},
		"a caller's reads":   {"##cmdline=/clinic/P1.bam\n" + header + records, true},
	} {
		data := compress(t, c.text, true)
		got, err := summarize(t, data)
		if err != nil || got.Short != 2 || (got.Copied != "") != c.hasSamples {
			t.Errorf("%s: %+v, %v; want a copy: %t", name, got, err, c.hasSamples)
		}

		path := filepath.Join(t.TempDir(), "v.vcf.gz")
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		if sign, err := SignOfSamples(path); err != nil || (sign != "") != c.hasSamples {
			t.Errorf("%s: SignOfSamples gives %q, %v", name, sign, err)
		}
	}
}

func TestGenotypesOfALaterRecordAreCopied(t *testing.T) {
	got, err := summarize(t, compress(t, header+first+"22 2 b C G . . . GT 0/1\n", true))
	if err != nil || got.Short != 2 || got.Copied == "" {
		t.Errorf("got %+v, %v; want a copy of two variants", got, err)
	}
}

func TestCommandsThatNameSamples(t *testing.T) {
	for command, want := range map[string]bool{
		"view -G -s P1,P2 all.vcf.gz":      true,
		"view -Gs P1 all.vcf.gz":           true,
		"view --samples=P1 -G all.vcf.gz":  true,
		"view -G -S names.txt all.vcf.gz":  false,
		"view --samples-file names.txt -G": false,
		"view -G -v snps -Oz all.vcf.gz":   false,
	} {
		if got := signOfSamples([]byte("##bcftools_viewCommand="+command)) != ""; got != want {
			t.Errorf("%s: got %t, want %t", command, got, want)
		}
	}
}

func TestOtherProgramsThatNameSamples(t *testing.T) {
	for line, want := range map[string]bool{
		`##GATKCommandLine=<ID=HaplotypeCaller,CommandLine="HaplotypeCaller --input /clinic/P1.cram">`: true,
		`##GATKCommandLine=<ID=CombineGVCFs,CommandLine="CombineGVCFs --variant P1.g.vcf.gz">`:         true,
		`##GATKCommandLine=<ID=SelectVariants,CommandLine="SelectVariants --sample-name P1">`:          true,
		`##GATKCommandLine=<ID=ApplyVQSR,CommandLine="ApplyVQSR --variant sites.vcf.gz">`:              false,
		`##DRAGENCommandLine=<ID=dragen,CommandLineOptions="-1 P1_R1.fastq.gz">`:                       true,
		`##bcftoolsCommand=mpileup -f ref.fa P1.bam`:                                                   true,
		`##bcftools_mergeCommand=merge chr21.sites.vcf.gz chr22.sites.vcf.gz`:                          false,
		`##GATKCommandLine=<ID=GenotypeGVCFs,CommandLine="GenotypeGVCFs -V chr22.g.vcf.gz">`:           false,
		`##GATKCommandLine=<ID=GenotypeGVCFs,CommandLine="GenotypeGVCFs -V P1/chr22.g.vcf.gz">`:        true,
		`##INFO=<ID=DP,Number=1,Type=Integer,Description="Depth in recal.bam">`:                        false,
		`##FILTER=<ID=low,Description="Few reads in recal.bam">`:                                       false,
		`##FORMAT=<ID=DP,Number=1,Type=Integer,Description="Depth in recal.bam">`:                      false,
		`##bcftools_annotateCommand=annotate --rename-chrs names.txt GCF_000001405.40.gz`:              false,
		`##INFO=<ID=DP,Number=1,Type=Integer,Description="Depth in the .bam or gVCF files">`:           false,
	} {
		if got := signOfSamples([]byte(line)) != ""; got != want {
			t.Errorf("%s: got %t, want %t", line, got, want)
		}
	}
}

func TestReasonQuotesTheHeader(t *testing.T) {
	options := strings.Repeat(" --option", 500)
	got, err := summarize(t, compress(t, "##cmdline=call"+options+" P1.bam"+options+"\n"+header+first, true))

	isQuoted := strings.Contains(got.Copied, "##cmdline=call") && strings.Contains(got.Copied, "P1.bam")
	if err != nil || !isQuoted || len(got.Copied) > 300 {
		t.Errorf("got %q, %v; want the line's start and the file's name", got.Copied, err)
	}
}

func TestCopyKeepsNoLineOfTheHeader(t *testing.T) {
	const freeText = "##GATKCommandLine=<CommandLine=\"--sample-name JANEDOE --input /clinic/JANEDOE.bam\">\n" +
		"##reference=/clinic/JANEDOE/ref.fa\n##fileDate=JANEDOE\n##contig=<ID=22,URL=JANEDOE>\n# JANEDOE\n"
	const withSamples = "#CHROM POS ID REF ALT QUAL FILTER INFO FORMAT JANEDOE\n22 1 a A G . . . GT 0/1\n" +
		"##note=JANEDOE\n22 2 b C G . . . GT 0/1\n"

	idx, err := scanFiles(t, "", compress(t, freeText+withSamples, true))
	if err != nil {
		t.Fatal(err)
	}

	var copied bytes.Buffer
	err = idx.eachChunk(func(_ chunkRow, deflated []byte) error {
		_, err := io.Copy(&copied, flate.NewReader(bytes.NewReader(deflated)))
		return err
	})
	if err != nil || !bytes.Equal(copied.Bytes(), plain(first+second)) {
		t.Errorf("the copy is %q (%v), want only the sites", &copied, err)
	}

	idx.Files[0].Copied = "" // only the load's report has it
	if noted := fmt.Sprintf("%+v", idx.Files); strings.Contains(noted, "JANEDOE") {
		t.Errorf("the load has noted %s", noted)
	}

	// dbSNP, ClinVar and gnomAD have command lines too.
	sites, err := summarize(t, compress(t, "##bcftools_normCommand=norm all.vcf.gz\n"+header+first, true))
	if err != nil || sites.Copied != "" {
		t.Errorf("without samples: %+v, %v; want the file in place", sites, err)
	}
}
