// The Kafka module of Testcontainers for Go starts the image; a record goes in and comes out.
package main

import (
	"context"
	"fmt"
	"os"
	"time"

	client "github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/sasl/scram"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/modules/kafka"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func check(name string, dialer *client.Dialer, options ...testcontainers.ContainerCustomizer) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	began := time.Now()
	container, err := kafka.Run(ctx, os.Getenv("IMAGE"), options...)
	defer testcontainers.TerminateContainer(container, testcontainers.StopTimeout(0))
	must(container, err)
	took := time.Since(began)
	if dialer.SASLMechanism != nil {
		status, _, err := container.Exec(ctx, []string{"kafka-configs", "--bootstrap-server", "localhost:9092", "--alter",
			"--entity-type", "users", "--entity-name", "alice", "--add-config", "SCRAM-SHA-512=[password=secret]"})
		if must(status, err) != 0 {
			panic("kafka-configs failed")
		}
	}
	leader := must(dialer.DialLeader(ctx, "tcp", must(container.Brokers(ctx))[0], "words", 0))
	defer leader.Close()
	must(0, leader.SetDeadline(time.Now().Add(30*time.Second)))
	must(leader.WriteMessages(client.Message{Value: []byte(name)}))
	if read := string(must(leader.ReadMessage(1 << 20)).Value); read != name {
		panic(name + ": read " + read)
	}
	fmt.Printf("%s: started in %d ms, a record in and out\n", name, took.Milliseconds())
}

func main() {
	check("KRaft", &client.Dialer{}, kafka.WithClusterID("test-cluster"))
	check("KRaft, SCRAM", &client.Dialer{SASLMechanism: must(scram.Mechanism(scram.SHA512, "alice", "secret"))},
		testcontainers.WithEnv(map[string]string{
			"KAFKA_LISTENER_SECURITY_PROTOCOL_MAP":                         "BROKER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT",
			"KAFKA_SASL_ENABLED_MECHANISMS":                                "SCRAM-SHA-512",
			"KAFKA_LISTENER_NAME_PLAINTEXT_SCRAM-SHA-512_SASL_JAAS_CONFIG": "org.apache.kafka.common.security.scram.ScramLoginModule required;",
		}))
}
