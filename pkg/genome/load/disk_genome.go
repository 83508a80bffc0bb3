package load

import (
	"bytes"
	"maps"
	"os"
	"slices"

	"github.com/klauspost/compress/gzip"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load/vcfscan"
)

// EstimateGenome returns the disk space that [Genome] needs. toFetch gives the sizes of the input files that have not
// been downloaded yet, by path; -1 means unknown. The result does not include the space of those files themselves.
func EstimateGenome(c GenomeConfig, toFetch map[string]int64) (Disk, error) {
	if err := checkLocalInputs(c, toFetch); err != nil {
		return Disk{}, err
	}
	if err := c.checkSequences(); err != nil {
		return Disk{}, err
	}

	e := newGenomeEstimate(c, toFetch)
	for _, path := range c.fastaFiles() {
		e.addSequences(path)
	}
	e.addVariants(c.variantFiles())
	for _, path := range c.annotationFiles() {
		e.addAnnotation(path)
	}
	for _, path := range c.xrefFiles() {
		e.addXrefs(path)
	}

	if id, keeps := c.keeperOfVariants(); keeps {
		kept := keptVariantBytes(c.DB, id.Name)

		// With new files, the rows of the others are sorted again.
		if len(c.variantFiles()) > 0 {
			kept += sortedVariants * kept
		}
		e.disk.add(0, float64(kept))
	}
	return e.finish(), nil
}

// checkLocalInputs makes the first checks of [Genome], except for the files that are still to fetch.
func checkLocalInputs(c GenomeConfig, toFetch map[string]int64) error {
	if err := c.check(); err != nil {
		return err
	}

	for _, path := range []*string{&c.Annotation, &c.FASTA, &c.Proteins, &c.Descriptions, &c.Xrefs, &c.Variants} {
		if _, remote := toFetch[*path]; remote {
			*path = ""
		}
	}

	c.MoreXrefs = slices.DeleteFunc(slices.Clone(c.MoreXrefs), func(path string) bool {
		_, remote := toFetch[path]
		return remote
	})

	g := genomeLoader{loader: newLoader(Config{DB: c.DB}), config: c}
	return g.measureInputs()
}

// genomeEstimate adds up the space for the input files of a genome.
type genomeEstimate struct {
	config  GenomeConfig
	toFetch map[string]int64
	compact bool
	disk    Disk

	variantChunks int64
	keptDownloads int64 // the bytes of those that the folder takes over
}

// sortedVariants is the number of bytes that wait in the sorters, for each stored byte of a variation database.
const sortedVariants = 2

func newGenomeEstimate(c GenomeConfig, toFetch map[string]int64) *genomeEstimate {
	e := &genomeEstimate{config: c, toFetch: c.Downloads.Sizes(), compact: folder.Is(c.DB)}
	maps.Copy(e.toFetch, toFetch)
	return e
}

// finish adds the downloads of URLs, and what depends on the target.
func (e *genomeEstimate) finish() Disk {
	e.disk.Download = e.config.Downloads.Missing()
	e.disk.Needed += e.disk.Download
	e.disk.Stored += e.keptDownloads

	e.disk.addTarget(e.config.DB, e.config.Replace, nil)
	return e.disk
}

// measure returns the size of a file, and its start. A file on a site has no text yet, and gets the usual expansion.
func (e *genomeEstimate) measure(path string, usualExpansion float64) (size float64, start sample) {
	if path == "" {
		return 0, start
	}

	remoteSize, remote := e.toFetch[path]
	switch {
	case remote && remoteSize >= 0 && isCompressedName(path):
		return float64(remoteSize), sample{expansion: usualExpansion, bgzip: true}
	case remote && remoteSize >= 0:
		return float64(remoteSize), sample{expansion: 1}
	}

	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() {
		e.disk.UnknownFiles++
		return 0, start
	}

	start, _ = readSample(path)
	return float64(info.Size()), start
}

func (e *genomeEstimate) addSequences(path string) {
	size, start := e.measure(path, dnaExpansion)

	// A chromosome may begin with millions of N, which say nothing about the rest.
	if size > sampledFileBytes {
		start.expansion = min(start.expansion, dnaExpansion)
	}
	bases := size * start.expansion

	// Masked bases take little space in the file or in a folder, but a byte each in a single file.
	if !e.compact {
		bases = max(bases, start.leastText)
	}
	e.disk.add(bases*bytesPerBase(e.compact), 0)
}

// addAnnotation goes by the compressed size. The formats repeat a gene's attributes to very different degrees, and
// compression removes these repeats.
func (e *genomeEstimate) addAnnotation(path string) {
	const (
		emptyDatabase  = 400 << 10
		tables, models = 8, 3 // bytes for each compressed byte
		usualShare     = 0.1  // of a text that compression leaves
	)

	compressed, start := e.measure(path, 1)
	switch {
	case len(start.text) > 0:
		compressed *= start.expansion * compressedShare(start.text)
	case !isCompressedName(path):
		compressed *= usualShare
	}

	e.disk.add(emptyDatabase+compressed*tables, 0)
	if e.compact {
		e.disk.add(compressed*models, compressed*models)
	}
}

// compressedShare returns the size of the start of a text after gzip, as a share of its size before.
func compressedShare(text []byte) float64 {
	text = text[:min(len(text), 1<<20)]

	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	w.Write(text) // a Buffer cannot fail
	w.Close()
	return float64(compressed.Len()) / float64(len(text))
}

// addVariants counts the VCF files of one command.
func (e *genomeEstimate) addVariants(paths []string) {
	const (
		usualExpansion, usualLine = 10, 500 // of Ensembl's files, which hold consequences
		indexed, sortedName       = 15, 30  // bytes for each name
		copiedExpansion           = 4
	)

	var inPlace, downloaded float64
	for _, path := range paths {
		size, start := e.measure(path, usualExpansion)
		text := size * start.expansion
		records := text / averageLine(start, usualLine)
		names := records * vcfscan.NamesPerRecord(start.wholeLines())

		_, isDownload := e.config.Downloads.Sources()[path]
		if start.bgzip && (e.compact || !isDownload) {
			e.disk.add(names*indexed, names*sortedName)
			e.variantChunks += vcfscan.EstimateChunks(records, text)

			inPlace += size
			if isDownload {
				downloaded += size
			}
			continue
		}

		// Any other file is sorted and copied, without its genotypes.
		copied := min(text, records*usualLine)
		e.disk.add(names*indexed+copied/copiedExpansion, names*sortedName+copied)
		e.variantChunks += vcfscan.EstimateChunks(records, copied)
	}

	// A folder copies small files. A large download stays where it is, and finish counts its space.
	if e.compact && inPlace <= float64(vcfscan.MostCopied()) {
		e.disk.Stored += wholeBytes(inPlace)
		e.disk.Needed += wholeBytes(inPlace)
	} else {
		e.keptDownloads = wholeBytes(downloaded)
	}
}

func (e *genomeEstimate) addXrefs(path string) {
	const (
		usualExpansion = 12
		usualLine      = 120
		stored         = 250
		sorted         = 100
	)

	size, start := e.measure(path, usualExpansion)
	rows := size * start.expansion / averageLine(start, usualLine)
	e.disk.add(rows*stored, rows*sorted)
}

// averageLine returns the length of a sample's lines without its comments, or usual if it has no others.
func averageLine(start sample, usual float64) float64 {
	var count, length float64
	for line := range bytes.Lines(start.wholeLines()) {
		if line[0] != '#' {
			count++
			length += float64(len(line))
		}
	}

	if count == 0 {
		return usual
	}
	return length / count
}
