package vepcache

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"mirrornet/pkg/genome/genomedb/memory"
	"mirrornet/pkg/util/textfile"
)

// Kind is the transcript set of a cache.
type Kind string

// The kinds of caches. Merged has both Ensembl and RefSeq transcripts.
const (
	Ensembl Kind = ""
	RefSeq  Kind = "refseq"
	Merged  Kind = "merged"
)

// Options configures Open.
type Options struct {
	// Species and Assembly, if set, must match the cache, such as homo_sapiens and GRCh38.
	Species, Assembly string
	// Memory limits the loaded data, in bytes. If it is 0, only the budget of package memory limits them.
	Memory int64
	// Skipped, if not nil, is called for each invalid transcript.
	Skipped func(error)
}

// Info describes a cache.
type Info struct {
	Folder   string
	Species  string
	Assembly string
	Release  string // Ensembl release, from the folder name
	Kind     Kind
	// Sources holds the versions of the cache's data sources, such as dbSNP: 156.
	Sources map[string]string
	// Regulation and Variants report whether the cache has regulatory features and known variants.
	Regulation, Variants bool
	// SIFT and PolyPhen report whether it has the predictions of these programs.
	SIFT, PolyPhen bool
	// Corrected reports whether the RefSeq transcripts have their own sequences, from their alignments to the genome.
	Corrected bool
	// Columns holds the names of the known variants' columns, among them the populations.
	Columns []string
}

// Cache is an open cache folder. It is safe for concurrent use.
type Cache struct {
	info     Info
	opened   fs.FileInfo // of info.txt
	skipped  func(error)
	interval int // bases per file
	columns  columns
	tabix    bool // known variants are in one file for each chromosome
	names    names
	memory   *memory.LRU[key]
	bins     *memory.LRU[key] // known variants of indexed files; apart, so that they do not evict transcripts
	loading  chan struct{}    // limits concurrent loads, which take five times the file size each
}

// Find returns the caches in folder and up to two levels below it.
func Find(folder string) ([]string, error) {
	if info, err := os.Stat(folder); err != nil {
		return nil, err
	} else if info.IsDir() {
		if _, err := os.ReadDir(folder); err != nil { // Glob ignores permission errors
			return nil, err
		}
	}
	var found []string
	for _, below := range []string{".", "*", "*/*"} {
		found = append(found, foldersIn(folder, below)...)
	}
	if len(found) == 0 {
		return nil, fmt.Errorf("%s holds no VEP cache: %s", folder, advice(folder))
	}
	return found, nil
}

func foldersIn(folder, below string) (found []string) {
	files, _ := filepath.Glob(filepath.Join(folder, below, "info.txt"))
	for _, file := range files {
		found = append(found, filepath.Dir(file))
	}
	return found
}

// advice suggests a remedy for a folder without a cache.
func advice(folder string) string {
	if packed, _ := filepath.Glob(filepath.Join(folder, "*_vep_*.tar.gz")); len(packed) > 0 {
		return fmt.Sprintf("unpack %s there with tar -xzf", packed[0])
	}
	if strings.HasSuffix(folder, ".tar.gz") {
		return "unpack it with tar -xzf, and name the folder that it was unpacked in"
	}
	if deep := append(foldersIn(folder, "*/*/*"), foldersIn(folder, "*/*/*/*")...); len(deep) > 0 {
		return "name " + filepath.Dir(filepath.Dir(deep[0])) + ", which contains caches"
	}
	for _, above := range []string{"..", "../.."} {
		if found := foldersIn(folder, above); len(found) > 0 {
			return fmt.Sprintf("name %s, which is a cache", found[0])
		}
	}
	return "name a folder such as homo_sapiens/110_GRCh38, which has a file info.txt"
}

// Open opens a cache folder. Errors include a remedy.
func Open(folder string, o Options) (*Cache, error) {
	file := filepath.Join(folder, "info.txt")
	opened, _ := os.Stat(file)
	text, err := textfile.Read(file)
	if errors.Is(err, fs.ErrNotExist) {
		if found, _ := Find(folder); len(found) > 0 {
			return nil, fmt.Errorf("%s is not a single VEP cache: name one of %s", folder, strings.Join(found, ", "))
		}
		return nil, fmt.Errorf("%s is not a VEP cache: it has no file info.txt. Name a folder such as "+
			"homo_sapiens/110_GRCh38", folder)
	}
	if err != nil {
		return nil, err
	}
	c := &Cache{skipped: o.Skipped, interval: 1_000_000, loading: make(chan struct{}, runtime.GOMAXPROCS(0)),
		opened: opened}
	c.info = Info{Folder: folder, Sources: map[string]string{}}
	c.parsePath(folder)
	if err := c.read(string(text)); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if o.Species != "" && !strings.EqualFold(o.Species, c.info.Species) {
		return nil, fmt.Errorf("%s is a VEP cache of %s, not of %s: name the folder of that species", folder,
			c.info.Species, o.Species)
	}
	if o.Assembly != "" && !strings.EqualFold(o.Assembly, c.info.Assembly) {
		return nil, fmt.Errorf("%s is a VEP cache for the assembly %s, not for %s: get the one for %[3]s", folder,
			c.info.Assembly, o.Assembly)
	}
	if c.names, err = readNames(folder); err != nil {
		return nil, err
	}

	c.limitMemory(o.Memory)
	return c, nil
}

