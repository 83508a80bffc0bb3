package region

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// maxFile is the maximum file size in bytes.
const maxFile = 1 << 20

// Load reads and validates the .yaml and .yml files in dir. Extensions are case-insensitive. An error is of type
// [Problems] and covers all files.
func Load(dir string) (*Map, error) {
	return parse(dir, read(dir))
}

func readFile(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	// Reading a FIFO or a device could block forever.
	if info, err := f.Stat(); err != nil {
		return nil, err
	} else if !info.Mode().IsRegular() {
		return nil, errors.New("not a regular file")
	}
	data, err := io.ReadAll(io.LimitReader(f, maxFile+1))
	if err == nil && len(data) > maxFile {
		err = fmt.Errorf("longer than %d bytes", maxFile)
	}
	return data, err
}

// parse checks the files as one set.
func parse(dir string, files []file) (*Map, error) {
	var problems Problems
	var set set

	for _, f := range files {
		name, extension := f.name()
		isNetwork := name == "network"
		var more Problems
		switch {
		case f.path == dir:
			return nil, Problems{{File: dir, Line: 1, Col: 1, What: "cannot be read: " + reason(f.err),
				Advice: "name a folder of region files", denied: os.IsPermission(f.err)}}
		case f.nested:
			set.notes = append(set.notes, f.nestedNote(dir))
		case !isYAML(extension):
			set.unread = append(set.unread, Problem{File: f.path, Line: 1, Col: 1,
				What:   "this looks like a region file, but is ignored because of its extension",
				Advice: fmt.Sprintf("name it %s.yaml, or move it out of the folder", name)})
		case isNetwork && set.network.file != "":
			more = Problems{{File: f.path, Line: 1, Col: 1, What: "the network's settings are in " + set.network.file + " too",
				Advice: "keep one of the two files"}}
		case f.err != nil:
			more = Problems{{File: f.path, Line: 1, Col: 1, What: "cannot be read: " + reason(f.err),
				Advice: "fix or remove it", denied: os.IsPermission(f.err)}}
			// Record the unreadable file, so that it is not reported as missing too.
			if isNetwork {
				set.network = parsed[Network]{file: f.path}
			} else {
				set.regions = append(set.regions, parsed[Region]{value: Region{Name: name}, file: f.path})
			}
		case isNetwork:
			set.network, more = parseNetwork(f.path, f.data)
			set.notes = append(set.notes, set.network.notes...)
		default:
			var p parsed[Region]
			p, more = parseRegion(name, f.path, f.data)
			set.regions = append(set.regions, p)
			set.notes = append(set.notes, p.notes...)
		}
		problems = append(problems, more...)
	}

	if set.network.file == "" {
		problems = append(problems, Problem{File: filepath.Join(dir, "network.yaml"), Line: 1, Col: 1,
			What:   "the file is missing",
			Advice: "write canonical: [https://rest.example.org] and home: (a region's name)"})
	}
	return set.build(problems)
}

// reason returns the text of err without its path.
func reason(err error) string {
	if e, ok := errors.AsType[*os.PathError](err); ok {
		return e.Err.Error()
	}
	return err.Error()
}

// A set holds the parsed files that make up one Map.
type set struct {
	regions []parsed[Region]
	network parsed[Network]
	unread  Problems // misnamed region files
	notes   Problems // likely slips
}

// build validates the relations between files. If there are no problems, it returns the Map.
func (s *set) build(problems Problems) (*Map, error) {
	slices.SortStableFunc(s.regions, func(a, b parsed[Region]) int {
		return strings.Compare(string(a.value.Name), string(b.value.Name))
	})
	m := &Map{byHost: map[string]host{}, network: s.network.value}
	problems = append(problems, s.hosts(m.byHost)...)
	problems = append(problems, s.parents()...)
	if n := s.network; n.validYAML && n.value.Home != "" && s.find(n.value.Home) < 0 {
		problems = append(problems, n.problem("home", fmt.Sprintf("home %q is not a region", n.value.Home),
			s.suggestRegion(n.value.Home)))
	}
	if len(problems) > 0 {
		return nil, slices.Concat(problems, s.unread, s.notes).err() // a misnamed file or a slip may be the cause
	}
	m.unread = s.unread
	m.notes = s.notes
	text := s.network.value.Text()
	for _, p := range s.regions {
		m.regions = append(m.regions, p.value)
		text += "--- " + string(p.value.Name) + "\n" + p.value.Text()
	}
	m.revision = digest(text)
	return m, nil
}

