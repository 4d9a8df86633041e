// Prints the committed values of a topic with franz-go: reader BROKERS TOPIC
package main

import (
	"context"
	"encoding/binary"
	"fmt"
	"log"
	"net"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// franz-go does not log its sessions, so this connection reads their epochs from the requests.
type sessionLogger struct{ net.Conn }

func (connection sessionLogger) Write(frame []byte) (int, error) {
	field := func(at int) int16 { return int16(binary.BigEndian.Uint16(frame[at:])) }
	key, version, clientIDBytes := field(4), field(6), field(12)
	fetch := kmsg.FetchRequest{Version: version}
	// An epoch above 1 follows a successful incremental fetch.
	if key == fetch.Key() && fetch.ReadFrom(frame[15+clientIDBytes:]) == nil && fetch.SessionEpoch > 1 {
		log.Println(connection.RemoteAddr(), "sent an incremental fetch response for session", fetch.SessionID)
	}
	return connection.Conn.Write(frame)
}

func dial(ctx context.Context, network, address string) (net.Conn, error) {
	connection, err := new(net.Dialer).DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	return sessionLogger{connection}, nil
}

func main() {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.Dialer(dial),
		kgo.ConsumeTopics(os.Args[2]),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
	)
	if err != nil {
		log.Fatal(err)
	}
	for {
		fetches := client.PollFetches(context.Background())
		fetches.EachError(func(_ string, partition int32, err error) { log.Println(partition, err) })
		fetches.EachRecord(func(record *kgo.Record) { fmt.Println(string(record.Value)) })
	}
}
