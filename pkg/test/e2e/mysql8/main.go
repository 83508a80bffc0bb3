// Command mysql8 reads NUL-terminated SQL statements from standard input, and prints those that MySQL 8 would reject.
// It finds syntax errors with Vitess's parser, and unquoted reserved words used as names.
//
// It is a module of its own, so that the parser's libraries stay out of the servers' module.
package main

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"strings"

	"vitess.io/vitess/go/vt/sqlparser"
)

func main() {
	input, err := io.ReadAll(os.Stdin)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	parser, err := sqlparser.New(sqlparser.Options{MySQLServerVersion: "8.4.0"})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	statements, refused := 0, 0
	for text := range bytes.SplitSeq(input, []byte{0}) {
		if len(bytes.TrimSpace(text)) == 0 {
			continue
		}
		statements++
		if err := check(parser, string(text)); err != nil {
			refused++
			fmt.Printf("%v in: %s\n", err, text)
		}
	}
	fmt.Printf("%d statements, %d refused\n", statements, refused)
	if refused > 0 || statements == 0 {
		os.Exit(1)
	}
}

// check returns an error if MySQL 8 would reject the statement.
func check(parser *sqlparser.Parser, text string) error {
	parsed, err := parser.Parse(text)
	if err != nil {
		return err
	}
	names := map[string]bool{}
	err = sqlparser.Walk(func(n sqlparser.SQLNode) (bool, error) {
		switch n := n.(type) {
		// MySQL's grammar has the function IF, although the word is reserved. This parser takes it for a name.
		case *sqlparser.FuncExpr:
			if n.Name.EqualString("if") {
				n.Name = sqlparser.NewIdentifierCI("built_in")
			}
		case sqlparser.IdentifierCI:
			names[n.Lowered()] = true
		case sqlparser.IdentifierCS:
			names[strings.ToLower(n.String())] = true
		}
		return true, nil
	}, parsed)
	if err != nil {
		return err
	}
	for _, word := range bareWords(text) {
		if names[word] && reserved[word] {
			return fmt.Errorf("%s is a reserved word: write `%s`", word, word)
		}
	}
	return nil
}

// bareWords lists the words of a statement that stand outside quotes and comments. A word after a period is left
// out: MySQL takes it for a name.
func bareWords(text string) (words []string) {
	inWord := func(c byte) bool {
		return c == '_' || c == '$' || (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c >= 0x80
	}

	for i := 0; i < len(text); {
		switch c := text[i]; {
		case c == '\'' || c == '"' || c == '`':
			end := strings.IndexByte(text[i+1:], c)
			if end < 0 {
				return words
			}
			i += end + 2
		case strings.HasPrefix(text[i:], "/*"):
			end := strings.Index(text[i:], "*/")
			if end < 0 {
				return words
			}
			i += end + 2
		case inWord(c):
			start := i
			for i < len(text) && inWord(text[i]) {
				i++
			}
			if start == 0 || text[start-1] != '.' {
				words = append(words, strings.ToLower(text[start:i]))
			}
		default:
			i++
		}
	}
	return words
}
