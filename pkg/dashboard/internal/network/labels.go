package network

import (
	"cmp"
	"math"
	"slices"
	"unicode/utf8"

	"mirrornet/pkg/dashboard/worldmap"
)

// labelSize holds label dimensions in map units. There is one set for wide screens and one for narrow screens, where
// labels are relatively larger and say less.
type labelSize struct {
	font   float64 // font size of the name
	small  float64 // font size of the state
	mark   float64 // radius that is kept clear around a mark
	margin float64
	far    float64 // preferred maximum distance from the mark
	brief  bool    // omit "serving" if there are more than fewSpots spots
}

// fewSpots is the number of full labels that fit on a narrow map.
const fewSpots = 6

var (
	wideLabels   = labelSize{font: 20, small: 17, mark: 14, margin: 4, far: 90}
	narrowLabels = labelSize{font: 33, small: 28, mark: 20, margin: 5, far: 110, brief: true}
)

// Upper bounds for the average character width, relative to the font size.
const (
	boldWidth = 0.68
	wordWidth = 0.66
	pipWidth  = 0.8
)

// If a map has more than maxLabelled spots, only the clients, the selected region and up to maxTroubled failing regions
// get labels, and marks are not moved. This keeps the work linear in the number of regions.
const (
	maxLabelled = 120
	maxTroubled = 10
)

// longestName is the most characters of a name in a label. The tooltip has the full name.
const longestName = 22

// spot is a labelled point on the map.
type spot struct {
	x, y      float64
	name      string
	word      string // state shown below the name; may be empty
	room      string // longest possible word, so that a state change does not move the label
	pips      int    // number of node symbols after the word
	fixed     bool   // the mark must not be moved
	important bool   // label it even on a crowded map
	Wide      label
	Narrow    label
}

// label is the placed text of a spot.
type label struct {
	Shown  bool
	Name   string
	Word   string  // "" if there is no word or no room for it
	X, Y   float64 // anchor point of the name
	WordY  float64
	Anchor string // SVG text-anchor
	Leader string // line from the mark to the label; "" if they are adjacent
	box    box
}

type box struct{ x0, y0, x1, y1 float64 }

func (a box) overlaps(b box) bool { return a.x0 < b.x1 && b.x0 < a.x1 && a.y0 < b.y1 && b.y0 < a.y1 }

func (a box) onMap() bool {
	return a.x0 >= 0 && a.y0 >= 0 && a.x1 <= worldmap.Width && a.y1 <= worldmap.Height
}

// around returns the square of radius r around the mark.
func (s *spot) around(r float64) box { return box{s.x - r, s.y - r, s.x + r, s.y + r} }

// arrange places all marks and labels. It returns how many pairs it compared.
func arrange(spots []*spot) (compared int) {
	labelled := spots
	if len(spots) > maxLabelled {
		labelled = slices.DeleteFunc(slices.Clone(spots), func(s *spot) bool { return !s.important })
	} else {
		compared = separate(spots)
	}
	compared += place(spots, labelled, wideLabels, func(s *spot) *label { return &s.Wide })
	compared += place(spots, labelled, narrowLabels, func(s *spot) *label { return &s.Narrow })
	return compared
}

// separate pushes overlapping marks apart. It returns how many pairs it compared.
func separate(spots []*spot) (compared int) {
	least := 2 * wideLabels.mark
	for range 60 {
		moved := false
		for i, a := range spots {
			compared += i
			for j, b := range spots[:i] {
				dx, dy := a.x-b.x, a.y-b.y
				d := math.Hypot(dx, dy)
				if d >= least || (a.fixed && b.fixed) {
					continue
				}

				if d < 0.01 { // same position: pick a fixed direction per pair
					dx, dy, d = math.Cos(float64(i*7+j)), math.Sin(float64(i*7+j)), 1
				}
				push := (least - min(d, least) + 0.1) / 2
				if a.fixed || b.fixed {
					push *= 2
				}
				if !a.fixed {
					a.x, a.y = a.x+dx/d*push, a.y+dy/d*push
				}
				if !b.fixed {
					b.x, b.y = b.x-dx/d*push, b.y-dy/d*push
				}
				moved = true
			}
		}

		for _, s := range spots {
			edge := wideLabels.mark
			s.x, s.y = min(max(s.x, edge), worldmap.Width-edge), min(max(s.y, edge), worldmap.Height-edge)
		}
		if !moved {
			break
		}
	}
	return compared
}

