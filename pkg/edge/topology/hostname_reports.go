package topology

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
)

// This file holds the gossip form of a checker's report (hostnames.go), and chooses the report that counts.
//
// A report is a statement on EntranceTopic, so it outlives its writer. That matters with two regions: europe's checker
// is in asia, and its report is needed when asia is down.

// reportPrefix begins the subject of a report. The entrance's key and the checker's name follow.
const reportPrefix = "hostnames "

func reportSubject(e entrance, checker string) string { return reportPrefix + e.key() + checker }

// unserved lists the hostnames that an address cannot serve: the cause, by hostname.key.
type unserved map[string]string

// encode returns a JSON object with a sorted list of keys for each cause.
func (u unserved) encode() []byte {
	byCause := map[string][]string{}
	for _, key := range slices.Sorted(maps.Keys(u)) {
		byCause[u[key]] = append(byCause[u[key]], key)
	}

	value, _ := json.Marshal(byCause) // strings always encode
	return value
}

// parseUnserved returns nil for a malformed statement.
func parseUnserved(value []byte) unserved {
	var byCause map[string][]string
	if json.Unmarshal(value, &byCause) != nil {
		return nil
	}

	u := unserved{}
	for cause, keys := range byCause {
		for _, key := range keys {
			u[key] = cause
		}
	}
	return u
}

// A hostnameReport is what one node has found at one address.
type hostnameReport struct {
	checker   string
	unserved  unserved
	statement Statement
}

// readHostnameReports returns the reports of all nodes, by entrance.key.
func (tr *Tracker) readHostnameReports() map[string][]hostnameReport {
	var statements []Statement
	for _, s := range tr.findings() {
		if strings.HasPrefix(s.Subject, reportPrefix) {
			statements = append(statements, s)
		}
	}

	byEntrance := map[string][]hostnameReport{}
	for i, list := range tr.parsedChecks.read(statements, parseUnserved) {
		if list == nil {
			continue
		}
		key, checker, _ := strings.Cut(strings.TrimPrefix(statements[i].Subject, reportPrefix), " ")
		key += " " // as entrance.key ends
		byEntrance[key] = append(byEntrance[key], hostnameReport{checker, list, statements[i]})
	}
	return byEntrance
}

// A hostnameCheck is the state of the checks at one address.
type hostnameCheck struct {
	unserved     unserved  // from the report that counts; nil if the address has none
	isOwn        bool      // this node is the checker
	ownStatement Statement // this node's last report; the zero value if it has none
}

// newHostnameCheck reads the reports on one address. checker may be empty, and self is this node.
func newHostnameCheck(reports []hostnameReport, checker, self string) hostnameCheck {
	check := hostnameCheck{isOwn: checker == self}

	var counting *hostnameReport
	for i, r := range reports {
		if r.checker == self {
			check.ownStatement = r.statement
		}

		switch {
		case counting == nil, r.checker == checker:
			counting = &reports[i]
		case counting.checker == checker:
			// Only the present checker keeps its report current.
		case r.statement.Left > counting.statement.Left:
			// There is no checker, or it has yet to report. The newest report is the best that is known.
			counting = &reports[i]
		}
	}

	if counting != nil {
		check.unserved = counting.unserved
	}
	return check
}
