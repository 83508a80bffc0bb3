package dbserver

import (
	"context"
	"database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"mirrornet/pkg/util/words"
)

var (
	// ErrUnavailable is wrapped if the server is unreachable, or closes or refuses a connection. A retry may succeed.
	ErrUnavailable = errors.New("the database server cannot be reached now")
	// ErrNoTable is wrapped if a query names a missing table or column.
	ErrNoTable = errors.New("no such table")
)

// Error numbers of MySQL and MariaDB.
const (
	tooManyConnections  = 1040
	shutdownInProgress  = 1053
	badField            = 1054
	noSuchTable         = 1146
	tooManyOfUser       = 1203
	lockWaitTimeout     = 1205
	limitReached        = 1226
	illegalMix2         = 1267
	illegalMix3         = 1270
	illegalMixN         = 1271
	queryInterrupted    = 1317
	connectionKilled    = 1927
	mariaDBStatementOut = 1969
	mysqlStatementOut   = 3024
)

// classify wraps a driver error in the matching sentinel error.
func classify(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	if ctx.Err() != nil {
		return ctx.Err() // the driver reports a cancellation as a bad connection
	}

	if server, ok := errors.AsType[*mysql.MySQLError](err); ok {
		switch server.Number {
		case badField, noSuchTable:
			return fmt.Errorf("%w: %w", ErrNoTable, err)
		case tooManyConnections, shutdownInProgress, tooManyOfUser, limitReached, connectionKilled:
			return fmt.Errorf("%w: %w", ErrUnavailable, err)
		case mariaDBStatementOut, mysqlStatementOut:
			return fmt.Errorf("%w: %w", context.DeadlineExceeded, err)
		}
		return err
	}

	if connectionFailed(err) {
		return fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return err
}

// IsLockTimeout reports whether the server has given up waiting for a locked table.
func IsLockTimeout(err error) bool {
	server, ok := errors.AsType[*mysql.MySQLError](err)
	return ok && server.Number == lockWaitTimeout
}

// tooManyAtOnce reports whether the server has refused a connection because too many are open.
func tooManyAtOnce(err error) bool {
	server, ok := errors.AsType[*mysql.MySQLError](err)
	if !ok {
		return false
	}

	// The same number stands for a user's hourly quotas, which a smaller pool does not save.
	if server.Number == limitReached {
		return strings.Contains(server.Message, "max_user_connections")
	}
	return server.Number == tooManyConnections || server.Number == tooManyOfUser
}

// handshakeTimeoutError means that the server accepted a connection but did not respond.
type handshakeTimeoutError struct {
	address string
	missed  string // the step that timed out
	waited  time.Duration
}

func (e *handshakeTimeoutError) Error() string {
	return fmt.Sprintf("%s did not %s within %v: is a MySQL or MariaDB server at this address?", e.address, e.missed,
		words.Duration(e.waited))
}

// Timeout and Temporary implement [net.Error].
func (e *handshakeTimeoutError) Timeout() bool   { return true }
func (e *handshakeTimeoutError) Temporary() bool { return true }

// connectionFailed reports whether err is a connection error and not a query error.
func connectionFailed(err error) bool {
	if server, ok := errors.AsType[*mysql.MySQLError](err); ok {
		switch server.Number {
		case shutdownInProgress, queryInterrupted, connectionKilled:
			return true
		}
		return false
	}
	var network net.Error
	return errors.Is(err, driver.ErrBadConn) || errors.Is(err, mysql.ErrInvalidConn) || errors.Is(err, io.EOF) ||
		errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, &network)
}

// incomparable reports whether err was caused by characters that a column cannot hold.
func incomparable(err error) bool {
	var server *mysql.MySQLError
	return errors.As(err, &server) && (server.Number == illegalMix2 || server.Number == illegalMix3 ||
		server.Number == illegalMixN)
}
