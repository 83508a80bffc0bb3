package sequence_test

import (
	"fmt"
	"strings"
	"testing"

	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl"
	"mirrornet/pkg/origin/ensembl/sequence"
	"mirrornet/pkg/test/kit/goldentest"
)

// sparseCore has a chromosome of five blocks of a stream and one more base. It is a gap but for one contig, which
// stands at both ends and across the first block's end. There it has a repeat.
const sparseCore = `meta (meta_id int, species_id int, meta_key varchar(64), meta_value varchar(255))
1|\N|schema_version|115
2|1|species.production_name|avis_ficta
3|1|assembly.mapping|chromosome:A#contig

coord_system (coord_system_id int, name varchar(40), version varchar(40), rank int, attrib varchar(40))
1|chromosome|A|1|default_version
2|contig|\N|2|default_version,sequence_level

seq_region (seq_region_id int, name varchar(40), coord_system_id int, length int)
1|1|1|1228801
2|a|2|8

assembly (asm_seq_region_id int, cmp_seq_region_id int, asm_start int, asm_end int, cmp_start int, cmp_end int, ori int)
1|2|1|8|1|8|1
1|2|245757|245764|1|8|1
1|2|1228794|1228801|1|8|1

dna (seq_region_id int, sequence text)
2|ACCGTTGC

meta_coord (table_name varchar(40), coord_system_id int, max_length int)
repeat_feature|1|10

repeat_feature (repeat_feature_id int, seq_region_id int, seq_region_start int, seq_region_end int)
1|1|245759|245761`

func TestStreamedSequenceInEachFormat(t *testing.T) {
	genome := goldentest.FolderOf(t, map[string]string{"avis_ficta_core_115_1": sparseCore})
	h, err := origin.New(origin.Config{Modules: []ensembl.Module{sequence.Module()}, Genome: genome})
	if err != nil {
		t.Fatal(err)
	}

	bases := "ACCGTTGC" + strings.Repeat("N", 245748) + "ACcgtTGC" + strings.Repeat("N", 983029) + "ACCGTTGC"

	const name = "chromosome:A:1:1:1228801:1"
	var fasta strings.Builder
	fasta.WriteString(">" + name + "\n")
	for i := 0; i < len(bases); i += 60 {
		fasta.WriteString(bases[i:min(i+60, len(bases))] + "\n")
	}

	short := send(h, "GET", "/sequence/region/avis_ficta/1:1-8", sequence.SeqXML, "").Body.String()

	for format, want := range map[string]string{
		"text/plain":       bases,
		"text/x-fasta":     fasta.String(),
		"application/json": `{"id":"` + name + `","query":"1","molecule":"dna","seq":"` + bases + `"}`,
		sequence.SeqXML:    strings.NewReplacer("ACCGTTGC", bases, "chromosome:A:1:1:8:1", name).Replace(short),
	} {
		w := send(h, "GET", "/sequence/region/avis_ficta/1?mask=soft", format, "")
		if w.Body.String() != want || w.Header().Get("Content-Length") != fmt.Sprint(len(want)) {
			t.Errorf("%s: %d bytes, want %d: %v %.200s", format, w.Body.Len(), len(want), w.Header(), w.Body)
		}
	}

	fullLines := send(h, "GET", "/sequence/region/avis_ficta/1:2-1228801", "text/x-fasta", "")
	if got := fullLines.Header().Get("Content-Length"); got != fmt.Sprint(fullLines.Body.Len()) {
		t.Errorf("a full last line: %d bytes have the length %s", fullLines.Body.Len(), got)
	}

	w := send(h, "POST", "/sequence/region/avis_ficta?mask=soft", "text/x-fasta", `{"regions": ["1", "1:2-4"]}`)
	if w.Body.String() != fasta.String()+">chromosome:A:1:2:4:1\nCCG\n" {
		t.Errorf("a batch: %d bytes: %.200s", w.Body.Len(), w.Body)
	}
}
