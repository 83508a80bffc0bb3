package verdict

import (
	"testing"

	"mirrornet/pkg/protocol/apispec"
)

func TestMessagesOfARejection(t *testing.T) {
	for want, messages := range map[Verdict][]string{
		DatabaseError: {
			"Could not connect", "Cannot connect", "Can't connect", "Can&#39;t connect", "Unable to connect",
			"Failed to connect", "DBI connect('core')", "DBD::mysql", "Detected an error whilst executing SQL",
			"MySQL server has gone away", "Lost connection to MySQL", "Too many connections",
			"User has exceeded 'max_user_connections'", "Lock wait timeout exceeded", "Deadlock found when trying",
			"Query execution was interrupted", "Unknown database 'core'", "Table is marked as crashed",
			"Server shutdown in progress", "Connection refused", "Connection reset by peer", "Connection timed out",
			"Out of memory!", "Cannot allocate memory", "No space left on device", "Too many open files",
			"on unblessed reference", "Cache directory /vep/115 not found",
		},
		Doubtful: {
			"something bad has happened", "Can not find internal name for species 'x'",
			"Cannot connect to core database for x!", "DBD::mysql: You have an error in your SQL syntax",
			"DBD::mysql: Unknown column 'x'",
		},
		Answer: {"Unknown database", "No connection between these genes"},
	} {
		for _, message := range messages {
			for _, status := range []int{400, 404} {
				body := []byte(`{"error":"` + message + `"}`)
				if got := Of(response(status, apispec.JSON), body, true, apispec.JSON); got != want {
					t.Errorf("%d %s: %d, want %d", status, message, got, want)
				}
			}
		}
	}
}

func TestEachWayToSayNotFound(t *testing.T) {
	for _, start := range []string{"Could not", "Cannot", "Unable to"} {
		for _, verb := range []string{"find", "get", "fetch", "parse"} {
			if SaysNotFound([]byte(start+" "+verb+" x")) != (verb != "parse") {
				t.Errorf("%s %s", start, verb)
			}
		}
	}
}
