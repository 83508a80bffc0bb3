// Package ttlmap is a bounded map whose entries expire. It suits hints that are cheap to lose.
package ttlmap
