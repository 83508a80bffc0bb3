package gff

import "io"

// Input is one file of an annotation, such as that of a chromosome.
type Input struct {
	Name string
	Text io.Reader // UTF-8
}

// File tells where an input lies in the annotation, whose line numbers count on from one file to the next.
type File struct {
	Name      string
	FirstLine int
	FASTALine int // the line of this file at which its sequences begin, or 0
}

// Place returns the file that has a line of the annotation, and the line's number in that file.
func (a *Annotation) Place(line int) (name string, lineInFile int) {
	for _, f := range a.Files {
		if f.FirstLine <= line || name == "" {
			name, lineInFile = f.Name, line-f.FirstLine+1
		}
	}
	return name, lineInFile
}
