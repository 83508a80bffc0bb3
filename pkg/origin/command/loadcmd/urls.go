package loadcmd

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"mirrornet/pkg/genome/load/urlfile"
	"mirrornet/pkg/origin/display"
)

// eachFile replaces each file of the flags by the result of a function.
func (g *genomeFlags) eachFile(replace func(given string) (string, error)) (err error) {
	c := &g.config
	files := []*string{&c.Annotation, &c.FASTA, &c.Proteins, &c.Descriptions, &c.Variants}
	for _, list := range [][]string{c.MoreAnnotations, c.MoreFASTA, c.MoreProteins, c.MoreXrefs, c.MoreVariants,
		g.homologies} {
		for i := range list {
			files = append(files, &list[i])
		}
	}

	for _, file := range files {
		*file, err = replace(*file)
		if err != nil {
			return err
		}
	}

	// parseChains refuses a value without a name.
	for i, value := range g.chains {
		name, given, hasName := strings.Cut(value, "=")
		if !hasName {
			continue
		}

		path, err := replace(given)
		if err != nil {
			return err
		}
		g.chains[i] = name + "=" + path
	}
	return nil
}

func (g *genomeFlags) hasURLs() (found bool) {
	_ = g.eachFile(func(given string) (string, error) { // this function cannot fail
		found = found || urlfile.Is(given)
		return given, nil
	})
	return found
}

// planDownloads replaces each URL among the files by the path of its coming download.
func (g *genomeFlags) planDownloads(c *cobra.Command, db string) error {
	p := display.NewProgress(c.ErrOrStderr())
	downloads := &urlfile.Set{Dir: downloadFolder(db), Client: newSiteClient(c, p)}
	g.config.Downloads = downloads

	err := g.eachFile(func(given string) (string, error) {
		if !urlfile.Is(given) {
			return given, nil
		}
		return downloads.Add(c.Context(), given)
	})
	if err != nil {
		return fmt.Errorf("nothing was loaded, %s is unchanged: %w", db, err)
	}
	return nil
}
