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
}

type result struct {
	InFlight         int     `json:"inFlight"`
	CommitsPerSecond float64 `json:"commitsPerSecond"`
	P50Ms            float64 `json:"p50Ms"`
	P99Ms            float64 `json:"p99Ms"`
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
		work := putOf(strings.Repeat("v", asked.ValueBytes))
		if asked.Reads {
			work = get
		}
		output.Encode(load(members, asked.InFlight, asDuration(asked.WarmUpSeconds), asDuration(asked.Seconds), work))
	}
}

// A caller does one thing again and again; it is made once for each of them.
type caller func(client *clientv3.Client, index int) func()

func putOf(value string) caller {
	return func(client *clientv3.Client, index int) func() {
		return func() {
			_, err := client.Put(context.Background(), fmt.Sprintf("key-%d", index), value)
			check(err)
		}
	}
}

func get(client *clientv3.Client, index int) func() {
	return func() {
		_, err := client.Get(context.Background(), fmt.Sprintf("key-%d", index))
		check(err)
	}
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

func load(members []string, inFlight int, warmup, duration time.Duration, prepare caller) result {
	connections := make([]*clientv3.Client, (inFlight+callersPerConnection-1)/callersPerConnection)
	for index := range connections {
		client, err := clientv3.New(clientv3.Config{Endpoints: members, DialTimeout: 5 * time.Second})
		check(err)
		defer client.Close()
		connections[index] = client
	}
	latencies := make([][]float64, inFlight)
	begin := time.Now().Add(warmup)
	var callers sync.WaitGroup
	for caller := range inFlight {
		callers.Go(func() {
			call := prepare(connections[caller%len(connections)], caller)
			for time.Since(begin) < duration {
				called := time.Now()
				call()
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
	return result{inFlight, float64(len(all)) / elapsed, all[len(all)/2], all[len(all)*99/100]}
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
