package network

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"mirrornet/pkg/edge/dashboard/worldmap"
)

// labelSize holds the dimensions of labels in map units. The smaller the map is on the screen, the larger they are.
type labelSize struct {
	class string  // map.css shows the labels of one class
	font  float64 // font size
	mark  float64 // radius that is kept clear around a mark
	brief bool    // labels have no swatch, and a region in trouble shows only its state
}

var labelSizes = []labelSize{
	{class: "wide", font: 15, mark: 11},
	{class: "medium", font: 21, mark: 14},
	{class: "narrow", font: 32, mark: 17, brief: true},
}

// markRoom is the radius within which marks push each other away.
const markRoom = 12.0

// fewSpots is the number of labels that a narrow map has room for at their full size.
const fewSpots = 6

// If a map has more than maxLabelled spots, only the clients, their region, the selected region and up to maxTroubled
// failing regions get labels, and marks are not moved. This keeps the work linear in the number of regions.
const (
	maxLabelled = 120
	maxTroubled = 10
)

// longestName is the most characters of a name in a label. The tooltip has the full name.
const longestName = 22

// position is a point in map units.
type position struct{ x, y float64 }

func (p position) String() string { return units(p.x) + " " + units(p.y) }

func (p position) shifted(dx float64) position { return position{p.x + dx, p.y} }

// towards returns the point at the fraction f of the way to q.
func (p position) towards(q position, f float64) position {
	return position{p.x + f*(q.x-p.x), p.y + f*(q.y-p.y)}
}

// spot is a labelled point on the map.
type spot struct {
	position
	name      string
	trouble   string // the state of a region that does not work, such as "Down"
	swatch    bool   // the label shows the region's colour
	important bool   // label it even on a crowded map
	Labels    []label
}

// At returns the mark's SVG transform.
func (s *spot) At() string { return "translate(" + s.String() + ")" }

// label is a pill with the name of a spot. The exported lengths are in tenths of the font size, so that one drawing
// serves all sizes.
type label struct {
	Class, Text   string
	Transform     string
	Width, Height float64
	TextX, Length float64 // the browser fits the text to Length, whatever its font
	Swatch        bool
	Troubled      bool
	Leader        string // line from the mark to the label; "" if they are adjacent
	box           box
}

// Baseline returns the y of the text.
func (l label) Baseline() float64 { return l.Height/2 + 3.5 }

type box struct{ x0, y0, x1, y1 float64 }

func (a box) overlaps(b box) bool { return a.x0 < b.x1 && b.x0 < a.x1 && a.y0 < b.y1 && b.y0 < a.y1 }

func (a box) onMap() bool {
	return a.x0 >= 0 && a.y0 >= 0 && a.x1 <= worldmap.Width && a.y1 <= worldmap.Height
}

// hides counts the points within the box.
func (a box) hides(points []position) (n int) {
	for _, p := range points {
		if a.overlaps(p.around(0)) {
			n++
		}
	}
	return n
}

// around returns the square of radius r around p.
func (p position) around(r float64) box { return box{p.x - r, p.y - r, p.x + r, p.y + r} }

// landPoints returns the points of a coarse grid that lie on land. Callers must not modify the list.
var landPoints = sync.OnceValue(func() (list []position) {
	const pitch = 7
	for _, c := range worldmap.Countries() {
		for ring := range strings.SplitSeq(c.Path, "M") {
			list = append(list, gridWithin(corners(ring), pitch)...)
		}
	}
	return list
})

// corners reads one ring of a country's path: a point, followed by the steps from each corner to the next.
func corners(ring string) (list []position) {
	var at position
	numbers := strings.Fields(strings.NewReplacer("-", " -", "l", " ", "z", " ").Replace(ring))
	for i := range len(numbers) / 2 {
		dx, _ := strconv.Atoi(numbers[2*i]) // the paths are generated
		dy, _ := strconv.Atoi(numbers[2*i+1])
		at = position{at.x + float64(dx)*worldmap.Scale, at.y + float64(dy)*worldmap.Scale}
		list = append(list, at)
	}
	return list
}

// gridWithin returns the points of a grid that lie within a polygon.
func gridWithin(polygon []position, pitch float64) (list []position) {
	for y := 0.0; y < worldmap.Height; y += pitch {
		var crossings []float64
		for i, a := range polygon {
			if b := polygon[(i+1)%len(polygon)]; (a.y < y) != (b.y < y) {
				crossings = append(crossings, a.towards(b, (y-a.y)/(b.y-a.y)).x)
			}
		}
		slices.Sort(crossings)

		for span := range slices.Chunk(crossings, 2) {
			for x := pitch * math.Ceil(span[0]/pitch); x < span[1]; x += pitch {
				list = append(list, position{x, y})
			}
		}
	}
	return list
}

