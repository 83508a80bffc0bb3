package vep_test

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"mirrornet/pkg/genome/reader/annotation/cached"
	"mirrornet/pkg/genome/reader/vepcache"
)

// correctedCache writes a RefSeq cache with two made-up transcripts. Both have one exon, on the reverse strand of the
// sample's 7:43781-43837. NR_900002.1 has the genome's bases, and NM_900001.3 differs in three:
//
//	       43837       43828                   43810
//	genome TCG TTG CCT ATA GAA AAG AGC AAT TCT GTC AAG GGT TAC TTT ACT TGG GAGACAGTA
//	own    TCG ATG CCT ATA GAA AAG AGC AAT TCT CTC AAG GGT TAC TTT ACT TGA GAGACAGTA
//	           Met Pro Ile Glu Lys Ser Asn Ser Leu Lys Gly Tyr Phe Thr Ter
func correctedCache(t *testing.T) *cached.Folders {
	t.Helper()

	transcript := func(key int, id, biotype string) perlHash {
		return perlHash{
			"dbID": key, "stable_id": id, "biotype": biotype, "source": "BestRefSeq", "_gene_stable_id": 900000,
			"start": 43781, "end": 43837, "strand": -1,
			"_trans_exon_array": []perlHash{{"start": 43781, "end": 43837}},
		}
	}
	edit := func(value string) perlHash { return perlHash{"code": "_rna_edit", "value": value} }

	corrected := transcript(1, "NM_900001.3", "protein_coding")
	corrected["_bam_edit_status"] = "ok"
	corrected["attributes"] = []perlHash{edit("4 4 A"), edit("28 28 C"), edit("48 48 A")}
	corrected["cdna_coding_start"], corrected["cdna_coding_end"] = 4, 48
	corrected["translation"] = perlHash{"stable_id": "NP_900001.2"}
	corrected["_variation_effect_feature_cache"] = perlHash{
		"codon_table": 1,
		"peptide":     "MPIEKSNSLKGYFT",
		"spliced_seq": "TCG" + "ATGCCTATAGAAAAGAGCAATTCTCTCAAGGGTTACTTTACTTGA" + "GAGACAGTA",
	}
	root := perlHash{"7": []perlHash{corrected, transcript(2, "NR_900002.1", "lncRNA")}}

	var packed bytes.Buffer
	zip := gzip.NewWriter(&packed)
	_, err := zip.Write(root.appendTo([]byte("pst0\x05\x0b")))

	folder := filepath.Join(t.TempDir(), "homo_sapiens_refseq", "115_GRCh38")
	err = errors.Join(err, zip.Close(), os.MkdirAll(filepath.Join(folder, "7"), 0o755),
		os.WriteFile(filepath.Join(folder, "7", "1-1000000.gz"), packed.Bytes(), 0o644),
		os.WriteFile(filepath.Join(folder, "info.txt"), []byte("bam\tmrna.bam\n"), 0o644))
	if err != nil {
		t.Fatal(err)
	}

	caches, err := cached.Open(folder, vepcache.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return caches
}

// perlHash holds scalars, hashes and lists of hashes.
type perlHash map[string]any

// The type codes of Perl's Storable.
const storedText, storedArray, storedHash, storedReference = 1, 2, 3, 4

// appendTo appends the hash in the format of Storable.
func (h perlHash) appendTo(data []byte) []byte {
	appendLength := func(n int) { data = binary.BigEndian.AppendUint32(data, uint32(n)) }
	appendText := func(text string) {
		appendLength(len(text))
		data = append(data, text...)
	}

	data = append(data, storedHash)
	appendLength(len(h))

	for key, value := range h {
		switch value := value.(type) {
		case perlHash:
			data = value.appendTo(append(data, storedReference))
		case []perlHash:
			data = append(data, storedReference, storedArray)
			appendLength(len(value))
			for _, item := range value {
				data = item.appendTo(append(data, storedReference))
			}
		default:
			data = append(data, storedText)
			appendText(fmt.Sprint(value))
		}
		appendText(key)
	}
	return data
}
