package datasource

import (
	"context"
	"strings"

	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/origin"
	"mirrornet/pkg/origin/ensembl/all"
)

// openArchives makes the source serve the archives of its data folder.
func (s *Source) openArchives() {
	logger := s.Config.Logger

	_, others := folder.Archives(s.DB)
	for _, a := range others {
		logger.Warn("an archive is not served", "archive", a.Name, "err", a.Err)
	}

	archives := &origin.Archives{Dir: s.DB, Modules: all.Modules(), Open: s.genome.OpenBeside}
	s.Config.Archives = archives
	s.closers = append(s.closers, archives.Close)

	renewCatalogue := func(names []string) {
		logger.Info("the folder's archives have changed", "archives", strings.Join(names, ","))
		s.genome.askToReload()
	}
	s.tasks = append(s.tasks, func(ctx context.Context) error {
		archives.Run(ctx, renewCatalogue)
		return nil
	})
}
