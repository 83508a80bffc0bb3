package settings

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"mirrornet/pkg/util/cli"

	"go.yaml.in/yaml/v4"

	"mirrornet/pkg/util/textfile"
)

// load decodes YAML, and adds the paths of its values to isSet. If that fails and the text has non-breaking spaces, it
// retries with plain spaces.
func (doc *document) load(data []byte, isSet map[string]bool) error {
	before := *doc
	err := yaml.Load(data, doc, yaml.WithKnownFields())

	if plain, held := textfile.PlainSpaces(data); err != nil && held {
		*doc, data = before, plain
		err = yaml.Load(data, doc, yaml.WithKnownFields())
	}

	var tree map[string]any
	_ = yaml.Load(data, &tree) // err has the cause
	notePaths(tree, "", isSet)
	return err
}

// notePaths adds the paths of a mapping's values to isSet. A key without a value sets nothing.
func notePaths(tree map[string]any, prefix string, isSet map[string]bool) {
	for key, value := range tree {
		if section, isSection := value.(map[string]any); isSection {
			notePaths(section, prefix+key+".", isSet)
		} else if value != nil {
			isSet[prefix+key] = true
		}
	}
}

// clean trims spaces and typographic quotes from all values, and schemes from memcached addresses.
// The memcached server "none" becomes an empty list.
func (doc *document) clean() {
	for _, s := range doc.all() {
		switch v := s.value.(type) {
		case *string:
			*v = textfile.Value(*v)
		case *[]string:
			for i, text := range *v {
				(*v)[i] = textfile.Value(text)
			}
		}
	}
	for i, server := range doc.Cache.Memcached {
		doc.Cache.Memcached[i] = memcachedServer(server)
	}

	if servers := doc.Cache.Memcached; len(servers) == 1 && strings.EqualFold(servers[0], "none") {
		doc.Cache.Memcached = nil
	}
}

// similar returns the valid key that differs from key only in case or in using underscores for hyphens. It returns ""
// if there is no such key.
func similar(key string) string {
	key = strings.ReplaceAll(key, "-", "_")
	var doc document
	for _, s := range doc.all() {
		for part := range strings.SplitSeq(s.path, ".") {
			if strings.EqualFold(part, key) {
				return part
			}
		}
	}
	return ""
}

// parseBool parses a boolean, including the spellings that YAML allows.
func parseBool(text string) (value, ok bool) {
	switch strings.ToLower(text) {
	case "true", "t", "1", "yes", "y", "on":
		return true, true
	case "false", "f", "0", "no", "n", "off":
		return false, true
	}
	return false, false
}

// read parses the content of edge.yaml into doc, and adds the paths of its values to isSet. It resolves relative paths
// against the file's folder.
func (doc *document) read(file string, data []byte, isSet map[string]bool) (problems cli.Problems) {
	data, err := textfile.Decode(data)
	if err != nil {
		return cli.Problems{file + ": " + err.Error()}
	}

	err = doc.load(data, isSet)
	doc.clean()

	if many, ok := errors.AsType[*yaml.LoadErrors](err); ok {
		for _, e := range many.Errors {
			problems = append(problems, yamlProblem(file, e))
		}
	} else if one, ok := errors.AsType[*yaml.LoadError](err); ok {
		problems = cli.Problems{yamlProblem(file, one)}
	} else if err != nil {
		problems = cli.Problems{file + ": " + err.Error()}
	}

	for _, s := range doc.all() {
		if v, ok := s.value.(*string); ok && s.kind.isPath() && *v != "" && !filepath.IsAbs(*v) {
			*v = filepath.Join(filepath.Dir(file), *v)
		}
	}
	for i, m := range doc.Cache.Memcached {
		if strings.Contains(m, "/") && !filepath.IsAbs(m) {
			doc.Cache.Memcached[i] = filepath.Join(filepath.Dir(file), m)
		}
	}

	return problems
}

var (
	unknownField = regexp.MustCompile(`^field (\S+) not found in type .*$`)
	wrongType    = regexp.MustCompile("(?s)^cannot construct !!(\\S+)( `.*`)? into (.+)$")
)

// yamlProblem rewrites a YAML error so that it names the position and the remedy.
func yamlProblem(file string, e *yaml.LoadError) string {
	what := e.Message
	if m := unknownField.FindStringSubmatch(what); m != nil {
		what = fmt.Sprintf("%s is not a setting of edge.yaml here; remove it or correct its name", m[1])
		if startsWithDigit := m[1][0] >= '0' && m[1][0] <= '9'; startsWithDigit { // as in {per_hour: 55,000}
			what = fmt.Sprintf("the comma before %s ends the value; write numbers without separators, like 55000", m[1])
		}
		if name := similar(m[1]); name != "" && name != m[1] {
			what = fmt.Sprintf("%s is not a setting of edge.yaml; write %s", m[1], name)
		}
	} else if m := wrongType.FindStringSubmatch(what); m != nil {
		found, want := "one value"+m[2], "keys and values, like {key: value}"
		switch m[1] {
		case "seq":
			found = "a list"
		case "map":
			found = "keys and values"
		}
		switch m[3] {
		case "string":
			want = "one value"
		case "[]string":
			want = "a list of values, like [a, b]"
		case "bool":
			want = "true or false, without quotes"
		}
		what = fmt.Sprintf("found %s; write %s", found, want)
	} else if strings.Contains(what, "no documents in stream") {
		return file + ":1:1: the file is empty; write at least node, region, regions, listen and origins"
	} else if strings.Contains(what, "single document, found multiple") {
		return file + ": a second document follows ---; keep one document in the file"
	} else if !strings.Contains(what, "already defined") && !strings.Contains(what, "unknown anchor") {
		what += "; check the indentation (spaces, no tabs), the brackets and the quotes around here"
	}

	return fmt.Sprintf("%s:%d:%d: %s", file, e.Mark.Line, e.Mark.Column, what)
}
