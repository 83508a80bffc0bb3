package mariadbtest

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

func (s *Server) log() string { return filepath.Join(s.dir, "statements.log") }

// LogStatements marks the start of the log that Statements returns.
func (s *Server) LogStatements() error {
	log, err := os.Stat(s.log())
	if err == nil {
		s.logged = log.Size()
	}
	return err
}

// entry matches the start of a log entry: time, connection and command.
var entry = regexp.MustCompile(`(?m)^(?:\d{6} +[\d:]+)?\t+ *\d+ ([A-Z]\w+(?: \w+)?)\t`)

var (
	texts   = regexp.MustCompile(`'(?:[^'\\]|''|\\.)*'`)
	numbers = regexp.MustCompile(`\b\d+\b`)
	lists   = regexp.MustCompile(`(\('?1?'?)(?:, ?'?1?'?)+\)`)
)

// Statements returns the statements run since LogStatements. Statements that differ only in their values are listed
// once.
func (s *Server) Statements() ([]string, error) {
	log, err := os.ReadFile(s.log())
	if err != nil {
		return nil, err
	}
	log = log[s.logged:]
	seen := map[string]string{}
	starts := entry.FindAllSubmatchIndex(log, -1)
	for i, at := range starts {
		end := len(log)
		if i+1 < len(starts) {
			end = starts[i+1][0]
		}
		if command := string(log[at[2]:at[3]]); command == "Query" || command == "Execute" {
			text := string(log[at[1]:end])
			form := lists.ReplaceAllString(numbers.ReplaceAllString(texts.ReplaceAllString(text, "''"), "1"), "$1)")
			seen[form] = text
		}
	}
	return slices.Sorted(maps.Values(seen)), nil
}
