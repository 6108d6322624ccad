package main

import (
	"time"

	"github.com/segmentio/kafka-go"
)

func kafkaGoConsume(s *session) error {
	config := kafka.ReaderConfig{Brokers: servers, Topic: s.Topic, GroupID: s.Group}
	if s.Group == "" {
		config.Partition = int(s.Partition)
	}
	if s.Committed {
		config.IsolationLevel = kafka.ReadCommitted
	}
	reader := kafka.NewReader(config)
	// Close waits for the fetch in flight, which takes up to 9 s by default.
	defer func() { go reader.Close() }()
	var err error
	if s.Timestamp != nil {
		err = reader.SetOffsetAt(s.ctx, time.UnixMilli(*s.Timestamp))
	} else if s.Offset != nil {
		err = reader.SetOffset(*s.Offset)
	}
	if err != nil {
		return err
	}
	s.emit("started", true)
	for s.ctx.Err() == nil {
		if m, err := reader.ReadMessage(s.ctx); err != nil {
			s.report(err)
		} else {
			s.deliver(int32(m.Partition), m.Offset, m.Key, m.Value)
		}
	}
	return nil
}

func kafkaGoProduce(s *session) error {
	// A Writer ignores Message.Partition, unless its balancer returns it.
	writer := &kafka.Writer{Addr: kafka.TCP(servers...), RequiredAcks: kafka.RequireAll,
		Balancer: kafka.BalancerFunc(func(m kafka.Message, _ ...int) int { return m.Partition })}
	defer writer.Close()
	return s.serveWrites(func(write request) error {
		var messages []kafka.Message
		for _, r := range write.Records {
			messages = append(messages, kafka.Message{Topic: write.Topic, Partition: int(write.Partition), Key: r.Key, Value: r.Value})
		}
		return writer.WriteMessages(s.ctx, messages...)
	}, nil)
}
