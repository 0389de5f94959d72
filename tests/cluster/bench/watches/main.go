// Holds quiet watches through etcd's Go client, while the member that serves them stops. `../crowds.ts` builds and runs it.
//
//	watches ENDPOINT,... WATCHES OTHER_CHANGES
//
// It opens the watches on the first endpoint, changes other keys, and prints "ready". A line on its input announces that
// the member has stopped. It then changes every watched key, and prints the milliseconds until all watches have reported that.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3"
)

const (
	clientCount = 30
	putsPerTxn  = 100
)

func main() {
	endpoints := strings.Split(os.Args[1], ",")
	watches, otherChanges := number(os.Args[2]), number(os.Args[3])
	writer := connect(endpoints[1])
	clients := make([]*clientv3.Client, clientCount)
	for i := range clients {
		clients[i] = connect(endpoints[0])
	}

	// A watch resumes after its last event, so each gets one before the other keys change.
	var before, after sync.WaitGroup
	before.Add(watches)
	after.Add(watches)
	for i := 0; i < watches; i++ {
		responses := clients[i%clientCount].Watch(context.Background(), fmt.Sprintf("quiet/%d/", i), clientv3.WithPrefix())
		go func() {
			awaitValue(responses, "before")
			before.Done()
			awaitValue(responses, "after")
			after.Done()
		}()
	}
	putAll(writer, watches, func(i int) clientv3.Op { return clientv3.OpPut(fmt.Sprintf("quiet/%d/key", i), "before") })
	before.Wait()
	putAll(writer, otherChanges, func(i int) clientv3.Op { return clientv3.OpPut(fmt.Sprintf("busy/%d", i%putsPerTxn), "v") })

	for _, client := range clients {
		client.SetEndpoints(endpoints...)
	}
	time.Sleep(500 * time.Millisecond)
	fmt.Println("ready")
	_, err := bufio.NewReader(os.Stdin).ReadString('\n')
	check(err)

	stoppedAt := time.Now()
	putAll(writer, watches, func(i int) clientv3.Op { return clientv3.OpPut(fmt.Sprintf("quiet/%d/key", i), "after") })
	after.Wait()
	fmt.Println(time.Since(stoppedAt).Milliseconds())
}

func awaitValue(responses clientv3.WatchChan, value string) {
	for response := range responses {
		for _, event := range response.Events {
			if string(event.Kv.Value) == value {
				return
			}
		}
	}
	log.Fatal("a watch has ended")
}

// Sends the puts in transactions, eight at a time. It repeats those that fail, or take over a second.
func putAll(client *clientv3.Client, count int, put func(int) clientv3.Op) {
	slots := make(chan bool, 8)
	var all sync.WaitGroup
	for first := 0; first < count; first += putsPerTxn {
		var puts []clientv3.Op
		for i := first; i < count && i < first+putsPerTxn; i++ {
			puts = append(puts, put(i))
		}

		slots <- true
		all.Add(1)
		go func() {
			for !commit(client, puts) {
				time.Sleep(20 * time.Millisecond)
			}
			<-slots
			all.Done()
		}()
	}
	all.Wait()
}

func commit(client *clientv3.Client, puts []clientv3.Op) bool {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_, err := client.Txn(ctx).Then(puts...).Commit()
	return err == nil
}

func connect(endpoint string) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, DialTimeout: 20 * time.Second})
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
