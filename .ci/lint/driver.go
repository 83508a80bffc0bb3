package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"runtime"
	"slices"

	"golang.org/x/tools/go/packages"
)

// Left to itself, staticcheck compiles every test, and checks a package twice: with and without its test files.
// This program therefore lists the packages for it, as a driver of go/packages. Each file is checked once, and only
// what another package imports is compiled. A driver cannot report the Go version of a module, so pass it with -go.

// driverVariable is set in the environment of the process that runs as the driver.
const driverVariable = "MIRRORNET_LINT_DRIVER"

// useDriver makes go/packages run this program to list packages.
func useDriver() error {
	self, err := os.Executable()
	if err != nil {
		return err
	}

	os.Setenv(driverVariable, "1")
	return os.Setenv("GOPACKAGESDRIVER", self)
}

// runDriver responds to one request of go/packages.
func runDriver(patterns []string, in io.Reader, out io.Writer) error {
	var request packages.DriverRequest
	err := json.NewDecoder(in).Decode(&request)
	if err != nil {
		return fmt.Errorf("cannot read the request of go/packages: %w", err)
	}

	config := packages.Config{
		Mode:       (request.Mode | packages.NeedForTest) &^ packages.NeedExportFile,
		Env:        append(request.Env, "GOPACKAGESDRIVER=off"),
		BuildFlags: request.BuildFlags,
		Tests:      request.Tests,
	}
	listed, err := packages.Load(&config, patterns...)
	if err != nil {
		return err
	}

	checked := withoutRepeats(listed)
	all := slices.Collect(packages.Postorder(checked))

	err = compileImports(config, all)
	if err != nil {
		return err
	}

	response := packages.DriverResponse{Compiler: runtime.Compiler, Arch: runtime.GOARCH, Packages: all}
	for _, p := range checked {
		response.Roots = append(response.Roots, p.ID)
	}
	return json.NewEncoder(out).Encode(response)
}

// withoutRepeats drops the generated main packages of tests, and each package whose test variant has the same files.
func withoutRepeats(listed []*packages.Package) []*packages.Package {
	dropped := map[string]bool{} // by ID

	for _, p := range listed {
		if p.ForTest == "" {
			continue
		}

		dropped[p.ForTest+".test"] = true
		if p.ForTest == p.PkgPath {
			dropped[p.PkgPath] = true
		}
	}

	return slices.DeleteFunc(listed, func(p *packages.Package) bool { return dropped[p.ID] })
}

// compileImports sets the ExportFile of each package that another one imports.
func compileImports(config packages.Config, all []*packages.Package) error {
	plain, tested := map[string]bool{}, map[string]bool{} // by import path

	for _, p := range all {
		for _, imported := range p.Imports {
			if imported.ForTest == "" {
				plain[imported.PkgPath] = true
			} else {
				tested[imported.ForTest] = true
			}
		}
	}

	compiled := map[string]*packages.Package{} // by ID

	config.Tests = false
	err := compile(config, plain, compiled)
	if err != nil {
		return err
	}

	config.Tests = true
	err = compile(config, tested, compiled)
	if err != nil {
		return err
	}

	for _, p := range all {
		found := compiled[p.ID]
		if found != nil {
			p.ExportFile, p.Errors = found.ExportFile, found.Errors
		}
	}
	return nil
}

// compile adds the packages at paths and their dependencies to compiled.
func compile(config packages.Config, paths map[string]bool, compiled map[string]*packages.Package) error {
	if len(paths) == 0 {
		return nil
	}

	config.Mode = packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedExportFile
	listed, err := packages.Load(&config, slices.Sorted(maps.Keys(paths))...)
	if err != nil {
		return err
	}

	for p := range packages.Postorder(listed) {
		compiled[p.ID] = p
	}
	return nil
}
