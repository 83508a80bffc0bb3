package perlstorable

// Same reports whether v and w are the same stored value, such as two references to one hash.
func (v Value) Same(w Value) bool { return v == w }

// Class returns the Perl class of an object, or "".
func (v Value) Class() string {
	if c := v.node().class; c > 0 {
		return v.doc.classes[c-1]
	}
	return ""
}

// IsArray reports whether v is an array.
func (v Value) IsArray() bool { return v.node().kind == array }

// At returns an array's element.
func (v Value) At(i int) Value {
	n := v.node()
	if n.kind != array || i < 0 || i >= int(n.n) {
		return Value{}
	}
	return v.doc.value(v.doc.items[int(n.at)+i])
}
