package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirrornet/pkg/test/kit/commandtest"
)

// notAdvice lists the texts that look like a recommended command, by file.
var notAdvice = map[string]string{
	// These name a flag, or the command that has made something.
	"pkg/origin/upstream/mirror/contents.go": "origin serve --upstream has filled",
	"pkg/origin/noforward.go":                "(origin serve --no-forward)",
	"pkg/origin/command/vepflags/table.go":   "which origin load --annotation writes",

	// This recognises a command that pkg/protocol/advice has built, and is never printed.
	"pkg/origin/intercept/hostroute/gaps.go": "origin load --from http",

	// An edge prints these inside a sentence. They are complete, and CheckWords checks their flags.
	"pkg/edge/settings/warnings.go":  `"origin serve --upstream %s --cache-dir DIR"`,
	"pkg/edge/settings/table.go":     "the keys of origin serve --edge-key-file",
	"pkg/edge/leader/nocatalogue.go": `"origin serve --upstream %s --cache-dir DIR"`,
}

// TestOnlyAdviceRecommends keeps commands out of other packages' messages, where TestAdvice would not run them.
// A message may name a command, or tell the user to run their own command again.
func TestOnlyAdviceRecommends(t *testing.T) {
	root := rootCommand()
	texts := commandtest.Texts(t)
	commandtest.CheckWords(t, root, texts)

	var names []string
	for _, c := range root.Commands() {
		if !slices.Contains([]string{"endpoints", "version", "man"}, c.Name()) { // no advice is needed for these
			names = append(names, c.Name())
		}
	}
	command := `origin (?:` + strings.Join(names, "|") + `)\b`
	recommends := regexp.MustCompile(command + `(?: [a-z]+)? (?:--|%)|` + command + ` [A-Z]{3}` +
		`|(?:\b[Rr]un|\b[Uu]se|\bwith|:)\s+"?` + command)
	repeats := regexp.MustCompile(command + ` again`)

	for _, text := range texts {
		value := strings.Replace(text.Value, notAdvice[text.File], "", 1)
		value = repeats.ReplaceAllString(value, "")

		if !text.IsHelp && !strings.HasPrefix(text.File, "pkg/protocol/advice/") && recommends.MatchString(value) {
			t.Errorf("%s: build this command in pkg/protocol/advice, and add a case to adviceCases: %q", text.File, text.Value)
		}
	}
}

func TestEachAdviceHasCase(t *testing.T) {
	// These read or reword a command. TestAdviceForRun and TestCommandWithDownload check them.
	covered := []string{"IsDownloadable", "WithDownload", "ForUser", "RemedyWith",
		"No", "Of", "Field", "ParseRefusal", "ForVisitor"}
	for _, c := range adviceCases {
		covered = append(covered, strings.Fields(c.covers)...)
	}

	paths, err := filepath.Glob("../../pkg/protocol/advice/*.go")
	must(t, err)

	var functions []string
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		must(t, err)

		for _, declaration := range file.Decls {
			f, isFunction := declaration.(*ast.FuncDecl)
			if isFunction && f.Name.IsExported() && f.Name.Name != "String" && !strings.HasSuffix(path, "_test.go") {
				functions = append(functions, f.Name.Name)
			}
		}
	}

	// AddDumps returns the remedy of NoDumps, so its case covers both.
	functions = slices.DeleteFunc(functions, func(name string) bool {
		what, isLack := strings.CutPrefix(name, "No")
		return isLack && slices.Contains(covered, "Add"+what)
	})

	slices.Sort(covered)
	slices.Sort(functions)
	if !slices.Equal(covered, functions) {
		t.Errorf("package advice has\n%v\nand adviceCases covers\n%v", functions, covered)
	}
}