// limitMemory creates the caches. limit is [Options.Memory].
func (c *Cache) limitMemory(limit int64) {
	if limit == 0 {
		_, budget := memory.Usage()
		c.memory, c.bins = new(memory.LRU[key]), memory.New[key](budget/8)
		return
	}

	if c.tabix {
		c.bins = memory.New[key](limit / 8)
		limit -= limit / 8
	}
	c.memory = memory.New[key](limit)
}

// unchanged returns an error if the cache was replaced or removed after Open. Otherwise a missing file would look like
// an interval without genes.
func (c *Cache) unchanged() error {
	file := filepath.Join(c.info.Folder, "info.txt")
	if now, err := os.Stat(file); err != nil || now.Size() != c.opened.Size() || !now.ModTime().Equal(c.opened.ModTime()) {
		return fmt.Errorf("the VEP cache in %s was replaced or removed while it was in use: restart origin serve, and "+
			"unpack a new cache into a folder of its own", c.info.Folder)
	}
	return nil
}

// Info returns the cache's description.
func (c *Cache) Info() Info { return c.info }

// parsePath derives the species, kind, release and assembly from a path such as homo_sapiens_refseq/110_GRCh38.
func (c *Cache) parsePath(folder string) {
	if whole, err := filepath.Abs(folder); err == nil {
		folder = whole
	}
	c.info.Release, c.info.Assembly, _ = strings.Cut(filepath.Base(folder), "_")
	c.info.Species = filepath.Base(filepath.Dir(folder))
	for _, kind := range []Kind{RefSeq, Merged} {
		if species, ok := strings.CutSuffix(c.info.Species, "_"+string(kind)); ok {
			c.info.Species, c.info.Kind = species, kind
		}
	}
}

// read parses info.txt, which has a tab-separated name and value on each line.
func (c *Cache) read(text string) error {
	number := 0
	for line := range strings.Lines(text) {
		number++
		name, value, ok := strings.Cut(strings.TrimRight(line, "\r\n"), "\t")
		if strings.HasPrefix(line, "#") || strings.TrimSpace(line) == "" || value == "-" {
			continue
		}
		if !ok {
			return fmt.Errorf("line %d has no tab: write a name, a tab and a value", number)
		}

		switch source, ok := strings.CutPrefix(name, "source_"); {
		case ok:
			c.info.Sources[source] = value
		case name == "species":
			c.info.Species = strings.TrimSuffix(strings.TrimSuffix(value, "_refseq"), "_merged")
		case name == "assembly":
			c.info.Assembly = value
		case name == "regulatory":
			c.info.Regulation = value != "" && value != "0"
		case name == "sift":
			c.info.SIFT = value != "" && value != "0"
		case name == "polyphen":
			c.info.PolyPhen = value != "" && value != "0"
		case name == "variation_cols":
			var err error
			if c.columns, err = readColumns(strings.Split(value, ",")); err != nil {
				return fmt.Errorf("line %d: %w", number, err)
			}
			c.info.Variants, c.info.Columns = true, c.columns.names
		case name == "bam":
			c.info.Corrected = value != "" && value != "0"
		case name == "var_type":
			c.tabix = value == "tabix"
		case name == "serialiser_type" && value != "storable":
			return fmt.Errorf("the cache is stored as %s: download Ensembl's cache, which is "+
				"stored as storable", value)
		case name == "cache_region_size":
			n, err := strconv.Atoi(value)
			if err != nil || n < 1000 || n > 1<<30 {
				return fmt.Errorf("line %d: cache_region_size is %q; write a number of bases, such as 1000000", number, value)
			}
			c.interval = n
		}
	}

	return nil
}

// names maps chromosome names and synonyms to folders.
type names map[string]string

// readNames lists the chromosome folders and adds their synonyms from chr_synonyms.txt.
func readNames(folder string) (names, error) {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return nil, err
	}

	n := names{}
	for _, e := range entries {
		if e.IsDir() || e.Type()&fs.ModeSymlink != 0 {
			n[e.Name()] = e.Name()
		}
	}
	if len(n) == 0 {
		return nil, fmt.Errorf("%s has no chromosomes: unpack the VEP cache again", folder)
	}

	own := slices.Sorted(maps.Keys(n))

	file := filepath.Join(folder, "chr_synonyms.txt")
	text, err := textfile.Read(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	for line := range strings.Lines(string(text)) {
		a, b, ok := strings.Cut(strings.TrimRight(line, "\r\n"), "\t")
		if !ok {
			continue
		}
		for _, pair := range [][2]string{{a, b}, {b, a}} {
			if _, taken := n[pair[0]]; !taken && slices.Contains(own, pair[1]) {
				n[pair[0]] = pair[1]
			}
		}
	}

	return n, nil
}

// folder returns a chromosome's folder, or "" if the cache lacks it.
func (n names) folder(name string) string {
	if f, ok := n[name]; ok {
		return f
	}
	if len(name) > 3 && strings.EqualFold(name[:3], "chr") {
		name = name[3:]
		if name == "M" {
			name = "MT"
		}
		return n[name]
	}
	return n["chr"+name]
}
