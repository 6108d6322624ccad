package main

import (
	"context"
	"errors"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"
)

func franzConsume(s *session) error {
	options := []kgo.Opt{kgo.SeedBrokers(servers...)}
	if s.Committed {
		options = append(options, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	}
	if s.Group != "" {
		options = append(options, kgo.ConsumerGroup(s.Group), kgo.ConsumeTopics(s.Topic),
			kgo.OnPartitionsAssigned(func(context.Context, *kgo.Client, map[string][]int32) {
				s.emit("started", true)
				s.emit("assigned", true)
			}))
	} else {
		offset := kgo.NewOffset().AtStart()
		if s.Timestamp != nil {
			offset = kgo.NewOffset().AfterMilli(*s.Timestamp)
		} else if s.Offset != nil {
			offset = kgo.NewOffset().At(*s.Offset)
		}
		options = append(options, kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{s.Topic: {s.Partition: offset}}))
		s.emit("started", true)
	}
	consumer, err := kgo.NewClient(options...)
	if err != nil {
		return err
	}
	defer consumer.Close()
	for s.ctx.Err() == nil {
		fetches := consumer.PollFetches(s.ctx)
		fetches.EachError(func(_ string, _ int32, err error) { s.report(err) })
		fetches.EachRecord(func(r *kgo.Record) { s.deliver(r.Partition, r.Offset, r.Key, r.Value) })
	}
	return nil
}

func franzProduce(s *session) error {
	options := []kgo.Opt{kgo.SeedBrokers(servers...), kgo.RecordPartitioner(kgo.ManualPartitioner())}
	if s.TransactionalID != "" {
		options = append(options, kgo.TransactionalID(s.TransactionalID))
	}
	producer, err := kgo.NewClient(options...)
	if err != nil {
		return err
	}
	defer producer.Close()
	return s.serveWrites(func(write request) error {
		var records []*kgo.Record
		for _, r := range write.Records {
			records = append(records, &kgo.Record{Topic: write.Topic, Partition: write.Partition, Key: r.Key, Value: r.Value})
		}
		if s.TransactionalID == "" {
			return producer.ProduceSync(s.ctx, records...).FirstErr()
		}
		if err := producer.BeginTransaction(); err != nil {
			return err
		}
		err := producer.ProduceSync(s.ctx, records...).FirstErr()
		if err == nil {
			if err = producer.EndTransaction(s.ctx, kgo.TransactionEndTry(write.Commit)); err == nil {
				return nil
			}
		}
		return errors.Join(err, producer.EndTransaction(s.ctx, kgo.TryAbort))
	}, func(send request) {
		producer.Produce(s.ctx, &kgo.Record{Topic: send.Topic, Partition: send.Partition, Value: []byte(strconv.Itoa(send.Number))},
			func(_ *kgo.Record, err error) { s.reportSend(send, err) })
	})
}
