// One transaction after the other with franz-go, each with records for all partitions: a writer of tests/system/clients/transactions.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

const partitions, bursts = 6, 3

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	count, err := strconv.Atoi(os.Getenv("COUNT"))
	must(err)
	ctx := context.Background()
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Getenv("BOOTSTRAP"), ",")...), kgo.TransactionalID(fmt.Sprint("franz-", os.Getpid())),
		kgo.RecordPartitioner(kgo.ManualPartitioner()))
	must(err)
	defer client.Close()
	aborts := false
	for number := 0; number < count; {
		aborts = number%10 == 9 && !aborts // each tenth is first aborted
		must(client.BeginTransaction())
		failed := kgo.AbortingFirstErrPromise(client)
		for record := range partitions * bursts {
			value := fmt.Sprint(number, " ", record)
			if aborts {
				value = "aborted " + value
			}
			client.Produce(ctx, &kgo.Record{Topic: "ledger", Partition: int32(record % partitions), Value: []byte(value)}, failed.Promise())
		}
		err := failed.Err()
		if err != nil {
			fmt.Printf("error in transaction %d: %v\n", number, err)
		}
		must(client.EndTransaction(ctx, kgo.TransactionEndTry(err == nil && !aborts)))
		if err == nil && !aborts {
			number++
		}
	}
}
