//go:build linux

package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
)

// mostIDs is the longest list that /table takes.
const mostIDs = 100_000

// joinInSQL gives the rows of transcriptsInSQL for the temporary table ids, in its order.
var joinInSQL = strings.NewReplacer(
	"SELECT t.stable_id", "SELECT i.id AS input, 'stable_id' AS match, t.stable_id",
	"FROM {transcript} t", "FROM temp.ids i CROSS JOIN {transcript} t ON t.stable_id = i.id",
).Replace(transcriptsInSQL)

// convert compares the conversion of shuffled transcript IDs with the same join in the sqlite3 shell.
func (b *bench) convert(ctx context.Context) error {
	if err := checkShell(); err != nil {
		return err
	}
	_, l, err := b.release(ctx, withGenes)
	if err != nil {
		return err
	}
	all, err := b.exportFromShell(ctx, l.dir, "SELECT stable_id FROM {transcript} WHERE is_current = 1 ORDER BY 1")
	if err != nil {
		return err
	}

	ids := strings.Fields(string(all.text))[1:]
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	ids = ids[:min(len(ids), mostIDs)]

	file := filepath.Join(b.dir, "ids.txt")
	if err := os.WriteFile(file, []byte(strings.Join(ids, "\n")), 0o644); err != nil {
		return err
	}
	body, err := json.Marshal(map[string][]string{"ids": ids})
	if err != nil {
		return err
	}

	// The programs take turns, so that a busy machine slows both.
	var shellRuns, originRuns []export
	for range b.starts {
		joined, err := b.exportFromShell(ctx, l.dir, "CREATE TEMP TABLE ids (id TEXT)",
			fmt.Sprintf(".import --schema temp %q ids", file), joinInSQL)
		if err != nil {
			return err
		}
		converted, err := b.exportFromOrigin(ctx, l.dir, request{path: "/table/human/transcripts", body: string(body)})
		if err != nil {
			return err
		}

		if converted.rows() != len(ids) || !bytes.Equal(converted.text, joined.text) {
			return fmt.Errorf("%w: the origin's %d rows differ from the shell's %d, or are not all %d", errWrongAnswer,
				converted.rows(), joined.rows(), len(ids))
		}
		shellRuns, originRuns = append(shellRuns, joined), append(originRuns, converted)
	}
	shell, origin := medianOf(shellRuns), medianOf(originRuns)

	t := table{title: "Converting IDs", head: []string{"Program", "Rows", "Size", "CPU", "Peak memory"},
		note: "Shuffled transcript IDs to the default columns, each time in a new process. CPU times are medians."}
	t.add(shell.cells("`sqlite3` shell")...)
	t.add(origin.cells("`/table`")...)

	fmt.Fprint(b.out, &t)
	b.wantAtMost("conversion of IDs, against the sqlite3 shell", ratio(origin.cpu, shell.cpu), 1, "×")
	return nil
}