// hosts fills byHost and reports duplicate hostnames. Ports are ignored, because requests are matched by
// hostname.
func (s *set) hosts(byHost map[string]host) (problems Problems) {
	owner := map[string]string{}
	take := func(name string, h host, description string) string {
		if first, taken := owner[name]; taken {
			return fmt.Sprintf("hostname %s is already used by %s", name, first)
		}
		owner[name], byHost[name] = description, h
		return ""
	}
	const advice = "give each its own hostname (ports do not tell them apart)"

	for i, url := range s.network.value.Canonical {
		key := fmt.Sprintf("canonical[%d]", i)
		if what := take(hostname(url), host{kind: Canonical}, "the canonical URL "+url); what != "" {
			problems = append(problems, s.network.problem(key, what, advice))
		}
	}

	for i, p := range s.regions {
		if i > 0 && s.regions[i-1].value.Name == p.value.Name {
			problems = append(problems, p.problem("", fmt.Sprintf("region %s is given twice, in %s too", p.value.Name,
				s.regions[i-1].file), "keep one"))
			continue
		}
		if p.value.URL == "" {
			continue // reported by the parser
		}

		what := take(hostname(p.value.URL), host{kind: Regional, name: p.value.Name}, "region "+string(p.value.Name))
		if what != "" {
			problems = append(problems, p.problem("url", what, advice))
		}
	}

	for _, d := range s.network.value.Datasets {
		for i, name := range d.Hostnames {
			what := take(name, host{kind: Canonical, dataset: d.Name}, "dataset "+string(d.Name))
			if what != "" {
				key := fmt.Sprintf("datasets.%s.hostnames[%d]", d.Name, i)
				problems = append(problems, s.network.problem(key, what, advice))
			}
		}
	}
	return problems
}

// parents reports unknown parents, and each cycle once.
func (s *set) parents() (problems Problems) {
	inCycle := map[Name]bool{}
	for _, p := range s.regions {
		parent := p.value.Parent
		if parent == "" {
			continue
		}
		if s.find(parent) < 0 {
			problems = append(problems, p.problem("parent", fmt.Sprintf("parent %q is not a region", parent),
				s.suggestRegion(parent)))
			continue
		}

		path := []string{string(p.value.Name)}
		for at := parent; at != "" && !inCycle[at] && len(path) <= len(s.regions); {
			path = append(path, string(at))
			if at == p.value.Name {
				for _, n := range path {
					inCycle[Name(n)] = true
				}
				problems = append(problems, p.problem("parent", "parents form a cycle: "+strings.Join(path, " → "),
					"remove parent from one of them"))
				break
			}
			i := s.find(at)
			if i < 0 {
				break
			}
			at = s.regions[i].value.Parent
		}
	}

	return problems
}

func (s *set) find(name Name) int {
	return slices.IndexFunc(s.regions, func(p parsed[Region]) bool { return p.value.Name == name })
}

// suggestRegion returns the advice for an unknown region name.
func (s *set) suggestRegion(wrong Name) string {
	var names []string
	for _, p := range s.regions {
		names = append(names, string(p.value.Name))
	}
	switch near := nearest(string(wrong), names); {
	case near != "":
		return "write " + near
	case len(names) == 0:
		return "write a region's file first, such as europe.yaml"
	case len(names) > 8:
		names = append(names[:8], "…")
	}
	return "write one of " + strings.Join(names, ", ")
}

func (p parsed[T]) problem(key, what, advice string) Problem {
	at := p.at[key]
	return Problem{File: p.file, Line: max(at.line, 1), Col: max(at.col, 1), What: what, Advice: advice}
}
