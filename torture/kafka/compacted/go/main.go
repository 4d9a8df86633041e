// Reads partition 0 of a topic up to its last offset, and prints "offset key value" for each record.
//
//	reader kafka-go|sarama BROKER TOPIC LAST_OFFSET
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"strconv"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	client, brokers, topic := os.Args[1], []string{os.Args[2]}, os.Args[3]
	last := must(strconv.ParseInt(os.Args[4], 10, 64))
	show := func(offset int64, key, value []byte) {
		fmt.Printf("%d %s %s\n", offset, key, value)
		if offset >= last {
			os.Exit(0)
		}
	}
	if client == "kafka-go" {
		reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, Topic: topic})
		for {
			message := must(reader.ReadMessage(context.Background()))
			show(message.Offset, message.Key, message.Value)
		}
	}
	consumer := must(sarama.NewConsumer(brokers, sarama.NewConfig()))
	for message := range must(consumer.ConsumePartition(topic, 0, sarama.OffsetOldest)).Messages() {
		show(message.Offset, message.Key, message.Value)
	}
}