// separate pushes overlapping marks apart. It returns how many pairs it compared.
func separate(spots []*spot) (compared int) {
	least := 2 * markRoom
	for range 60 {
		moved := false
		for i, a := range spots {
			compared += i
			for j, b := range spots[:i] {
				dx, dy := a.x-b.x, a.y-b.y
				d := math.Hypot(dx, dy)
				if d >= least {
					continue
				}

				if d < 0.01 { // same position: pick a fixed direction per pair
					dx, dy = math.Cos(float64(i*7+j)), math.Sin(float64(i*7+j))
					d = 1
				}
				push := (least - min(d, least) + 0.1) / 2
				a.x, a.y = a.x+dx/d*push, a.y+dy/d*push
				b.x, b.y = b.x-dx/d*push, b.y-dy/d*push
				moved = true
			}
		}

		for _, s := range spots {
			edge := markRoom
			s.x, s.y = min(max(s.x, edge), worldmap.Width-edge), min(max(s.y, edge), worldmap.Height-edge)
		}
		if !moved {
			break
		}
	}
	return compared
}

// place adds a label of the given size to each labelled spot, unless there is no room near it. Labels lie inside the
// map, overlap no label and no mark, and hide few of the details. place returns how many pairs it compared.
func place(spots, labelled []*spot, size labelSize, details []position) (compared int) {
	if size.brief && len(spots) > fewSpots {
		size.font *= 0.85
	}

	taken := boxes{}
	for _, s := range spots {
		taken.list = append(taken.list, s.around(size.mark))
	}

	// Crowded spots go first, because they have the fewest options.
	urgency := make(map[*spot]int, len(labelled))
	for _, s := range labelled {
		urgency[s] = countNeighbours(s, spots)
		if s.important {
			urgency[s] += len(spots)
		}
	}
	order := slices.Clone(labelled)
	slices.SortStableFunc(order, func(a, b *spot) int { return cmp.Compare(urgency[b], urgency[a]) })

	for _, s := range order {
		if l := s.newLabel(size); s.put(&l, size, &taken, details) {
			s.Labels = append(s.Labels, l)
			taken.list = append(taken.list, l.box)
		}
	}
	return taken.compared + len(labelled)*len(spots)
}

// boxes holds the occupied areas of the map.
type boxes struct {
	list     []box
	compared int
}

func (bs *boxes) overlap(b box) bool {
	for i, other := range bs.list {
		if b.overlaps(other) {
			bs.compared += i + 1
			return true
		}
	}
	bs.compared += len(bs.list)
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

func shorten(name string, most int) string {
	if utf8.RuneCountInString(name) <= most {
		return name
	}
	return string([]rune(name)[:most-1]) + "…"
}

// textLength estimates the width of a text in a usual bold font of size 10.
func textLength(text string) (length float64) {
	for _, r := range text {
		switch {
		case strings.ContainsRune("iljI.,:' ", r):
			length += 3
		case strings.ContainsRune("frt-()", r):
			length += 4
		case strings.ContainsRune("mwMW…", r), unicode.In(r, unicode.Han, unicode.Hangul, unicode.Katakana):
			length += 10
		case unicode.IsUpper(r):
			length += 7
		default:
			length += 6
		}
	}
	return length
}

// newLabel returns the spot's label, without a position.
func (s *spot) newLabel(size labelSize) label {
	l := label{Class: size.class, Text: shorten(s.name, longestName), Height: 19, Troubled: s.trouble != ""}
	padding := 6.0
	if size.brief {
		padding = 4
		l.Height = 16
		l.Text = cmp.Or(s.trouble, l.Text)
	} else {
		l.Swatch = s.swatch
		l.Text += suffix(" is ", strings.ToLower(s.trouble))
	}

	l.TextX = padding
	if l.Swatch {
		l.TextX += 10
	}
	l.Length = textLength(l.Text)
	l.Width = l.TextX + l.Length + padding
	return l
}

// put places a label at the nearest free position and reports whether it found one.
func (s *spot) put(l *label, size labelSize, taken *boxes, details []position) bool {
	const margin, furthest = 2, 200
	scale := size.font / 10
	halfWidth := l.Width*scale/2 + margin
	halfHeight := l.Height*scale/2 + margin

	near := size.mark + 0.5
	for far := near; far <= furthest; far += size.font / 2 {
		least := math.MaxInt
		for i, side := range sides {
			x, y := s.x+side.x*(far+halfWidth), s.y+side.y*(far+halfHeight)
			b := box{x - halfWidth, y - halfHeight, x + halfWidth, y + halfHeight}
			if !b.onMap() || taken.overlap(b) {
				continue
			}
			if cost := b.hides(details) + i; cost < least {
				least = cost
				l.box = b
			}
		}
		if least == math.MaxInt {
			continue
		}

		corner := position{l.box.x0 + margin, l.box.y0 + margin}
		l.Transform = "translate(" + corner.String() + ")scale(" + strconv.FormatFloat(scale, 'f', 2, 64) + ")"
		if far > near {
			end := position{min(max(s.x, corner.x), l.box.x1-margin), min(max(s.y, corner.y), l.box.y1-margin)}
			l.Leader = "M" + s.String() + "L" + end.String()
		}
		return true
	}
	return false
}

// sides lists where a label may stand, the best first: beside its mark, below or above it, and then off centre.
var sides = []position{
	{1, 0}, {-1, 0}, {0, 1}, {0, -1},
	{0.5, 1}, {-0.5, 1}, {0.5, -1}, {-0.5, -1},
	{1, 0.5}, {-1, 0.5}, {1, -0.5}, {-1, -0.5},
	{0.8, 1}, {-0.8, 1}, {0.8, -1}, {-0.8, -1},
}
