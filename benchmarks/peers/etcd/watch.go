// The same steps as shards/event-client.ts, with etcd's watch.

package main

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const prefix = "key-"

var (
	subscribers []*clientv3.Client
	// The first revision of the last fill.
	backlog int64
)

func watch(members []string, connections []*clientv3.Client, asked request, value string) result {
	switch asked.Watch {
	case "delay":
		return measureDelay(connections[0], asked, value)
	case "catchUp":
		return catchUp(connections[0], asked.Count)
	case "fill":
		fillBacklog(connections, asked, value)
	case "subscribe":
		subscribe(members, asked.Count)
	default:
		log.Fatalf("unknown step %q", asked.Watch)
	}
	return result{}
}

// follow returns once the server has created the watch.
func follow(client *clientv3.Client, options ...clientv3.OpOption) clientv3.WatchChan {
	responses := client.Watch(context.Background(), prefix, append(options, clientv3.WithPrefix(), clientv3.WithCreatedNotify())...)
	created := <-responses
	check(created.Err())
	return responses
}

func measureDelay(client *clientv3.Client, asked request, value string) result {
	responses, arrivals := follow(client), make(chan time.Time, 1)
	go func() {
		for range responses {
			arrivals <- time.Now()
		}
	}()
	var fromCall []float64
	var total time.Duration
	for end := time.Now().Add(asDuration(asked.Seconds)); time.Now().Before(end); time.Sleep(5 * time.Millisecond) {
		called := time.Now()
		check(call(client, asked, 0, value))
		acknowledged := time.Now()
		arrived := <-arrivals
		total += max(0, arrived.Sub(acknowledged))
		fromCall = append(fromCall, 1000*arrived.Sub(called).Seconds())
	}
	slices.Sort(fromCall)
	return result{P50Ms: fromCall[len(fromCall)/2], MeanMs: 1000 * total.Seconds() / float64(len(fromCall))}
}

func fillBacklog(connections []*clientv3.Client, asked request, value string) {
	response, err := connections[0].Get(context.Background(), prefix)
	check(err)
	backlog = response.Header.Revision + 1
	var begun atomic.Int64
	var callers sync.WaitGroup
	for caller := range asked.InFlight {
		callers.Go(func() {
			for begun.Add(int64(asked.EventsInWrite)) <= int64(asked.Count) {
				first, puts := rand.IntN(asked.Keys), make([]clientv3.Op, asked.EventsInWrite)
				for index := range puts {
					puts[index] = clientv3.OpPut(fmt.Sprint(prefix, (first+index)%asked.Keys), value)
				}
				_, err := connections[caller%len(connections)].Txn(context.Background()).Then(puts...).Commit()
				check(err)
			}
		})
	}
	callers.Wait()
}

func catchUp(client *clientv3.Client, events int) result {
	begin, count := time.Now(), 0
	for response := range follow(client, clientv3.WithRev(backlog)) {
		check(response.Err())
		if count += len(response.Events); count >= events {
			break
		}
	}
	return result{CommitsPerSecond: float64(count) / time.Since(begin).Seconds()}
}

func subscribe(members []string, count int) {
	for _, client := range subscribers {
		client.Close()
	}
	subscribers = nil
	for range count {
		client := connect(members)
		subscribers = append(subscribers, client)
		responses := follow(client)
		go func() {
			for range responses {
			}
		}()
	}
}
