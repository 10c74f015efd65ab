// The Go worker of AgentSoakTest.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"os"
	"runtime"
	"sync/atomic"

	"incumbent.invalid/incumbent"
)

var runs atomic.Int64

func serve(ctx context.Context, _ *incumbent.Leadership) error {
	<-ctx.Done()
	return nil
}

func job(context.Context, *incumbent.Run) error {
	runs.Add(1)
	return nil
}

func measure() (objects uint64, goroutines int) {
	var memory runtime.MemStats
	runtime.GC()
	runtime.GC() // a sync.Pool keeps its objects for one collection
	runtime.ReadMemStats(&memory)
	return memory.HeapObjects, runtime.NumGoroutine()
}

func main() {
	ctx, client := context.Background(), incumbent.Client{}
	go func() { log.Fatal(client.Serve(ctx, incumbent.Campaign{Election: "go"}, serve)) }()
	go func() { log.Fatal(client.Serve(ctx, incumbent.Campaign{Election: "shared"}, serve)) }()
	go func() { log.Fatal(client.Schedule(ctx, incumbent.Job{Job: "go"}, job)) }()
	for requests := bufio.NewScanner(os.Stdin); requests.Scan(); {
		if requests.Text() == "runs" {
			fmt.Println(runs.Load())
		} else {
			fmt.Println(measure())
		}
	}
}
