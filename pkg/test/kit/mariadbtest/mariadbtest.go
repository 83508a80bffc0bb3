// Package mariadbtest runs MariaDB servers for tests: Debian's mariadbd as a
// child process on a unix socket, in a folder of its own.
package mariadbtest

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"mirrornet/pkg/genome/format/mysqldump"
	"mirrornet/pkg/test/kit/testproc"
)

// Server is a running MariaDB server. It accepts any user without a password and grants all privileges.
type Server struct {
	dir     string
	socket  string
	path    string // path of mariadbd
	process *testproc.Process
	logged  int64 // log offset at which Statements starts
}

// Missing returns the reason why no server can be started, or "".
func Missing() string {
	if os.Getenv("MIRRORNET_MARIADB") == "off" {
		return "MIRRORNET_MARIADB is off"
	}
	if _, err := program(); err != nil {
		return "mariadbd is not installed (Debian, Ubuntu: apt-get install mariadb-server-core)"
	}
	return ""
}

func program() (string, error) {
	if path, err := exec.LookPath("mariadbd"); err == nil {
		return path, nil
	}
	return exec.LookPath("/usr/sbin/mariadbd") // not in every user's PATH
}

// Start starts a server and stops it when the test ends. If MariaDB is unavailable, it skips the test.
func Start(t testing.TB) *Server {
	t.Helper()
	if why := Missing(); why != "" {
		t.Skip(why)
	}
	s, err := Launch()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Stop)
	return s
}

// Launch starts a server. The caller stops it.
func Launch() (*Server, error) {
	path, err := program()
	if err != nil {
		return nil, err
	}
	// t.TempDir may exceed the 107-byte limit of a socket path.
	dir, err := os.MkdirTemp("", "mdb")
	if err != nil {
		return nil, err
	}
	s := &Server{dir: dir, socket: filepath.Join(dir, "s"), path: path}
	if err := os.Mkdir(filepath.Join(dir, "data"), 0o700); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	if err := s.Start(); err != nil {
		s.Stop()
		return nil, err
	}
	return s, nil
}

// Start starts the server again after Kill, with the same data.
func (s *Server) Start() error {
	args := []string{s.path, "--no-defaults", "--datadir=" + filepath.Join(s.dir, "data"), "--tmpdir=" + s.dir,
		"--socket=" + s.socket,
		"--pid-file=" + filepath.Join(s.dir, "pid"), "--skip-networking", "--skip-grant-tables", "--skip-log-bin",
		"--local-infile=1",
		"--general-log", "--general-log-file=" + s.log(), "--log-output=FILE",
		"--sync-frm=0", "--innodb-flush-log-at-trx-commit=2", "--innodb-doublewrite=0", "--innodb-buffer-pool-size=16M",
		"--innodb-log-file-size=4M", "--innodb-data-file-path=ibdata1:4M:autoextend",
		"--innodb-temp-data-file-path=ibtmp1:4M:autoextend"}
	if os.Geteuid() == 0 {
		args = append(args, "--user=root")
	}

	db, err := s.open("")
	if err != nil {
		return err
	}
	defer db.Close()

	ctx := context.Background()
	s.process, err = testproc.Start(ctx, testproc.Command{Args: args})
	if err != nil {
		return err
	}

	err = s.process.Await(ctx, func() bool { return db.Ping() == nil })
	if err != nil {
		s.Kill()
	}
	return err
}

// Kill kills the process and keeps its data. It may be called twice.
func (s *Server) Kill() {
	if s.process != nil {
		s.process.Kill()
	}
}

// Stop ends the process and removes its data.
func (s *Server) Stop() {
	s.Kill()
	os.RemoveAll(s.dir)
}

// Pid returns the server's process ID.
func (s *Server) Pid() int { return s.process.Pid }

// DSN returns the server's data source name.
func (s *Server) DSN() string { return "anyone@unix(" + s.socket + ")/" }

func (s *Server) open(database string) (*sql.DB, error) {
	c := mysql.NewConfig()
	c.User = "anyone"
	c.Net = "unix"
	c.Addr = s.socket
	c.DBName = database
	c.MultiStatements = true
	c.AllowAllFiles = true
	c.Logger = &mysql.NopLogger{}
	c.Params = map[string]string{"sql_mode": "''", "character_set_database": "utf8mb4"} // the charset of files
	connector, err := mysql.NewConnector(c)
	if err != nil {
		return nil, err
	}
	db := sql.OpenDB(connector)
	db.SetMaxOpenConns(1) // all statements share one session
	return db, nil
}

// Exec runs semicolon-separated statements. database may be empty.
func (s *Server) Exec(ctx context.Context, database, statements string) error {
	db, err := s.open(database)
	if err != nil {
		return err
	}
	defer db.Close()
	_, err = db.ExecContext(ctx, statements)
	return err
}

// Load creates a database from a dump folder. It runs table.sql and imports each TABLE.txt with LOAD DATA LOCAL, which
// drops rows that repeat a unique key. Other files are ignored.
func (s *Server) Load(ctx context.Context, database, dir string) error {
	if err := s.Exec(ctx, "", "CREATE DATABASE `"+database+"`"); err != nil {
		return err
	}

	schema, err := os.ReadFile(filepath.Join(dir, "table.sql"))
	if err != nil {
		return err
	}
	tables, err := mysqldump.ParseSchema("table.sql", bytes.NewReader(schema))
	if err != nil {
		return err
	}

	db, err := s.open(database)
	if err != nil {
		return err
	}
	defer db.Close()
	if _, err := db.ExecContext(ctx, string(schema)); err != nil {
		return fmt.Errorf("%s: %w", dir, err)
	}

	for _, t := range tables.Tables {
		file := filepath.Join(dir, t.Name+".txt")
		if st, err := os.Stat(file); err != nil || st.Size() == 0 {
			continue
		}
		if _, err := db.ExecContext(ctx, "LOAD DATA LOCAL INFILE '"+file+"' INTO TABLE `"+t.Name+"`"); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	return nil
}

// LoadAll loads each dump root/SPECIES/KIND as the database SPECIES_KIND.
func (s *Server) LoadAll(ctx context.Context, root string) error {
	found, err := filepath.Glob(filepath.Join(root, "*", "*", "table.sql"))
	if err != nil {
		return err
	}
	slices.Sort(found)
	for _, f := range found {
		dir := filepath.Dir(f)
		name := strings.ToLower(filepath.Base(filepath.Dir(dir)) + "_" + filepath.Base(dir))
		if err := s.Load(ctx, name, dir); err != nil {
			return err
		}
	}
	return nil
}
