package settings

import (
	"fmt"
	"maps"
	"os"

	"mirrornet/pkg/util/cli"
)

// ownSettings are what a node's file, variables and flags say. They are immutable, so a revision of the network finds
// them as the last reload has read them.
type ownSettings struct {
	doc       document
	file      string            // empty if there is none
	isSet     map[string]bool   // by path; also true for an empty value
	variables map[string]string // maps a setting's path to the environment variable that set it
	problems  cli.Problems      // of values that could not be read

	reread func() (*ownSettings, error)
}

// readOwn merges the built-in defaults, the file, the environment and the flags, in rising order of precedence. It
// fails only if it cannot read the file.
func readOwn(file string, lookupEnv func(string) (string, bool), flags map[string]string) (*ownSettings, error) {
	own := &ownSettings{doc: builtIn(), file: file, isSet: map[string]bool{}, variables: map[string]string{}}
	own.reread = func() (*ownSettings, error) { return readOwn(file, lookupEnv, flags) }

	if file != "" {
		data, err := os.ReadFile(file)
		if err != nil {
			return nil, Errors{Errorf("", "%v; name an existing file with --config", err)}
		}
		own.problems = own.doc.read(file, data, own.isSet)
	}

	for _, s := range own.doc.all() {
		if text, ok := lookupEnv(s.env()); ok {
			own.setByVariable(s, text)
		}
		if text, ok := flags[s.flag()]; ok {
			delete(own.variables, s.path)
			own.set(s, "--"+s.flag(), text)
		}
	}

	_, adminFlag := flags["admin-listen"]
	own.doc.setStandaloneDefaults(file != "" || adminFlag || own.variables["admin.listen"] != "")
	own.doc.Operator.setDefaults(file)
	own.doc.clean()
	return own, nil
}

func (own *ownSettings) setByVariable(s setting, text string) {
	own.variables[s.path] = s.env()

	inQuotes := len(text) >= 2 && text[0] == text[len(text)-1] && (text[0] == '"' || text[0] == '\'')
	if !inQuotes {
		own.set(s, s.env(), text)
		return
	}

	if s.path == "geo.update" { // its URL may hold credentials
		text = text[:1] + "…" + text[:1]
	}
	own.problems = append(own.problems,
		fmt.Sprintf("%s: the value %s is in quotes, which docker's --env-file keeps; remove them", s.env(), text))
}

// set takes a value from a flag or a variable, which source names.
func (own *ownSettings) set(s setting, source, text string) {
	own.isSet[s.path] = true
	if err := s.set(text); err != nil {
		own.problems = append(own.problems, fmt.Sprintf("%s: %v", source, err))
	}
}

// config lays the node's settings over the network's, and parses the result. It reports the problems of the settings
// for which matters returns true.
func (own *ownSettings) config(network networkLayer, matters func(path string) bool) (Config, error) {
	doc := own.doc
	sources := maps.Clone(own.variables)
	unread := append(own.fill(&doc, network, sources), own.problems...)

	c, problems := doc.parse(matters)
	c.File = own.file
	c.own = own
	c.network = network.defaults
	c.sources = sources

	// A setting that could not be read would be reported as missing too.
	if len(unread) > 0 {
		return c, ofFiles(unread...)
	}
	if len(problems) == 0 {
		return c, nil
	}

	for i, problem := range problems {
		problems[i] = c.withSource(problem, own.file)
	}
	return c, problems
}

func everySetting(string) bool { return true }
