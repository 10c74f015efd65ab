// The job of ClientJobFaultsTest. This one uses fast failover.
package main

import (
	"context"
	"database/sql"
	"log"
	"os"
	"time"

	_ "github.com/lib/pq"
	"incumbent"
)

func hold(point string) {
	for err := os.Rename(point, os.Args[1]); err == nil; _, err = os.Stat(os.Args[1]) {
		time.Sleep(20 * time.Millisecond)
	}
}

func main() {
	db, err := sql.Open("postgres", "")
	if err != nil {
		log.Fatal(err)
	}
	job := incumbent.Job{
		Job: "tick", Cron: "*/2 * * * * *", Zone: "UTC", CatchUp: 1000,
		Backoff: 100 * time.Millisecond, Transactional: true, AllEffectsFenced: true,
	}
	// The transaction ignores the run's context, so that only the database can stop it.
	ctx := context.Background()
	log.Fatal(incumbent.Agent{}.Schedule(ctx, job, func(_ context.Context, run *incumbent.Run) error {
		tx, err := db.Begin()
		if err != nil {
			return err
		}
		defer tx.Rollback()
		if err := run.Fence(ctx, tx); err != nil {
			return err
		}
		if _, err := tx.Exec("INSERT INTO tick (due) VALUES ($1)", run.ScheduledFor); err != nil {
			return err
		}
		hold("written")
		if err := run.Complete(ctx, tx); err != nil {
			return err
		}
		hold("completed")
		if err := tx.Commit(); err != nil {
			return err
		}
		hold("committed")
		return nil
	}))
}
