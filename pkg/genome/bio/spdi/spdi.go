// Package spdi parses and formats variants in NCBI's SPDI notation (sequence, position, deletion, insertion), such as
// NC_000007.14:140753335:A:T.
package spdi

import (
	"fmt"
	"strconv"
	"strings"
)

// Name is a parsed SPDI name.
type Name struct {
	// Sequence is an accession or a chromosome.
	Sequence string
	// Position is the number of bases before the change.
	Position int
	// Deleted holds the deleted bases and Length their number. If the name gives only the number, Deleted is empty.
	Deleted string
	Length  int
	// Inserted holds the inserted bases.
	Inserted string
}

func (n Name) String() string {
	deleted := n.Deleted
	if deleted == "" && n.Length > 0 {
		deleted = strconv.Itoa(n.Length)
	}
	return n.Sequence + ":" + strconv.Itoa(n.Position) + ":" + deleted + ":" + n.Inserted
}

const example = "as in NC_000007.14:140753335:A:T"

// Parse parses a name. It ignores white space and the case of bases. Errors explain how to correct the name.
func Parse(text string) (n Name, err error) {
	parts := strings.Split(strings.Join(strings.Fields(text), ""), ":")
	if len(parts) != 4 {
		return n, fmt.Errorf("it does not have four parts: write sequence:position:deleted:inserted, %s", example)
	}

	n.Sequence = parts[0]
	if n.Sequence == "" {
		return n, fmt.Errorf("it names no sequence: write an accession or a chromosome first, %s", example)
	}

	var ok bool
	n.Position, ok = number(parts[1])
	if !ok {
		return n, fmt.Errorf("its position is '%s': write the number of bases before the change, %s", parts[1], example)
	}

	n.Length, ok = number(parts[2])
	if !ok {
		n.Deleted, ok = bases(parts[2])
		if !ok {
			return n, fmt.Errorf("it deletes '%s': write the letters A, C, G, T and N, the number of deleted bases, or "+
				"nothing", parts[2])
		}
		n.Length = len(n.Deleted)
	}

	n.Inserted, ok = bases(parts[3])
	if !ok && parts[3] != "0" {
		return n, fmt.Errorf("it inserts '%s': write the letters A, C, G, T and N, or nothing", parts[3])
	}

	if n.Length == 0 && n.Inserted == "" {
		return n, fmt.Errorf("it deletes nothing and inserts nothing: write the bases that change, %s", example)
	}
	return n, nil
}

// number parses an integer of up to ten digits.
func number(text string) (int, bool) {
	if text == "" || len(text) > 10 || strings.Trim(text, "0123456789") != "" {
		return 0, false
	}
	n, err := strconv.Atoi(text)
	return n, err == nil
}

// bases validates a sequence and returns it in upper case.
func bases(text string) (string, bool) {
	if strings.Trim(text, "ACGTNacgtn") != "" {
		return "", false
	}
	return strings.ToUpper(text), true
}
