// The Go clients, behind the protocol of client_drivers.py. Usage: driver CLIENT SERVERS
package main

import (
	"context"
	"encoding/json"
	"os"
	"strings"
	"sync"
)

type record struct {
	Offset int64  `json:"offset"`
	Key    []byte `json:"key"`
	Value  []byte `json:"value"`
}

type request struct {
	Op              string
	ID              int
	Topic           string
	Partition       int32
	Offset          *int64
	Timestamp       *int64
	Committed       bool
	Group           string
	TransactionalID string `json:"transactional_id"`
	Records         []record
	Commit          bool
	Number          int
}

const allPartitions = -1

// A session is one consumer or producer. The `close` request cancels its context.
type session struct {
	request
	ctx    context.Context
	cancel context.CancelFunc
	writes chan request
}

type client struct{ consume, produce func(*session) error }

var (
	clients = map[string]client{
		"franz-go": {franzConsume, franzProduce},
		"sarama":   {saramaConsume, saramaProduce},
		"kafka-go": {kafkaGoConsume, kafkaGoProduce},
	}
	servers    []string
	output     = json.NewEncoder(os.Stdout)
	outputLock sync.Mutex
)

func (s *session) emit(name string, value any) {
	outputLock.Lock()
	defer outputLock.Unlock()
	if output.Encode(map[string]any{"id": s.ID, name: value}) != nil {
		os.Exit(1)
	}
}

func (s *session) report(err error) {
	if err != nil && s.ctx.Err() == nil {
		s.emit("error", err.Error())
	}
}

func (s *session) deliver(partition int32, offset int64, key, value []byte) {
	if partition == s.Partition || s.Partition == allPartitions {
		s.emit("record", record{offset, key, value})
	}
}

// reportSend reports the result of a `send` request.
func (s *session) reportSend(send request, err error) {
	if s.report(err); err != nil {
		s.emit("failed", send.Number)
	} else {
		s.emit("acknowledged", send.Number)
	}
}

// serveWrites completes the `open` request, and then each `write` until the session is closed. `send` must not block.
func (s *session) serveWrites(write func(request) error, send func(request)) error {
	s.emit("done", true)
	for {
		select {
		case next := <-s.writes:
			if next.Op == "send" {
				send(next)
				continue
			}
			s.report(write(next))
			s.emit("done", true)
		case <-s.ctx.Done():
			return nil
		}
	}
}

func start(first request, run func(*session) error) *session {
	ctx, cancel := context.WithCancel(context.Background())
	s := &session{first, ctx, cancel, make(chan request, 16)}
	go func() {
		s.report(run(s))
		s.emit("closed", true)
	}()
	return s
}

func main() {
	library := clients[os.Args[1]]
	servers = strings.Split(os.Args[2], ",")
	sessions := map[int]*session{}
	for input := json.NewDecoder(os.Stdin); ; {
		var next request
		if input.Decode(&next) != nil {
			return
		}
		switch next.Op {
		case "read":
			sessions[next.ID] = start(next, library.consume)
		case "open":
			sessions[next.ID] = start(next, library.produce)
		case "write", "send":
			sessions[next.ID].writes <- next
		case "close":
			sessions[next.ID].cancel()
		}
	}
}
