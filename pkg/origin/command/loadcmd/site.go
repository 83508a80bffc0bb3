package loadcmd

import (
	"cmp"
	"context"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/load"
	"mirrornet/pkg/genome/load/organismsite"
	"mirrornet/pkg/origin/display"
	"mirrornet/pkg/transport/sitefetch"
	"mirrornet/pkg/util/cli"
	"mirrornet/pkg/util/cli/flaggroup"
)

var downloadGroup = flaggroup.Group{Title: "Download a genome", Flags: "genome gene-set with-alt with-variants site"}

const downloadHelp = `--genome downloads such files from Ensembl into DIR/downloads, verifies them and
loads them. "origin genomes" finds accessions and names.`

// siteFlags are the flags of origin load that select a genome to download.
type siteFlags struct {
	genome, address, geneSet string
	withVariants, withAlt    bool
}

func (s *siteFlags) add(flags *pflag.FlagSet) {
	flags.StringVar(&s.genome, "genome", "", "accession or name of a genome to download; origin genomes lists them")
	flags.StringVar(&s.geneSet, "gene-set", "",
		"gene set of --genome, as PROVIDER, DATE or PROVIDER/DATE; the default is Ensembl's newest, else the newest")
	flags.BoolVar(&s.withAlt, "with-alt", false,
		"also load the genes of --genome that lie on patches and haplotypes; human has such genes")
	flags.BoolVar(&s.withVariants, "with-variants", false,
		"also download the known variants of --genome; those of human take over 100 GB")
	addSiteFlag(flags, &s.address)
}

// check refuses flags that would be ignored.
func (s *siteFlags) check(flags *pflag.FlagSet, hasURLs bool) error {
	for _, name := range []string{"site", "gene-set", "with-alt", "with-variants"} {
		if s.genome == "" && flags.Changed(name) {
			return cli.Usagef("--%s needs --genome ACCESSION|NAME", name)
		}
	}

	for _, name := range []string{"annotation", "fasta", "proteins", "descriptions"} {
		if s.genome != "" && flags.Changed(name) {
			return cli.Usagef("--genome downloads its own files: leave out --%s or --genome", name)
		}
	}

	if s.withVariants && flags.Changed("variants") {
		return cli.Usagef("a species has one file of variants: leave out --variants or --with-variants")
	}

	from, _ := flags.GetString("from")
	downloads := s.genome != "" || strings.Contains(from, "://")
	if flags.Changed(staleFlag) && !downloads {
		return cli.Usagef("--%s compares two downloads, so it needs --genome or --from URL; in a local copy, remove the "+
			"file's line from the stale list", staleFlag)
	}
	if flags.Changed("connections") && !downloads && !hasURLs {
		return cli.Usagef("--connections is for downloads, so it needs --genome or a URL")
	}
	return nil
}

// staleFlag applies to dumps and to --genome. A pull never accepts a wrong checksum.
const staleFlag = "accept-stale-checksums"

// newSiteClient returns the client for the downloads of origin load.
func newSiteClient(c *cobra.Command, p *display.Progress) *sitefetch.Client {
	acceptStale, _ := c.Flags().GetBool(staleFlag)
	connections, _ := c.Flags().GetInt("connections")

	return &sitefetch.Client{HTTP: &http.Client{Transport: sitefetch.NewTransport(nil)}, Retrying: p.Retrying,
		AcceptStale: acceptStale, Connections: sitefetch.NewConnections(connections)}
}

// siteGenome is a genome on a site, with the files to download.
type siteGenome struct {
	site     *organismsite.Site
	request  organismsite.Request
	progress *display.Progress
}

// find looks up the genome that --genome selects.
func (s *siteFlags) find(c *cobra.Command, target string) (*siteGenome, error) {
	source, p, err := openSite(s.address, c.ErrOrStderr())
	if err != nil {
		return nil, err
	}
	defer p.End()
	source.Client = newSiteClient(c, p)

	genome, err := source.Find(c.Context(), s.genome)
	if err != nil {
		return nil, err
	}
	set, err := genome.GeneSet(s.geneSet)
	if err != nil {
		return nil, err
	}

	request := organismsite.Request{Genome: genome, GeneSet: set, Variants: s.withVariants, Alt: s.withAlt,
		Dir: downloadFolder(target)}
	p.PrintLine("%s, %s (%s), gene set %s; its files are kept in %s",
		genome.ScientificName, genome.Assembly, genome.Accession, set, request.Dir)

	if s.withVariants {
		p.PrintLine("note: --with-variants serves the IDs, places and alleles in the site's VCF file, but not the " +
			"frequencies and clinical significance inside its field CSQ. For those, give --variants the files of ClinVar, " +
			"gnomAD or dbSNP instead")
	}
	return &siteGenome{source, request, p}, nil
}

// downloadFolder returns the place for the files of --genome and of URLs: in a data folder, or beside a single file.
func downloadFolder(target string) string {
	if folder.Is(target) {
		return filepath.Join(target, "downloads")
	}
	return target + ".downloads"
}

// estimate returns the disk space for the download and the load.
func (g *siteGenome) estimate(ctx context.Context, config load.GenomeConfig) (load.Disk, error) {
	preview, err := g.site.Preview(ctx, g.request)
	if err != nil {
		return load.Disk{}, err
	}
	g.configure(&config, preview.Files)

	disk, err := load.EstimateGenome(config, preview.Pending)
	disk.Download += preview.Bytes
	disk.Needed += preview.Bytes
	return disk, err
}

// download fetches the genome, and adds its files and names to config.
func (g *siteGenome) download(ctx context.Context, config *load.GenomeConfig) error {
	if err := load.CheckLinks(config.DB); err != nil {
		return err
	}

	g.progress.Start = time.Now() // the index does not count towards the rate
	defer g.progress.End()

	files, err := g.site.Download(ctx, g.request)
	if err != nil {
		return err
	}
	g.configure(config, files)

	if g.request.GeneSet.HasVariants && config.Variants == "" {
		g.site.Note("the index lists known variants; --with-variants adds them")
	}
	return nil
}

func (g *siteGenome) configure(config *load.GenomeConfig, files organismsite.Files) {
	config.Annotation, config.FASTA = files.Annotation, files.FASTA
	config.Proteins, config.Xrefs = files.Proteins, files.Xrefs
	config.Descriptions = files.Descriptions
	config.Variants = cmp.Or(config.Variants, files.Variants)
	config.URLs = files.URLs
	nameGenome(config, g.request.Genome)
}

var (
	assemblyPatch = regexp.MustCompile(`\.p\d+$`)
	unfitForURL   = regexp.MustCompile(`[^\w.+-]+`)
)

// nameGenome takes from the index what the flags leave open.
func nameGenome(config *load.GenomeConfig, genome organismsite.Genome) {
	config.Accession, config.TaxonID = genome.Accession, genome.TaxonID

	// Under a name of its own, a second assembly must not take the species' common name.
	if config.Species == "" {
		config.Species = genome.Species
		config.StrainOf = genome.StrainOf
		config.CommonName = genome.CommonName
	}

	// The API calls GRCh38.p14 GRCh38.
	assembly := assemblyPatch.ReplaceAllString(genome.Assembly, "")
	assembly = strings.Trim(unfitForURL.ReplaceAllString(assembly, "_"), "_")
	config.Assembly = cmp.Or(config.Assembly, assembly, genome.Accession)
}
