package datasource

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/spf13/pflag"

	"mirrornet/pkg/genome/genomedb"
	"mirrornet/pkg/genome/genomedb/dbserver"
	"mirrornet/pkg/genome/genomedb/folder"
	"mirrornet/pkg/genome/sample"
	"mirrornet/pkg/protocol/advice"
	"mirrornet/pkg/util/cli"
)

// ServerFlags are the flags that select a database server.
type ServerFlags struct {
	DSN, passwordFile string
	connections       int
}

// passwordEnv is the environment variable that is read if no password file is given.
const passwordEnv = "ORIGIN_DSN_PASSWORD"

const defaultConnections = 16

func (s *ServerFlags) Add(f *pflag.FlagSet) {
	f.StringVar(&s.DSN, "dsn", "", "MySQL or MariaDB server with Ensembl's databases: user@tcp(host:3306)/, "+
		"user@unix(/socket)/ or mysql://user@host:3306/")
	f.StringVar(&s.passwordFile, "dsn-password-file", "", "file with the password for --dsn (default: $"+passwordEnv+
		", if set)")
	f.IntVar(&s.connections, "dsn-connections", defaultConnections, "maximum number of connections to the database server")
}

// Check rejects flags that have no effect without --dsn.
func (s *ServerFlags) Check() error {
	const message = "%[1]s requires --dsn; add --dsn or remove %[1]s"
	if s.DSN != "" {
		return nil
	}

	switch {
	case s.connections != defaultConnections:
		return cli.Usagef(message, "--dsn-connections")
	case s.passwordFile != "":
		return cli.Usagef(message, "--dsn-password-file")
	}
	return nil
}

// password returns the password for --dsn. The DSN must not contain it, because every user of the machine can read a
// command line.
func (s *ServerFlags) password() (string, error) {
	if dbserver.HasPassword(s.DSN) {
		return "", cli.Usagef("--dsn contains a password, which other users of this machine can see; " +
			"use --dsn-password-file or set " + passwordEnv)
	}
	if s.passwordFile == "" {
		return os.Getenv(passwordEnv), nil
	}

	text, err := os.ReadFile(s.passwordFile)
	if err != nil {
		return "", cli.Configf("--dsn-password-file: %w", err)
	}
	return strings.TrimRight(string(text), "\r\n"), nil
}

// genome holds the databases being served and follows new releases.
type genome struct {
	*genomedb.Follower
	tempDir string // temporary folder to remove on Close
	hangup  chan os.Signal
	reload  chan struct{}
}

// openGenome opens the data folder, the genome file or the database server. For --sample, it writes the sample genome
// to a temporary folder.
func (cfg Flags) openGenome(ctx context.Context, logger *slog.Logger) (_ *genome, err error) {
	g := &genome{hangup: make(chan os.Signal, 1), reload: make(chan struct{}, 1)}

	release := 0 // beside --db, the flag belongs to the upstream server alone
	if cfg.Server.DSN != "" {
		release = cfg.Upstream.Release
	}

	c := genomedb.FollowConfig{
		Config: genomedb.Config{SQLite: cfg.DB, Publication: cfg.offer, DSN: cfg.Server.DSN, Release: release,
			Connections: cfg.Server.connections, Logger: logger}, Reload: g.reload,
	}
	defer func() {
		if err != nil && g.tempDir != "" {
			os.RemoveAll(g.tempDir)
		}
	}()

	switch {
	case c.DSN != "":
		if c.Password, err = cfg.Server.password(); err != nil {
			return nil, err
		}
		if g.Follower, err = genomedb.OpenFollower(ctx, c); err != nil {
			return nil, cli.Configf("%w; see --dsn, --dsn-password-file and --release", err)
		}
	case c.SQLite != "":
		if g.Follower, err = genomedb.OpenFollower(ctx, c); err != nil {
			return nil, cfg.explainOpen(err)
		}
	case cfg.sample:
		logger.Warn("serving the sample genome: its genes have real names and ids, but invented sequences and positions. " +
			"To serve Ensembl's data, give --db, --dsn or --upstream in place of --sample")
		if g.tempDir, err = os.MkdirTemp("", "mirrornet-origin-"); err != nil {
			return nil, err
		}
		c.SQLite = filepath.Join(g.tempDir, "sample.sqlite")
		if err = sample.Write(ctx, c.SQLite); err != nil {
			return nil, err
		}
		if g.Follower, err = genomedb.OpenFollower(ctx, c); err != nil {
			return nil, fmt.Errorf("sample genome: %w", err)
		}
	default:
		return nil, errors.New("the flags name no genome")
	}

	signal.Notify(g.hangup, syscall.SIGHUP)
	go func() {
		for range g.hangup {
			g.askToReload()
		}
	}()
	return g, nil
}

func (g *genome) askToReload() {
	select {
	case g.reload <- struct{}{}:
	default: // a reload is already pending
	}
}

// explainOpen adds the command that makes the data. An error in a loaded folder has its own advice.
func (cfg Flags) explainOpen(err error) error {
	db := cfg.DB
	_, statErr := os.Stat(db)

	fill := advice.Fill(db)
	if cfg.ForAnnotate {
		fill = advice.FillForAnnotate(db)
	}

	switch {
	case strings.HasPrefix(db, "mysql://"):
		return cli.Configf("--db takes a folder or a file; give the URL of a MySQL server in --dsn")
	case errors.Is(statErr, os.ErrNotExist):
		return cli.Configf("there is no folder or file %s; %s", db, fill)
	case errors.Is(err, folder.ErrNoManifest):
		return cli.Configf("no data has been loaded into the folder %s; %s", db, fill)
	}
	return cli.Configf("%w", err)
}

func (g *genome) Close() error {
	signal.Stop(g.hangup)
	close(g.hangup)
	err := g.Follower.Close()
	if g.tempDir != "" {
		err = errors.Join(err, os.RemoveAll(g.tempDir))
	}
	return err
}
