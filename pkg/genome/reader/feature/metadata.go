package feature

import (
	"context"
	"fmt"
	"strings"
	"time"

	"mirrornet/pkg/genome/genomedb/sqltext"
)

// Metadata holds the dates and attributes of a feature.
type Metadata struct {
	Created, Modified *int64 // seconds since 1970; nil if unknown
	// Attributes maps the display names of a gene's or transcript's attributes to their last value.
	Attributes map[string]string
}

// Metadata reads the metadata of features by database ID. table is gene, transcript, exon or translation.
func (r *Reader) Metadata(ctx context.Context, table string, ids []int64) (map[int64]*Metadata, error) {
	out := map[int64]*Metadata{}
	for _, id := range ids {
		out[id] = &Metadata{Attributes: map[string]string{}}
	}
	query := "SELECT %[1]s_id, created_date, modified_date FROM {%[1]s} WHERE %[1]s_id IN (%%s)"
	err := eachID(ctx, r.DB, fmt.Sprintf(query, table), ids, func(scan func(...any) error) error {
		var id int64
		var created, modified *string
		if err := scan(&id, &created, &modified); err != nil {
			return err
		}
		out[id].Created, out[id].Modified = unixTime(sqltext.OrEmpty(created)), unixTime(sqltext.OrEmpty(modified))
		return nil
	})
	if err != nil || (table != "gene" && table != "transcript") {
		return out, err
	}
	query = `SELECT v.%[1]s_id, t.name, v.value FROM {%[1]s_attrib} v
		JOIN {attrib_type} t ON t.attrib_type_id = v.attrib_type_id WHERE v.%[1]s_id IN (%%s)`
	return out, eachID(ctx, r.DB, fmt.Sprintf(query, table), ids, func(scan func(...any) error) error {
		var id int64
		var name, value string
		if err := scan(&id, &name, &value); err != nil {
			return err
		}
		out[id].Attributes[name] = value
		return nil
	})
}

// unixTime parses a DATETIME column as UTC. Drivers return it in SQL's format or in that of RFC 3339.
func unixTime(column string) *int64 {
	t, err := time.Parse(time.DateTime, strings.Replace(strings.TrimSuffix(column, "Z"), "T", " ", 1))
	if err != nil || t.Unix() <= 0 {
		return nil
	}
	return new(t.Unix())
}

// TranscriptVersions returns the versions of current transcripts by stable ID. It omits unversioned transcripts.
func (r *Reader) TranscriptVersions(ctx context.Context, stableIDs []string) (map[string]*int64, error) {
	out := map[string]*int64{}
	return out, eachID(ctx, r.DB, `SELECT stable_id, version FROM {transcript}
		WHERE stable_id IN (%s) AND is_current = 1 AND version IS NOT NULL`, stableIDs,
		func(scan func(...any) error) error {
			var id string
			var version int64
			err := scan(&id, &version)
			out[id] = &version
			return err
		})
}
