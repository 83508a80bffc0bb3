package gff

import (
	"strings"
	"testing"
)

func mustRead(t *testing.T, text string) *Annotation {
	t.Helper()

	annotation, err := Read(t.Context(), strings.NewReader(text), "genes.gff")
	if err != nil {
		t.Fatal(err)
	}

	checkPromises(t, annotation)

	return annotation
}

// checkPromises checks what the types' comments promise for any annotation.
func checkPromises(t *testing.T, annotation *Annotation) {
	t.Helper()

	taken := map[string]bool{}
	checkID := func(class string, id ID) {
		name := class + id.Name
		if id.Name == "" || taken[name] {
			t.Errorf("the %s ID %q is empty or repeated", class, id.Name)
		}

		taken[name] = true
	}

	previous := annotation.Genes[0]

	for _, gene := range annotation.Genes {
		checkID("gene", gene.ID)

		sorted := gene.Sequence.Index > previous.Sequence.Index ||
			(gene.Sequence == previous.Sequence && gene.Start >= previous.Start)
		if !sorted || len(gene.Transcripts) == 0 || gene.Biotype == "" {
			t.Errorf("gene out of order or incomplete: %+v", gene)
		}

		for _, transcript := range gene.Transcripts {
			checkID("transcript", transcript.ID)
			checkTranscript(t, gene, transcript)

			if transcript.CDS != nil {
				checkID("protein", transcript.CDS.ID)
			}
		}

		previous = gene
	}
}

func checkTranscript(t *testing.T, gene *Gene, transcript *Transcript) {
	t.Helper()

	length := 0

	for _, exon := range transcript.Exons {
		length += exon.Len()

		outside := exon.Start < transcript.Start || exon.End > transcript.End
		if exon.Start == 0 || exon.Len() < 1 || exon.Strand == 0 || outside {
			t.Errorf("bad exon %v in %+v", exon, transcript)
		}
	}

	if length == 0 || transcript.Biotype == "" || transcript.Start < gene.Start || transcript.End > gene.End {
		t.Errorf("transcript incomplete or outside its gene: %+v", transcript)
	}

	next := 1
	for _, indel := range transcript.Indels {
		if indel.Start < next || indel.Start+indel.Deleted > length || (indel.Deleted > 0) == (indel.Inserted > 0) {
			t.Errorf("bad indel %+v in %+v", indel, transcript)
		}

		next = indel.Start + indel.Deleted + 1
	}

	cds := transcript.CDS
	if cds != nil && (cds.Start < 1 || cds.Start > cds.End || cds.End > length) {
		t.Errorf("CDS %+v outside %+v", cds, transcript)
	}
}
