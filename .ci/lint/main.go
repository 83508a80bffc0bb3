// Lint runs the checks of go vet and of staticcheck in one process, which reads each dependency once.
// It takes the flags of staticcheck. Its folder begins with a dot, so ./... does not compile staticcheck.
package main

import (
	"go/build"
	"log"
	"os"
	"path/filepath"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/suite/vet"
	"honnef.co/go/tools/lintcmd"
	"honnef.co/go/tools/simple"
	"honnef.co/go/tools/staticcheck"
	"honnef.co/go/tools/stylecheck"
	"honnef.co/go/tools/unused"
)

func main() {
	log.SetFlags(0)

	if os.Getenv(driverVariable) != "" {
		err := runDriver(os.Args[1:], os.Stdin, os.Stdout)
		if err != nil {
			log.Fatal(err)
		}
		return
	}

	err := useDriver()
	if err != nil {
		log.Fatal(err)
	}
	lint()
}

func lint() {
	cmd := lintcmd.NewCommand("lint")
	cmd.ParseFlags(os.Args[1:])

	cmd.AddAnalyzers(simple.Analyzers...)
	cmd.AddAnalyzers(staticcheck.Analyzers...)
	cmd.AddAnalyzers(stylecheck.Analyzers...)
	cmd.AddAnalyzers(unused.Analyzer)
	for _, a := range vet.Suite { // the list that cmd/vet runs
		cmd.AddBareAnalyzers(withFiles(a))
	}

	cmd.Run()
}

// withFiles gives an analyzer what go vet gives it and staticcheck's runner does not:
// file contents, and the names of files that build constraints leave out.
func withFiles(a *analysis.Analyzer) *analysis.Analyzer {
	wrapped := *a
	wrapped.Run = func(pass *analysis.Pass) (any, error) {
		p := *pass
		p.ReadFile = os.ReadFile
		if a.Name == "buildtag" || a.Name == "directive" {
			dir := filepath.Dir(pass.Fset.File(pass.Files[0].FileStart).Name())
			found, _ := build.ImportDir(dir, 0) // on an error, it still lists the files
			for _, name := range append(found.IgnoredGoFiles, found.IgnoredOtherFiles...) {
				p.IgnoredFiles = append(p.IgnoredFiles, filepath.Join(dir, name))
			}
		}
		return a.Run(&p)
	}
	return &wrapped
}
