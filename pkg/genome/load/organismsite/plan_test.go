package organismsite

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"path"
	"strings"
	"testing"
)

func gzipped(text string) string {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	fmt.Fprint(w, text)
	w.Close()
	return packed.String()
}

func TestGenesOnPatches(t *testing.T) {
	const altName = "genes-including_alt.gtf.gz"

	for how, listing := range map[string]string{"md5sum.txt": "", "the listing": `<a href="` + altName + `">`} {
		s := newTestSite(t)
		s.change(func() {
			s.files[yeast+"geneset/"+altName] = "all genes"
			s.files[yeast+"geneset/pep-including_alt.fa.bgz"] = "all proteins"

			if listing != "" {
				s.files[yeast+"geneset/"] = listing
				s.files[md5Path] = "\n"
			}
		})

		wantFile(t, s.mustDownload(t, false).Annotation, "genes as GTF")
		if !strings.Contains(s.notes, "--with-alt") {
			t.Errorf("%s names %s, but the notes are %q", how, altName, s.notes)
		}

		s.alt = true
		files := s.mustDownload(t, false)
		wantFile(t, files.Annotation, "all genes")
		wantFile(t, files.Proteins, "all proteins")
		wantFile(t, files.Descriptions, "genes as GFF3")
		wantFile(t, files.FASTA, "bases")

		s.change(func() { s.files[yeast+"genome/unmasked-including_alt.fa.bgz"] = "all bases" })
		wantFile(t, s.mustDownload(t, false).FASTA, "all bases")
	}
}

func TestFileThatOnlyTheFolderLists(t *testing.T) {
	s := newTestSite(t)
	s.change(func() {
		delete(s.files, pepPath)
		s.files[yeast+"geneset/pep.fa.gz"] = "other proteins"
	})

	wantFile(t, s.mustDownload(t, false).Proteins, "other proteins")
	if strings.Contains(s.notes, "--with-alt") {
		t.Errorf("the site has no genes on patches, but the notes are %q", s.notes)
	}
}

func TestStaleList(t *testing.T) {
	s := newTestSite(t)
	s.change(func() {
		s.files[gtfPath] = gzipped("new genes")
		s.files[md5Path] = strings.Repeat("0", 32) + "  genes.gtf.gz\nan odd line of words\n"
	})
	wantRefusal := func() {
		t.Helper()
		if _, err := s.download(t, false); !strings.HasSuffix(fmt.Sprint(err), "add --accept-stale-checksums") {
			t.Errorf("got %v, want the flag", err)
		}
	}
	wantRefusal()

	s.Client.AcceptStale = true
	first := s.mustDownload(t, false)
	wantFile(t, s.mustDownload(t, false).Annotation, gzipped("new genes"))
	s.wantRequests(t, "genes.gtf.gz", 3)

	if !strings.Contains(s.notes, "md5sum.txt is stale") || !strings.Contains(s.notes, "skipped 1 odd line") {
		t.Errorf("the notes are %q, want the stale list and its odd line", s.notes)
	}

	s.change(func() { s.files[gtfPath] = gzipped("newer genes") })
	wantFile(t, s.mustDownload(t, false).Annotation, gzipped("newer genes"))
	wantFile(t, first.Annotation, gzipped("new genes")) // an origin may be reading such a file

	s.Client.AcceptStale = false
	wantRefusal()
}

func TestUnreadableListCountsAsNone(t *testing.T) {
	s := newTestSite(t)
	s.change(func() { s.files[md5Path] = "\n<html>" })
	wantFile(t, s.mustDownload(t, false).Annotation, "genes as GTF")

	if !strings.Contains(s.notes, "no checksum for genes.gtf.gz") || !strings.Contains(s.notes, "skipped 1 odd line") {
		t.Errorf("the notes are %q, want the unverified file and the odd line", s.notes)
	}
}

func TestVariantsUnderAnyName(t *testing.T) {
	for _, c := range []struct{ listed, want, problem string }{
		{listed: "short_variant-dbSNP.vcf.gz", want: "short_variant-dbSNP.vcf.gz"},
		{listed: "eva.vcf.bgz eva.vcf.bgz.csi README", want: "eva.vcf.bgz"},
		{listed: "eva.vcf.gz variation.vcf.gz", want: "variation.vcf.gz"},
		{listed: "eva.vcf.gz dbSNP.vcf.gz", problem: "dbSNP.vcf.gz, eva.vcf.gz"},
		{listed: "variation.gvf.gz", problem: "lists no variants"},
	} {
		s := newTestSite(t)
		entry := func(name string) string { return fmt.Sprintf("%q: %q", name, path.Dir(vcfPath)[1:]+"/"+name) }

		s.change(func() {
			var entries []string
			for name := range strings.FieldsSeq(c.listed) {
				entries = append(entries, entry(name))
				s.files[path.Dir(vcfPath)+"/"+name] = name
			}
			s.files["/species.json"] = strings.Replace(s.files["/species.json"], entry("variation.vcf.gz"),
				strings.Join(entries, ", "), 1)
		})

		files, err := s.download(t, true)
		if c.problem == "" {
			wantFile(t, files.Variants, c.want)
		} else if !strings.Contains(fmt.Sprint(err), c.problem) {
			t.Errorf("%s: got %v, want an error with %q", c.listed, err, c.problem)
		}
	}
}
