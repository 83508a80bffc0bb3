package main

import (
	"errors"
	"fmt"
	"go/format"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/zip"
)

// A renaming holds the old and the new path of a module.
type renaming struct{ from, to string }

// apply returns the new path of a package, and whether the package is in the module.
func (r renaming) apply(importPath string) (renamed string, ours bool) {
	if importPath != r.from && !strings.HasPrefix(importPath, r.from+"/") {
		return importPath, false
	}
	return r.to + strings.TrimPrefix(importPath, r.from), true
}

// renameModule gives the module at dir a new path. Nested modules, test data and all other text stay as they are.
func renameModule(dir, path string) error {
	names, err := downloadedFiles(dir)
	if err != nil {
		return err
	}

	r, err := rewriteGoMod(filepath.Join(dir, "go.mod"), path)
	if err != nil {
		return err
	}

	for _, name := range names {
		isSource := filepath.Ext(name) == ".go" && !slices.Contains(strings.Split(name, "/"), "testdata")
		if !isSource {
			continue
		}

		if err := r.rewriteImports(dir, name); err != nil {
			return err
		}
	}
	return nil
}

// downloadedFiles lists the files that Go puts into the module's zip file, by their paths below dir.
//
// It fails if Go would omit anything but a nested module. A program that embeds a folder would still compile without
// such a file, and fail only when it runs.
func downloadedFiles(dir string) ([]string, error) {
	relative := func(name string) string { return strings.TrimPrefix(name, dir+"/") }

	checked, err := zip.CheckDir(dir)
	if err != nil && len(checked.Invalid) == 0 {
		return nil, err
	}

	var faults []error
	for _, file := range slices.Concat(checked.Invalid, checked.Omitted) {
		if isNestedModule(file.Path) {
			continue
		}
		faults = append(faults, fmt.Errorf("%s: go install cannot download it (%w); rename, replace or remove it",
			relative(file.Path), file.Err))
	}

	var names []string
	for _, name := range checked.Valid {
		names = append(names, relative(name))
	}
	return names, errors.Join(faults...)
}

func isNestedModule(name string) bool {
	info, err := os.Lstat(name)
	if err != nil || !info.IsDir() {
		return false
	}

	_, err = os.Stat(filepath.Join(name, "go.mod"))
	return err == nil
}

// rewriteGoMod writes path into the module line, and into the tool lines that name the module's own packages.
func rewriteGoMod(name, path string) (renaming, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return renaming{}, err
	}
	file, err := modfile.Parse("go.mod", text, nil)
	if err != nil {
		return renaming{}, err
	}

	if len(file.Replace) > 0 || len(file.Exclude) > 0 {
		return renaming{}, errors.New("go.mod: go install refuses replace and exclude directives; remove them")
	}

	r := renaming{from: modfile.ModulePath(text), to: path}
	err = file.AddModuleStmt(path)

	for _, tool := range slices.Clone(file.Tool) {
		if renamed, ours := r.apply(tool.Path); ours {
			err = errors.Join(err, file.DropTool(tool.Path), file.AddTool(renamed))
		}
	}
	if err != nil {
		return renaming{}, err
	}

	file.Cleanup()
	return r, os.WriteFile(name, modfile.Format(file.Syntax), 0o644)
}

// rewriteImports renames the imports of one Go file, and sorts them again as gofmt does.
func (r renaming) rewriteImports(dir, name string) error {
	text, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		return err
	}

	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, name, text, parser.ImportsOnly)
	if err != nil {
		return err
	}

	changed := false
	for _, spec := range slices.Backward(file.Imports) { // a replacement moves all text after it
		importPath, _ := strconv.Unquote(spec.Path.Value) // the parser has checked it

		if renamed, ours := r.apply(importPath); ours {
			start := positions.Position(spec.Path.Pos()).Offset
			text = slices.Replace(text, start, start+len(spec.Path.Value), []byte(strconv.Quote(renamed))...)
			changed = true
		}
	}
	if !changed {
		return nil
	}

	if text, err = format.Source(text); err != nil {
		return fmt.Errorf("%s:%w", name, err)
	}
	return os.WriteFile(filepath.Join(dir, name), text, 0o644)
}
