package apispec

import "strings"

// MaxCallback is the maximum length of a JSONP callback.
const MaxCallback = 128

// BadCallback is the error message for an invalid callback. Edges and origins both send it.
const BadCallback = "callback is not the name of a JavaScript function; write one like show or my.show"

// ValidCallback reports whether s is a safe JSONP callback: ASCII identifiers joined by dots, at most [MaxCallback]
// bytes long. The first identifier must not be a reserved word.
func ValidCallback(s string) bool {
	if s == "" || len(s) > MaxCallback {
		return false
	}
	first, _, _ := strings.Cut(s, ".")
	if reserved(first) {
		return false
	}
	for name := range strings.SplitSeq(s, ".") {
		if name == "" || ('0' <= name[0] && name[0] <= '9') {
			return false
		}
		for i := range len(name) {
			c := name[i]
			isLetter := ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z')
			isDigit := '0' <= c && c <= '9'
			if !isLetter && !isDigit && c != '_' && c != '$' {
				return false
			}
		}
	}
	return true
}

// reserved reports whether s is an ECMAScript reserved word other than "this".
func reserved(s string) bool {
	switch s {
	case "await", "break", "case", "catch", "class", "const", "continue", "debugger", "default", "delete", "do",
		"else", "enum",
		"export", "extends", "false", "finally", "for", "function", "if", "import", "in", "instanceof", "let", "new", "null",
		"return", "static", "super", "switch", "throw", "true", "try", "typeof", "var", "void", "while", "with", "yield":
		return true
	}
	return false
}
