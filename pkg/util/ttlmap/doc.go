// Package ttlmap is a bounded map whose entries expire. It suits hints that are cheap to lose.
//
// Every request reads several such maps, and most are empty. A cache library takes many times as long for that.
package ttlmap
