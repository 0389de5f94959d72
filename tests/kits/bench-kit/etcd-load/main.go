// The same load as examples/advanced/lin-kv/load.ts, using etcd's Go client. Each caller keeps one 256-byte request in flight
// for the given number of seconds. Prints one line of JSON. `etcd.ts` builds and runs it.
//
//	etcd-load ENDPOINT,... put|get CALLERS SECONDS
//	etcd-load ENDPOINT,... leader                     prints the leader and its term instead
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"math/rand"
	"os"
	"sort"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
)

// Number of callers that share a connection.
const callersPerConnection = 16

func main() {
	leader, term := leaderOf(strings.Split(os.Args[1], ","))
	what := os.Args[2]
	if what == "leader" {
		fmt.Printf("%s in term %d", leader, term)
		return
	}

	callers, seconds := number(os.Args[3]), number(os.Args[4])
	clients := make([]*clientv3.Client, 1+(callers-1)/callersPerConnection)
	for i := range clients {
		clients[i] = connect(leader)
	}

	took := make([][]float64, callers)
	begin := time.Now()
	end := begin.Add(time.Duration(seconds) * time.Second)
	var all sync.WaitGroup
	for c := range took {
		all.Add(1)
		go func(c int) {
			defer all.Done()
			took[c] = call(clients[c%len(clients)], what, int64(c), end)
		}(c)
	}
	all.Wait()
	elapsed := time.Since(begin).Seconds()

	var ms []float64
	for _, each := range took {
		ms = append(ms, each...)
	}
	sort.Float64s(ms)
	at := func(share float64) float64 { return ms[int(float64(len(ms)-1)*share)] }
	check(json.NewEncoder(os.Stdout).Encode(map[string]float64{
		"requests": float64(len(ms)), "perSecond": float64(len(ms)) / elapsed, "p50Ms": at(0.5), "p99Ms": at(0.99),
	}))
}

// Runs one caller until the deadline and returns its latencies in milliseconds.
func call(client *clientv3.Client, what string, seed int64, end time.Time) (took []float64) {
	random := rand.New(rand.NewSource(seed))
	value := strings.Repeat("\x07", 256)
	for since := time.Now(); since.Before(end); {
		key := "k" + strconv.Itoa(1_000_000+random.Intn(10_000))
		var err error
		if what == "get" {
			_, err = client.Get(context.Background(), key)
		} else {
			_, err = client.Put(context.Background(), key, value)
		}
		check(err)
		now := time.Now()
		took = append(took, now.Sub(since).Seconds()*1000)
		since = now
	}
	return took
}

// Use the leader, so that no request is forwarded.
func leaderOf(endpoints []string) (leader string, term uint64) {
	client := connect(endpoints...)
	defer client.Close()
	for {
		for _, endpoint := range endpoints {
			ctx, cancel := context.WithTimeout(context.Background(), time.Second)
			status, err := client.Status(ctx, endpoint)
			cancel()
			if err == nil && status.Leader == status.Header.MemberId {
				return endpoint, status.RaftTerm
			}
		}
		time.Sleep(100 * time.Millisecond)
	}
}

func connect(endpoints ...string) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints, DialTimeout: 20 * time.Second})
	check(err)
	return client
}

func number(text string) int {
	n, err := strconv.Atoi(text)
	check(err)
	return n
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
