// The same load as examples/advanced/lin-kv/load.ts, using etcd's Go client. Each caller keeps one 256-byte request in flight
// for the given number of seconds. If RATE is not 0, that many requests start per second instead, at random times.
// Prints one line of JSON. `etcd.ts` builds and runs it.
//
//	etcd-load ENDPOINT,... put|get CALLERS SECONDS RATE
//	etcd-load ENDPOINT,... leader                          prints the leader and its term instead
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
	"syscall"
	"time"

	"go.etcd.io/etcd/clientv3"
)

// Number of callers that share a connection.
const callersPerConnection = 16

const keyCount = 10_000

var value = strings.Repeat("\x07", 256)

func main() {
	leader, term := leaderOf(strings.Split(os.Args[1], ","))
	what := os.Args[2]
	if what == "leader" {
		fmt.Printf("%s in term %d", leader, term)
		return
	}

	callers, seconds, rate := number(os.Args[3]), number(os.Args[4]), number(os.Args[5])
	clients := make([]*clientv3.Client, 1+(callers-1)/callersPerConnection)
	for i := range clients {
		clients[i] = connect(leader)
		// The connection is made by its first request, which is not measured.
		call(clients[i], "get", 0)
	}

	var ms []float64
	begin := time.Now()
	end := begin.Add(time.Duration(seconds) * time.Second)
	if rate == 0 {
		ms = closedLoop(clients, what, callers, end)
	} else {
		ms = openLoop(clients, what, float64(rate), end)
	}
	elapsed := time.Since(begin).Seconds()

	sort.Float64s(ms)
	at := func(share float64) float64 { return ms[int(float64(len(ms)-1)*share)] }
	check(json.NewEncoder(os.Stdout).Encode(map[string]float64{
		"requests": float64(len(ms)), "perSecond": float64(len(ms)) / elapsed, "p50Ms": at(0.5), "p99Ms": at(0.99),
	}))
}

// Runs the callers until the deadline, and returns their latencies in milliseconds.
func closedLoop(clients []*clientv3.Client, what string, callers int, end time.Time) (ms []float64) {
	took := make([][]float64, callers)
	var all sync.WaitGroup
	for c := range took {
		all.Add(1)
		go func(c int) {
			defer all.Done()
			random := rand.New(rand.NewSource(int64(c)))
			for since := time.Now(); since.Before(end); since = time.Now() {
				call(clients[c%len(clients)], what, random.Intn(keyCount))
				took[c] = append(took[c], time.Since(since).Seconds()*1000)
			}
		}(c)
	}
	all.Wait()

	for _, each := range took {
		ms = append(ms, each...)
	}
	return ms
}

// Starts requests as a Poisson process until the deadline, and returns their latencies in milliseconds.
func openLoop(clients []*clientv3.Client, what string, rate float64, end time.Time) (ms []float64) {
	var lock sync.Mutex
	var all sync.WaitGroup
	random := rand.New(rand.NewSource(time.Now().UnixNano()))
	for next := time.Now(); next.Before(end); next = next.Add(time.Duration(random.ExpFloat64() / rate * 1e9)) {
		// A system call keeps the gaps of less than a millisecond, which a timer could round up.
		for wait := time.Until(next); wait > 0; wait = time.Until(next) {
			duration := syscall.NsecToTimespec(int64(wait))
			syscall.Nanosleep(&duration, nil)
		}

		all.Add(1)
		go func(key int, since time.Time) {
			defer all.Done()
			call(clients[key%len(clients)], what, key)
			took := time.Since(since).Seconds() * 1000
			lock.Lock()
			defer lock.Unlock()
			ms = append(ms, took)
		}(random.Intn(keyCount), time.Now())
	}
	all.Wait()
	return ms
}

func call(client *clientv3.Client, what string, key int) {
	name := "k" + strconv.Itoa(1_000_000+key)
	var err error
	if what == "get" {
		_, err = client.Get(context.Background(), name)
	} else {
		_, err = client.Put(context.Background(), name, value)
	}
	check(err)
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
