// The two sides of an etcd cluster for the quorum benchmark: a member with its files synced, and a client in a process of
// its own that reads loads from standard input, and prints the result of each.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"math"
	"math/rand/v2"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
)

// callersPerConnection keeps one HTTP/2 connection from being what is measured.
const callersPerConnection = 10

type request struct {
	InFlight      int     `json:"inFlight"`
	ValueBytes    int     `json:"valueBytes"`
	Seconds       float64 `json:"seconds"`
	WarmUpSeconds float64 `json:"warmUpSeconds"`
	// Linearizable reads of the keys that earlier puts have written, instead of puts.
	Reads bool `json:"reads"`
	// Each call chooses one of so many keys. Without it, each caller has its own. shards/work.ts describes the next four too.
	Keys          int  `json:"keys"`
	IsSkewed      bool `json:"isSkewed"`
	HasOwnClients bool `json:"hasOwnClients"`
	RangeRows     int  `json:"rangeRows"`
	FillRows      *int `json:"fillRows"`
	// Instead of a load, it reads one snapshot, whose time is P50Ms.
	Snapshot bool `json:"snapshot"`
	// Instead of a load, it does one of the steps in watch.go.
	Watch         string `json:"watch"`
	Count         int    `json:"count"`
	EventsInWrite int    `json:"eventsInWrite"`
}

type result struct {
	InFlight         int     `json:"inFlight"`
	CommitsPerSecond float64 `json:"commitsPerSecond"`
	P50Ms            float64 `json:"p50Ms"`
	P99Ms            float64 `json:"p99Ms"`
	MeanMs           float64 `json:"meanMs"`
}

func main() {
	index := flag.Int("index", -1, "which of the members this is; without it, this is the client")
	directory := flag.String("directory", "", "where a member keeps its files")
	clients := flag.String("clients", "", "where the members listen for clients, separated by commas")
	peers := flag.String("peers", "", "where they listen for each other, separated by commas")
	flag.Parse()
	if *index >= 0 {
		serve(*index, *directory, strings.Split(*clients, ","), strings.Split(*peers, ","))
		return
	}
	members := strings.Split(*clients, ",")
	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for {
		var asked request
		if input.Decode(&asked) != nil {
			return
		}
		output.Encode(run(members, asked))
	}
}

// maxOperations is etcd's default limit for a transaction.
const maxOperations = 128

func run(members []string, asked request) result {
	count := (asked.InFlight + callersPerConnection - 1) / callersPerConnection
	if asked.HasOwnClients {
		count = asked.InFlight
	}
	connections := make([]*clientv3.Client, count)
	for index := range connections {
		connections[index] = connect(members)
		defer connections[index].Close()
	}
	value := strings.Repeat("v", asked.ValueBytes)
	switch {
	case asked.Watch != "":
		return watch(members, connections, asked, value)
	case asked.Snapshot:
		return snapshot(connections[0])
	case asked.FillRows != nil:
		fill(connections[0], asked.Keys, *asked.FillRows, value)
		return result{}
	}
	return load(connections, asked, value)
}

func connect(members []string) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: members, DialTimeout: 5 * time.Second})
	check(err)
	return client
}

func call(client *clientv3.Client, asked request, caller int, value string) (err error) {
	index := caller
	if asked.IsSkewed {
		index = int(math.Pow(float64(asked.Keys), rand.Float64())) - 1
	} else if asked.Keys > 0 {
		index = rand.IntN(asked.Keys)
	}
	key := fmt.Sprintf("key-%d", index)
	switch {
	case asked.RangeRows > 0:
		_, err = client.Get(context.Background(), key+"/", clientv3.WithPrefix(), clientv3.WithLimit(int64(asked.RangeRows)))
	case asked.Reads:
		_, err = client.Get(context.Background(), key)
	default:
		_, err = client.Put(context.Background(), key, value)
	}
	return err
}

func fill(client *clientv3.Client, keys, rows int, value string) {
	var puts []clientv3.Op
	for key := range keys {
		if rows == 0 {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("key-%d", key), value))
		}
		for row := range rows {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("key-%d/%d", key, row), value))
		}
	}
	for chunk := range slices.Chunk(puts, min(maxOperations, 1_000_000/len(value))) {
		_, err := client.Txn(context.Background()).Then(chunk...).Commit()
		check(err)
	}
}

func snapshot(client *clientv3.Client) result {
	begin := time.Now()
	response, err := client.SnapshotWithVersion(context.Background())
	check(err)
	defer response.Snapshot.Close()
	_, err = io.Copy(io.Discard, response.Snapshot)
	check(err)
	return result{P50Ms: float64(time.Since(begin).Microseconds()) / 1000}
}

func serve(index int, directory string, clients, peers []string) {
	config := embed.NewConfig()
	config.Name = name(index)
	config.Dir = directory
	config.LogLevel = "error"
	config.ListenClientUrls, config.AdvertiseClientUrls = urls(clients[index]), urls(clients[index])
	config.ListenPeerUrls, config.AdvertisePeerUrls = urls(peers[index]), urls(peers[index])
	var members []string
	for member, address := range peers {
		members = append(members, name(member)+"=http://"+address)
	}
	config.InitialCluster = strings.Join(members, ",")
	member, err := embed.StartEtcd(config)
	check(err)
	<-member.Server.ReadyNotify()
	fmt.Println("ready")
	io.Copy(io.Discard, os.Stdin)
}

func load(connections []*clientv3.Client, asked request, value string) result {
	inFlight, warmup, duration := asked.InFlight, asDuration(asked.WarmUpSeconds), asDuration(asked.Seconds)
	latencies := make([][]float64, inFlight)
	begin := time.Now().Add(warmup)
	var callers sync.WaitGroup
	for caller := range inFlight {
		callers.Go(func() {
			for time.Since(begin) < duration {
				called := time.Now()
				check(call(connections[caller%len(connections)], asked, caller, value))
				if called.After(begin) {
					latencies[caller] = append(latencies[caller], float64(time.Since(called).Microseconds())/1000)
				}
			}
		})
	}
	callers.Wait()
	elapsed := time.Since(begin).Seconds()
	all := slices.Concat(latencies...)
	slices.Sort(all)
	return result{InFlight: inFlight, CommitsPerSecond: float64(len(all)) / elapsed, P50Ms: all[len(all)/2], P99Ms: all[len(all)*99/100]}
}

func name(index int) string {
	return fmt.Sprintf("member-%d", index)
}

func urls(address string) []url.URL {
	return []url.URL{{Scheme: "http", Host: address}}
}

func asDuration(seconds float64) time.Duration {
	return time.Duration(seconds * float64(time.Second))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
