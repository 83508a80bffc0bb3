package flagvalue

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/spf13/pflag"

	"mirrornet/pkg/transport/sitefetch"
)

// Connections is the flag --connections of the commands that download. The zero value is the default.
type Connections int

// Add declares the flag.
func (c *Connections) Add(f *pflag.FlagSet) {
	f.Var(c, "connections",
		"maximum number of connections to a download site; a long file is fetched in that many ranges at once")
}

func (c *Connections) Set(text string) error {
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 || n > sitefetch.MaxConnections {
		return fmt.Errorf("write a number from 1 to %d", sitefetch.MaxConnections)
	}

	*c = Connections(n)
	return nil
}

func (c *Connections) String() string {
	return strconv.Itoa(cmp.Or(int(*c), sitefetch.DefaultConnections))
}

func (*Connections) Type() string { return "int" }
