// terminated FENCE DATA_SOURCE. A leader leaves its transactions open, and a successor's claim
// terminates them. They then write again and commit, and ignore all errors.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"log"
	"os"
	"strings"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/lib/pq"
	"incumbent.invalid/incumbent"
)

const staleWrite = "INSERT INTO ledger VALUES ('stale')"

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func count(db *sql.DB, writer string) (rows int) {
	must(0, db.QueryRow("SELECT count(*) FROM ledger WHERE writer = '"+writer+"'").Scan(&rows))
	return rows
}

func main() {
	// Not the leadership's context, whose end would roll back before the claim.
	ctx, fence := context.Background(), os.Args[1]
	campaign := incumbent.Campaign{Election: "e", Fences: []string{fence}}
	db := must(sql.Open(strings.TrimPrefix(fence, "real-"), os.Args[2]))
	must(db.Exec("CREATE TABLE ledger (writer text)"))
	tx, conn := must(db.Begin()), must(db.Conn(ctx))
	must(conn.ExecContext(ctx, "BEGIN"))
	transactions := []incumbent.Tx{tx, struct{ incumbent.Tx }{conn}} // On MySQL, Fence refuses a *sql.Conn.

	must(0, incumbent.Agent{}.Lead(ctx, campaign, func(_ context.Context, l *incumbent.Leadership) error {
		for _, open := range transactions {
			must(0, l.Fence(ctx, open))
			must(open.ExecContext(ctx, staleWrite))
		}
		return nil
	}))
	must(0, incumbent.Agent{}.Lead(ctx, campaign, func(_ context.Context, l *incumbent.Leadership) error {
		next := must(db.Begin())
		must(0, l.Fence(ctx, next))
		must(next.Exec("INSERT INTO ledger VALUES ('successor')"))
		return next.Commit()
	}))

	accepted := 0
	for _, terminated := range transactions {
		// A driver may reconnect only after it has reported an error.
		for i := 0; i < 3; i++ {
			if _, err := terminated.ExecContext(ctx, staleWrite); err == nil {
				accepted++
			}
		}
	}
	_ = tx.Commit()
	_, _ = conn.ExecContext(ctx, "COMMIT")
	fmt.Printf("accepted: %d, stale rows: %d, successor's rows: %d\n", accepted, count(db, "stale"), count(db, "successor"))
}
