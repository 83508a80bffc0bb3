package vep_test

import (
	"testing"
	"testing/synctest"

	"mirrornet/pkg/test/kit/goldentest"
)

// The pieces are no part of the assembly. UP and DOWN are 7:43001-44000 on its two strands, and ALONE lies nowhere.
// One exon of ENST00000463031, which covers X:80000, is turned round.
func TestSequencesAndTranscriptsThatAreNotAnnotated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const chromosome = `FROM "CORE.seq_region" WHERE name = '7' AND coord_system_id = 1`
		server := serveChangedSample(t, nil,
			`INSERT INTO "CORE.coord_system" (coord_system_id, species_id, name, "rank", attrib, version)
			VALUES (9, 1, 'piece', 9, 'default_version', NULL), (10, 1, 'chromosome', 10, '', 'OLD')`,
			`INSERT INTO "CORE.meta" (species_id, meta_key, meta_value)
			VALUES (1, 'assembly.mapping', 'chromosome:GRCh38#piece')`,
			`INSERT INTO "CORE.seq_region" (seq_region_id, name, coord_system_id, length)
			VALUES (900001, 'UP', 9, 1000), (900002, 'DOWN', 9, 1000), (900003, 'ALONE', 9, 1000), (900004, '7', 10, 9000)`,
			`INSERT INTO "CORE.seq_region_synonym" (seq_region_synonym_id, seq_region_id, synonym)
			VALUES (900004, 900004, 'old7')`,
			`INSERT INTO "CORE.attrib_type" (attrib_type_id, code, name) VALUES (999, 'non_ref', 'No part of the assembly')`,
			`INSERT INTO "CORE.seq_region_attrib" (seq_region_id, attrib_type_id, value)
			VALUES (900001, 999, '1'), (900002, 999, '1'), (900003, 999, '1')`,
			`INSERT INTO "CORE.assembly" SELECT seq_region_id, 900001, 43001, 44000, 1, 1000, 1 `+chromosome,
			`INSERT INTO "CORE.assembly" SELECT seq_region_id, 900002, 43001, 44000, 1, 1000, -1 `+chromosome,
			`UPDATE "CORE.exon" SET seq_region_strand = -seq_region_strand WHERE exon_id = (
			SELECT min(exon_id) FROM "CORE.exon_transcript" GROUP BY exon_id HAVING count(*) = 1 AND min(transcript_id) =
				(SELECT transcript_id FROM "CORE.transcript" WHERE stable_id = 'ENST00000463031') LIMIT 1)`)

		const region, name = "/vep/human/region/", "/vep/human/hgvs/"
		goldentest.CheckResponses(t, server.Handler, map[string]string{
			region + "UP-810-C-A":     `200 .*"seq_region_name":"7","start":43810,"end":43810,.*"missense_variant"`,
			region + "UP-810-C-CT":    `200 .*"seq_region_name":"7","start":43811,"end":43810,.*"frameshift_variant"`,
			region + "DOWN-191-G-T":   `400 .*could not transform to toplevel`,
			region + "ALONE-191-G-T":  `400 .*could not transform to toplevel`,
			name + "old7:g.810del":    `400 .*Positions differ between the two`,
			name + "7(OLD):g.810del":  `400 .*The name is of the assembly OLD`,
			name + "7(old7):g.810del": `400 .*old7 is of another assembly`,

			name + "X:g.80000del":                                        `400 .*ENST00000463031 cannot be predicted`,
			name + "X:g.80000del?transcript_id=ENST00000463031":          `400 .*The variant lies in it`,
			name + "X:g.80000del?transcript_id=ENST00000369974&strict=1": `200`,
			name + "X:g.69000del?strict=1":                               `200`,
		})
	})
}

func TestCollectionThatNoCacheHas(t *testing.T) {
	var cache madeCache
	cache.genome = goldentest.SampleGenome(t)
	cache.write(t, 20_000, false)
	goldentest.CheckResponses(t, withCache(t, cache.genome, cache.folder), map[string]string{
		"/vep/human/id/rs699?merged=1": `400 .*no VEP cache of homo_sapiens with the requested transcripts`,
	})
}
