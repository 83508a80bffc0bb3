package dbserver

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"
)

// Config configures the connections to a server.
type Config struct {
	// DSN is user@tcp(host:3306)/, user@unix(/path/of/socket)/ (see github.com/go-sql-driver/mysql) or
	// mysql://user@host:3306/. It is required and must not name a database.
	DSN string
	// Password, if set, overrides the password in the DSN.
	Password string
	// Connections limits the real connections. The minimum is 2 and the default is 16.
	Connections int
	// Greeting is the timeout for connecting, the handshake and session setup. The default is 10 s.
	Greeting time.Duration
	// Ahead is how many bytes of a result are buffered before the first row is returned. The default is 1 MiB.
	Ahead int
}

func (c Config) greeting() time.Duration { return cmp.Or(c.Greeting, 10*time.Second) }

// driverConfig parses the DSN and sets the options that this package needs.
func (c Config) driverConfig() (*mysql.Config, error) {
	dsn, err := fromURL(c.DSN)
	if err != nil {
		return nil, err
	}

	m, err := mysql.ParseDSN(dsn)
	misread := err != nil || strings.Contains(m.DBName, "@")
	if misread && mayHavePassword(c.DSN) {
		return nil, errUnquotable
	}
	if err != nil {
		return nil, fmt.Errorf("%w; write user@tcp(host:3306)/ or mysql://user@host:3306/", err)
	}
	if m.DBName != "" {
		return nil, fmt.Errorf("the DSN names the database %s; remove the name, because all databases on the server "+
			"are searched", m.DBName)
	}
	if c.Password != "" {
		m.Passwd = c.Password
	}
	m.Timeout = cmp.Or(m.Timeout, 5*time.Second)
	m.ReadTimeout = cmp.Or(m.ReadTimeout, 60*time.Second)
	m.WriteTimeout = cmp.Or(m.WriteTimeout, 10*time.Second)
	m.InterpolateParams, m.CheckConnLiveness = true, true
	m.ParseTime = false
	m.MultiStatements = false
	m.AllowAllFiles = false
	m.Collation = "utf8mb4_general_ci" // MySQL and MariaDB both have it
	m.Logger = &mysql.NopLogger{}      // the driver also returns the errors that it logs
	return m, nil
}

// errUnquotable replaces a parser's error, which may quote a part of the password.
var errUnquotable = errors.New("the DSN is not valid; write user@tcp(host:3306)/ or mysql://user@host:3306/, " +
	"and give the password separately")

func mayHavePassword(dsn string) bool {
	user := dsn[:max(0, strings.LastIndex(dsn, "@"))]
	return strings.Contains(strings.Replace(user, "://", "", 1), ":")
}

// fromURL converts a URL such as mysql://user@host:3306/?tls=true to the driver's DSN format.
func fromURL(dsn string) (string, error) {
	scheme, _, _ := strings.Cut(dsn, "://")
	if !strings.EqualFold(scheme, "mysql") && !strings.EqualFold(scheme, "mariadb") {
		return dsn, nil
	}
	u, err := url.Parse(dsn)
	if err != nil {
		if mayHavePassword(dsn) {
			return "", errors.New("the DSN is not a valid URL; write mysql://user@host:3306/, " +
				"and give the password separately")
		}

		if inner, ok := errors.AsType[*url.Error](err); ok { // url.Error would print the URL with its password
			err = inner.Err
		}
		return "", fmt.Errorf("the DSN is not a valid URL: %w", err)
	}
	if u.Hostname() == "" {
		return "", errors.New("the DSN names no host; write mysql://user@host:3306/")
	}
	port := cmp.Or(u.Port(), "3306")
	m := mysql.NewConfig()
	m.User = u.User.Username()
	m.Passwd, _ = u.User.Password()
	m.Net = "tcp"
	m.Addr = net.JoinHostPort(u.Hostname(), port)
	m.DBName = strings.Trim(u.Path, "/")
	text := m.FormatDSN()
	if u.RawQuery != "" {
		sep := "?"
		if strings.Contains(text[strings.LastIndexByte(text, '/'):], "?") {
			sep = "&"
		}
		text += sep + u.RawQuery
	}
	return text, nil
}

// HasPassword reports whether a DSN holds a password.
func HasPassword(dsn string) bool {
	text, err := fromURL(dsn)
	if err != nil {
		return false
	}
	m, err := mysql.ParseDSN(text)
	return err == nil && m.Passwd != ""
}

// Address returns the DSN's server address without user and password, for messages.
func Address(dsn string) string {
	if text, err := fromURL(dsn); err == nil {
		if m, err := mysql.ParseDSN(text); err == nil {
			return m.Addr
		}
	}
	return "the database server"
}
