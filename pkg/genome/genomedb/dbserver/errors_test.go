package dbserver

import (
	"testing"

	"github.com/go-sql-driver/mysql"
)

func TestTooManyAtOnce(t *testing.T) {
	for _, c := range []struct {
		number  uint16
		message string
		want    bool
	}{
		{1040, "Too many connections", true},
		{1203, "User reader already has more than 'max_user_connections' active connections", true},
		{1226, "User 'reader' has exceeded the 'max_user_connections' resource (current value: 4)", true},
		{1226, "User 'reader' has exceeded the 'max_queries_per_hour' resource (current value: 4)", false},
		{1045, "Access denied for user 'reader'@'localhost' (using password: NO)", false},
	} {
		err := &mysql.MySQLError{Number: c.number, Message: c.message}
		if got := tooManyAtOnce(err); got != c.want {
			t.Errorf("%v: %t, want %t", err, got, c.want)
		}
	}
}
