package dataset

import (
	"fmt"
	"strings"
)

// inventTexts draws the words and dates. With constant ones, a dump would compress far better than a real one.
func (db *core) inventTexts() {
	r := db.random
	for range 3000 {
		db.words = append(db.words, db.letters("aeioaeinrstlcpmdg", 4+r.IntN(7)))
	}
	for range 200 {
		db.dates = append(db.dates, fmt.Sprintf("%d-%02d-%02d %02d:%02d:%02d",
			2008+r.IntN(17), 1+r.IntN(12), 1+r.IntN(28), r.IntN(24), r.IntN(60), r.IntN(60)))
	}
}

func (db *core) letters(alphabet string, n int) string {
	text := make([]byte, n)
	for i := range text {
		text[i] = alphabet[db.random.IntN(len(alphabet))]
	}
	return string(text)
}

// text returns n words.
func (db *core) text(n int) string {
	words := make([]string, n)
	for i := range words {
		words[i] = db.words[db.skewed(len(db.words))]
	}
	return strings.Join(words, " ")
}

func (db *core) date() string { return db.dates[db.skewed(len(db.dates))] }

// skewed returns a number below limit. Half of them lie in the lowest eighth.
func (db *core) skewed(limit int) int {
	u := db.random.Float64()
	return int(u * u * u * float64(limit))
}

// about returns a count with an exponential distribution.
func (db *core) about(mean float64) int {
	return int(db.random.ExpFloat64()*mean + db.random.Float64())
}

// shuffledGenes yields the genes in a new order.
func (db *core) shuffledGenes(yield func(*locus) bool) {
	for _, i := range db.random.Perm(len(db.genes)) {
		if !yield(db.genes[i]) {
			return
		}
	}
}
