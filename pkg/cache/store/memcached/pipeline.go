package memcached

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"sync"
	"time"
)

const (
	// pipelineTimeout limits the wait for a reply to queued writes. It is generous because no client waits, and a busy
	// process should not lose a whole batch.
	pipelineTimeout = time.Second
	// encoders is the number of goroutines that encode a batch, which may include its compression.
	encoders = 4
)

// pipeline sends the queued writes of one server. Unlike the client library, it sends many commands before it reads
// their replies. One goroutine uses it.
type pipeline struct {
	tier    *Store
	server  *server
	timeout time.Duration

	conn    net.Conn // nil until it is needed
	replies *bufio.Reader
}

func newPipeline(m *Store, s *server) *pipeline {
	return &pipeline{tier: m, server: s, timeout: max(pipelineTimeout, m.timeout)}
}

// apply performs operations on distinct keys. Those that need one item each share a round trip.
func (p *pipeline) apply(ctx context.Context, batch []*operation) {
	var short []*operation
	var commands []command

	for i, c := range p.encode(batch) {
		if len(c.record) > chunkBytes {
			p.tier.finish(batch[i], p.server.perform(ctx, c))
			continue
		}
		short = append(short, batch[i])
		commands = append(commands, c)
	}
	if len(short) == 0 {
		return
	}

	var results []error
	err := p.server.exchange(&p.server.sets, func() (err error) {
		results, err = p.roundTrip(ctx, commands)
		return err
	})

	for i, op := range short {
		if i < len(results) {
			p.tier.finish(op, results[i])
		} else {
			p.tier.finish(op, err)
		}
	}
}

func (p *pipeline) encode(batch []*operation) []command {
	commands := make([]command, len(batch))

	var all sync.WaitGroup
	for first := range min(encoders, len(batch)) {
		all.Go(func() {
			for i := first; i < len(batch); i += encoders {
				commands[i] = p.tier.commandFor(batch[i])
			}
		})
	}

	all.Wait()
	return commands
}

// roundTrip returns nil or a refusal for each command that the server has answered, and an error unless that is all.
func (p *pipeline) roundTrip(ctx context.Context, commands []command) (results []error, err error) {
	if err := p.connect(ctx); err != nil {
		return nil, err
	}
	conn := p.conn

	// A server whose replies are not read stops reading, so both directions run at once.
	sent := make(chan error, 1)
	go func() {
		text := textOf(commands)
		_, err := text.WriteTo(conn)
		sent <- err
	}()

	for range commands {
		result := p.readReply()
		if result != nil && !isRefusal(result) {
			p.disconnect()
			<-sent
			return results, result
		}
		results = append(results, result)
	}

	// A server refuses a long item before it has read it, so the sending may not be over.
	cutOff := time.AfterFunc(p.timeout, func() { conn.Close() })
	defer cutOff.Stop()

	err = <-sent
	if err != nil {
		p.disconnect()
	}
	return results, err
}

func textOf(commands []command) net.Buffers {
	var text net.Buffers
	var lines []byte // since the last record

	for _, c := range commands {
		if c.record == nil {
			lines = fmt.Appendf(lines, "delete %s\r\n", c.name)
			continue
		}

		lines = fmt.Appendf(lines, "set %s 0 %d %d\r\n", c.name, c.expiry, len(c.record))
		text = append(text, lines, c.record)
		lines = []byte("\r\n")
	}
	return append(text, lines)
}

func (p *pipeline) readReply() error {
	line, err := p.replies.ReadSlice('\n')
	if err != nil {
		return err
	}

	switch string(line) {
	case "STORED\r\n", "DELETED\r\n", "NOT_FOUND\r\n":
		return nil
	}
	return refused(fmt.Errorf("store: unexpected reply from memcached: %q", line))
}

func (p *pipeline) connect(ctx context.Context) (err error) {
	if p.conn != nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()

	p.conn, err = p.server.dialer.dial(ctx)
	if err == nil {
		p.replies = bufio.NewReader(patientReader{p.conn, p.timeout})
	}
	return err
}

func (p *pipeline) disconnect() {
	if p.conn != nil {
		p.conn.Close()
		p.conn = nil
	}
}

// patientReader gives each read of a connection its own timeout.
type patientReader struct {
	conn    net.Conn
	timeout time.Duration
}

func (r patientReader) Read(b []byte) (int, error) {
	if err := r.conn.SetReadDeadline(time.Now().Add(r.timeout)); err != nil {
		return 0, err
	}
	return r.conn.Read(b)
}