// place positions the labels inside the map, so that they overlap no label and no mark. If there is no room near the
// mark, a label first loses its word and then is omitted. place returns how many pairs it compared.
func place(spots, labelled []*spot, size labelSize, of func(*spot) *label) (compared int) {
	taken := boxes{}
	for _, s := range spots {
		taken.list = append(taken.list, s.around(size.mark))
	}

	// Crowded spots go first, because they have the fewest options.
	crowds := make(map[*spot]int, len(labelled))
	for _, s := range labelled {
		crowds[s] = countNeighbours(s, spots)
	}
	order := slices.Clone(labelled)
	slices.SortStableFunc(order, func(a, b *spot) int { return cmp.Compare(crowds[b], crowds[a]) })

	for _, s := range order {
		l := of(s)
		*l = label{Name: shorten(s.name)}
		for _, try := range []struct {
			word bool
			far  float64
		}{{true, size.far}, {false, size.far}, {true, 2 * size.far}, {false, 3 * size.far}} {
			omitsState := s.word == "" || (size.brief && s.word == "serving" && len(spots) > fewSpots)
			if try.word && omitsState {
				continue
			}
			if s.put(l, size, try.word, try.far, &taken) {
				taken.list = append(taken.list, l.box)
				break
			}
		}
	}

	return taken.compared + len(labelled)*len(spots)
}

// boxes holds the occupied areas of the map.
type boxes struct {
	list     []box
	compared int
}

func (t *boxes) overlap(b box) bool {
	for i, other := range t.list {
		if b.overlaps(other) {
			t.compared += i + 1
			return true
		}
	}
	t.compared += len(t.list)
	return false
}

func countNeighbours(s *spot, spots []*spot) (n int) {
	for _, o := range spots {
		if math.Hypot(o.x-s.x, o.y-s.y) < 120 {
			n++
		}
	}
	return n
}

func shorten(name string) string {
	if utf8.RuneCountInString(name) <= longestName {
		return name
	}
	return string([]rune(name)[:longestName-1]) + "…"
}

// put places a label at the nearest free position and reports whether it found one.
func (s *spot) put(l *label, size labelSize, word bool, furthest float64, taken *boxes) bool {
	width := float64(utf8.RuneCountInString(l.Name)) * size.font * boldWidth
	height := size.font * 1.1

	if word {
		letters, pips := max(utf8.RuneCountInString(s.word), utf8.RuneCountInString(s.room)), float64(s.pips)
		if size.brief {
			letters, pips = utf8.RuneCountInString(s.word), 0
		}
		width = max(width, size.small*(wordWidth*float64(letters)+pipWidth*pips+0.4))
		height += size.small * 1.15
	}

	try := func(x, y float64) bool { // x, y is the upper left corner
		b := box{x - size.margin, y - size.margin/2, x + width + size.margin, y + height + size.margin/2}
		if !b.onMap() || taken.overlap(b) {
			return false
		}

		l.Shown, l.box = true, b
		if word {
			l.Word = s.word
		}

		// Align the text towards the mark, because the box may be wider than the text.
		switch {
		case x >= s.x:
			l.Anchor, l.X = "start", x
		case x+width <= s.x:
			l.Anchor, l.X = "end", x+width
		default:
			l.Anchor, l.X = "middle", x+width/2
		}
		l.Y, l.WordY = y+size.font*0.85, y+size.font*1.1+size.small*0.85
		return true
	}

	near := size.mark + size.margin + 1
	for _, at := range [][2]float64{{near, -height / 2}, {-near - width, -height / 2}, {-width / 2, near},
		{-width / 2, -near - height},
		{near * 0.8, near * 0.6}, {near * 0.8, -near*0.6 - height}, {-near*0.8 - width, near * 0.6},
		{-near*0.8 - width, -near*0.6 - height}} {
		if try(s.x+at[0], s.y+at[1]) {
			return true
		}
	}

	for far := near + size.font/2; far <= furthest; far += size.font / 2 {
		for i := range 24 {
			angle := float64(i) * math.Pi / 12
			// Move the centre out by half the label's size, so that its edge is at distance far.
			x := s.x + math.Cos(angle)*(far+width/2) - width/2
			y := s.y + math.Sin(angle)*(far+height/2) - height/2
			if try(x, y) {
				l.Leader = "M" + units(s.x) + " " + units(s.y) + "L" + units(min(max(s.x, l.box.x0), l.box.x1)) + " " +
					units(min(max(s.y, l.box.y0), l.box.y1))
				return true
			}
		}
	}

	return false
}
