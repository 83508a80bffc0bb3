package dataset

import (
	"fmt"
	"strings"
)

// addHistory adds three mapping sessions that kept all transcripts, the last also all genes. Each transcript has an
// archived version, and stands for one record that could not be mapped.
func (db *core) addHistory() {
	const sessions = 3

	for old := release - sessions; old < release; old++ {
		session := db.Add("mapping_session",
			"old_db_name new_db_name old_release new_release old_assembly new_assembly created",
			fmt.Sprint("core_", old), fmt.Sprint("core_", old+1), old, old+1, db.species.assembly, db.species.assembly,
			fmt.Sprint(2026+old-release, "-01-01 00:00:00"))

		for l := range db.shuffledGenes {
			for _, t := range l.Transcripts {
				db.addEvent(session, "transcript", t.ID)
			}
		}
	}

	for l := range db.shuffledGenes {
		db.addEvent(sessions, "gene", l.ID)
		db.archive(l)
	}

	for i := range db.Rows("transcript") {
		db.Add("unmapped_object", "type analysis_id external_db_id identifier unmapped_reason_id",
			"xref", xrefAnalysis, db.source("EMBL"), fmt.Sprint("AB", scatter(i, 9_999_991)), 1)
	}
}

// addEvent records that both releases of a session had an ID.
func (db *core) addEvent(session int, kind, id string) {
	db.Add("stable_id_event", "old_stable_id old_version new_stable_id new_version mapping_session_id type score",
		id, 1, id, 1, session, kind, 1)
}

func (db *core) archive(l *locus) {
	for i, t := range l.Transcripts {
		var protein, peptide any
		if t.Codes() && i%2 == 0 {
			half := db.letters("ACDEFGHIKLMNPQRSTVWY", 20+db.about(180)) // real versions repeat each other
			protein = t.ProteinID
			peptide = db.Add("peptide_archive", "md5_checksum peptide_seq",
				db.letters("0123456789ABCDEF", 32), strings.Repeat(half, 2))
		}

		db.Add("gene_archive",
			"gene_stable_id transcript_stable_id translation_stable_id peptide_archive_id mapping_session_id",
			l.ID, t.ID, protein, peptide, 1)
	}
}
