package main

import (
	"errors"
	"strconv"

	"github.com/IBM/sarama"
)

func saramaConsume(s *session) error {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Return.Errors = true // by default they are only logged
	if s.Committed {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	connection, err := sarama.NewClient(servers, config)
	if err != nil {
		return err
	}
	defer connection.Close()
	if s.Group != "" {
		return saramaConsumeInGroup(s, connection)
	}
	return saramaConsumeAlone(s, connection)
}

func saramaConsumeAlone(s *session, connection sarama.Client) error {
	consumer, err := sarama.NewConsumerFromClient(connection)
	if err != nil {
		return err
	}
	defer consumer.Close()
	offset := sarama.OffsetOldest
	if s.Timestamp != nil {
		if offset, err = connection.GetOffset(s.Topic, s.Partition, *s.Timestamp); err != nil {
			return err
		}
	} else if s.Offset != nil {
		offset = *s.Offset
	}
	partition, err := consumer.ConsumePartition(s.Topic, s.Partition, offset)
	if err != nil {
		return err
	}
	s.emit("started", true)
	go func() {
		<-s.ctx.Done()
		partition.AsyncClose()
	}()
	go func() {
		for err := range partition.Errors() {
			s.report(err)
		}
	}()
	for m := range partition.Messages() {
		s.deliver(m.Partition, m.Offset, m.Key, m.Value)
	}
	return errors.New("the partition consumer stopped")
}

type saramaHandler struct{ *session }

func (h saramaHandler) Setup(sarama.ConsumerGroupSession) error {
	h.emit("assigned", true)
	return nil
}

func (h saramaHandler) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (h saramaHandler) ConsumeClaim(member sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	h.emit("started", true)
	for m := range claim.Messages() {
		h.deliver(m.Partition, m.Offset, m.Key, m.Value)
		member.MarkMessage(m, "")
	}
	return nil
}

func saramaConsumeInGroup(s *session, connection sarama.Client) error {
	group, err := sarama.NewConsumerGroupFromClient(s.Group, connection)
	if err != nil {
		return err
	}
	defer group.Close()
	go func() {
		for err := range group.Errors() {
			s.report(err)
		}
	}()
	for err == nil && s.ctx.Err() == nil {
		err = group.Consume(s.ctx, []string{s.Topic}, saramaHandler{s})
	}
	return err
}

func saramaProduce(s *session) error {
	config := sarama.NewConfig()
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Idempotent = true
	config.Net.MaxOpenRequests = 1
	config.Producer.Return.Successes = true
	config.Producer.Partitioner = sarama.NewManualPartitioner
	config.Producer.Transaction.ID = s.TransactionalID
	producer, err := sarama.NewSyncProducer(servers, config)
	if err != nil {
		return err
	}
	defer producer.Close()
	return s.serveWrites(func(write request) error {
		if s.TransactionalID == "" {
			return saramaSend(producer, write)
		}
		if err := producer.BeginTxn(); err != nil {
			return err
		}
		err := saramaSend(producer, write)
		if err == nil && write.Group != "" {
			err = producer.AddOffsetsToTxn(map[string][]*sarama.PartitionOffsetMetadata{write.Topic: {{Partition: write.Partition}}}, write.Group)
		}
		if err == nil && write.Commit {
			if err = producer.CommitTxn(); err == nil {
				return nil
			}
		}
		return errors.Join(err, producer.AbortTxn())
	}, func(send request) {
		go func() {
			_, _, err := producer.SendMessage(&sarama.ProducerMessage{
				Topic: send.Topic, Partition: send.Partition, Value: sarama.StringEncoder(strconv.Itoa(send.Number))})
			s.reportSend(send, err)
		}()
	})
}

func saramaSend(producer sarama.SyncProducer, write request) error {
	var messages []*sarama.ProducerMessage
	for _, r := range write.Records {
		messages = append(messages, &sarama.ProducerMessage{
			Topic: write.Topic, Partition: write.Partition, Key: sarama.ByteEncoder(r.Key), Value: sarama.ByteEncoder(r.Value)})
	}
	err := producer.SendMessages(messages)
	if failures, ok := errors.AsType[sarama.ProducerErrors](err); ok {
		return failures[0] // the list's own message has only a count
	}
	return err
}
