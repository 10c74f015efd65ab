// The application of ClientScenariosTest. Arguments: the job, its behaviour, its timeout.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"syscall"
	"time"

	_ "github.com/lib/pq"
	"incumbent.invalid/incumbent"
)

func idle(ctx context.Context, run *incumbent.Run) error {
	db, err := sql.Open("postgres", "")
	if err != nil {
		return err
	}
	defer db.Close()
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return err
	}
	defer tx.Rollback()
	if err := run.Fence(ctx, tx); err != nil {
		return err
	}
	time.Sleep(6 * time.Second)
	if err := run.Complete(ctx, tx); err != nil {
		return err
	}
	return tx.Commit()
}

func work(ctx context.Context, run *incumbent.Run) error {
	log.Print("started")
	switch os.Args[2] {
	case "block":
		time.Sleep(6 * time.Second)
		return nil
	case "fail":
		return fmt.Errorf("no invoice: %w", errors.New("disk on fire"))
	case "idle":
		return idle(ctx, run)
	}
	for ; ctx.Err() == nil; time.Sleep(50 * time.Millisecond) {
		if _, err := os.Stat(run.Job + ".end"); err == nil {
			return nil
		}
	}
	return ctx.Err()
}

func serve(ctx context.Context, _ *incumbent.Leadership) error {
	log.Print("serving")
	<-ctx.Done()
	return nil
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	timeout, _ := time.ParseDuration(os.Args[3] + "s")
	job := incumbent.Job{Job: os.Args[1], Transactional: os.Args[2] == "idle", Timeout: timeout}
	client := incumbent.Client{ShutdownTimeout: 2 * time.Minute}
	if os.Args[2] == "serve" {
		campaign := incumbent.Campaign{Election: job.Job, Fences: []string{"db"}}
		if err := client.Serve(ctx, campaign, serve); err != nil {
			log.Fatal(err)
		}
	} else if err := client.Schedule(ctx, job, work); err != nil {
		log.Fatal(err)
	}
}
