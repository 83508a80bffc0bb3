package genomedb

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirrornet/pkg/genome/genomedb/dbserver"
	"mirrornet/pkg/genome/genomedb/schema/loadlog"
)

// This file finds the signs of an unfinished import on a database server. It sees which tables are empty, and cannot
// tell whether a table with rows has all of them.

// neededBy has the tables that a whole database may lack, with the rows that show a need, as the SQL after FROM. Without
// such rows, the table is not unfilled, so a genome without contigs or proteins has the fingerprint of a whole one.
var neededBy = map[string][]string{
	"assembly":          {"{coord_system} WHERE attrib NOT LIKE '%sequence_level%'"},
	"gene":              {"{exon}", "{exon_transcript}", "{transcript}"},
	"transcript":        {"{gene}", "{exon}", "{exon_transcript}", "{translation}"},
	"translation":       {"{transcript} WHERE canonical_translation_id > 0", "{protein_feature}"},
	"xref":              {"{object_xref}", "{gene} WHERE display_xref_id > 0"},
	"object_xref":       {"{xref}"},
	"variation_feature": {"{allele}", "{variation}"},
}

// vitalTables are those whose queries fail while they are unfilled. A client would otherwise hear that a missense
// variant is intergenic, or that a known one is unknown. Transcripts are found through their genes.
var vitalTables = []string{"gene", "transcript", "translation", "variation"}

// An UnfilledError is the error of a query on a vital table that was unfilled when its database was opened. It is no
// [Refusal], so that no batch takes it for the fault of one element.
type UnfilledError struct{ Database, Table string }

func (e *UnfilledError) Error() string {
	return fmt.Sprintf("the table %s of %s has no rows, as during an import; after that, the operator of this server "+
		"must send SIGHUP to the origin", e.Table, e.Database)
}

// CheckFilled returns the [*UnfilledError] that a query on one of the tables would get, or nil.
func (d *Database) CheckFilled(tables ...string) error {
	for _, table := range d.unfilled {
		isAsked := slices.ContainsFunc(tables, func(name string) bool { return strings.EqualFold(name, table) })
		if isAsked && slices.Contains(vitalTables, table) {
			return &UnfilledError{Database: d.Name, Table: table}
		}
	}
	return nil
}

// lacksGeneModels reports whether the database's genes, transcripts or proteins are evidently still to come.
func (d *Database) lacksGeneModels() bool {
	return d.CheckFilled("gene", "transcript", "translation") != nil
}

// tablesToProbe returns the tables without whose rows a database gives wrong answers.
func tablesToProbe(d *Database) []string {
	if d.Owner == ancestral {
		return []string{"coord_system", "seq_region"}
	}

	switch d.Kind {
	case "otherfeatures", "cdna", "rnaseq", "vega":
		// These have the schema of core, and take their sequences from it.
		return slices.DeleteFunc(slices.Clone(loadlog.RequiredTables["core"]),
			func(table string) bool { return table == "assembly" })
	case "stable_ids":
		return []string{"species", "stable_id_lookup"}
	}
	return loadlog.RequiredTables[d.Kind]
}

// findUnfilled returns the required tables that are empty or missing, except those that evidently need no rows.
func (s *server) findUnfilled(ctx context.Context, d *Database) (unfilled []string, err error) {
	empty, err := s.findEmpty(ctx, d, tablesToProbe(d))
	if err != nil {
		return nil, err
	}

	for _, table := range empty {
		isNeeded, err := s.isNeeded(ctx, d, table)
		if err != nil {
			return nil, err
		}
		if isNeeded {
			unfilled = append(unfilled, table)
		}
	}
	return unfilled, nil
}

// findEmpty returns those of the tables that are empty or missing. A locked table is not among them, because its
// queries wait for the import that has locked it.
func (s *server) findEmpty(ctx context.Context, d *Database, tables []string) (empty []string, err error) {
	if len(tables) == 0 {
		return nil, nil
	}

	// A distant server may have a thousand databases, so one query asks for all tables of each.
	var questions []string
	for _, table := range tables {
		questions = append(questions, fmt.Sprintf("IF(EXISTS (SELECT 1 FROM {%s}), '', '%[1]s')", table))
	}

	names, outcome, err := s.probe(ctx, d, "SELECT CONCAT_WS(' ', "+strings.Join(questions, ", ")+")")
	if err != nil || outcome == foundRow {
		return strings.Fields(names), err
	}

	// One table has failed that query, and must not hide the others.
	for _, table := range tables {
		_, outcome, err := s.probe(ctx, d, "SELECT 1 FROM {"+table+"} LIMIT 1")
		if err != nil {
			return nil, err
		}
		if outcome == foundNothing {
			empty = append(empty, table)
		}
	}
	return empty, nil
}

// isNeeded reports whether an empty table should have rows.
func (s *server) isNeeded(ctx context.Context, d *Database, table string) (bool, error) {
	if neededBy[table] == nil {
		return true, nil
	}

	for _, rows := range neededBy[table] {
		_, outcome, err := s.probe(ctx, d, "SELECT 1 FROM "+rows+" LIMIT 1")
		if err != nil {
			return false, err
		}

		// A table that is locked beside an empty one is getting its rows just now.
		if outcome == foundRow || outcome == foundLock {
			return true, nil
		}
	}
	return false, nil
}

// probeOutcome tells how a probe has ended.
type probeOutcome int

const (
	foundRow     probeOutcome = iota
	foundNothing              // no row, or no such table, as before an SQL dump creates it
	foundLock                 // the query had to wait
	foundFault                // as for a table that is not granted, which a whole database may have too
)

const (
	// shortLockWait makes MariaDB give up on a locked table. If the client gave up instead, the query would go on
	// waiting there, and count against the limit of connections.
	shortLockWait = "/*M!100102 SET STATEMENT lock_wait_timeout = 1 FOR */ "
	// probeTimeout ends that wait on MySQL.
	probeTimeout = 2 * time.Second
)

// probe runs a query for one value.
func (s *server) probe(ctx context.Context, d *Database, query string) (value string, _ probeOutcome, _ error) {
	text, err := expand(query, func(table string) (string, error) { return serverTable(d.Name, table), nil })
	if err != nil {
		return "", foundFault, err
	}

	limited, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	err = s.db.QueryRowContext(limited, shortLockWait+text).Scan(&value)

	switch {
	case err == nil:
		return value, foundRow, nil
	case errors.Is(err, sql.ErrNoRows), errors.Is(err, ErrNoTable):
		return "", foundNothing, nil

	// A refused connection must not make an unfinished database pass as whole, because no SIGHUP would heal it then.
	case errors.Is(err, ErrUnavailable):
		return "", foundFault, err

	case dbserver.IsLockTimeout(err), errors.Is(err, context.DeadlineExceeded):
		return "", foundLock, nil
	}
	return "", foundFault, nil
}
