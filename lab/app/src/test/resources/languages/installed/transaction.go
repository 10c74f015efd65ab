// transaction FENCE DATA_SOURCE. Checks Transaction with a pool and with a connection.
package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	_ "github.com/go-sql-driver/mysql"
	_ "github.com/lib/pq"
	"incumbent.invalid/incumbent"
)

var (
	background = context.Background() // A leadership's context would roll back before a claim.
	driver     = strings.TrimPrefix(os.Args[1], "real-")
	admin      = must(sql.Open(driver, os.Args[2]))
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Panic(err)
	}
	return value
}

func expectError(err error, text string) {
	if err == nil || !strings.Contains(err.Error(), text) {
		log.Panicf("expected %q, got %v", text, err)
	}
}

func expectCommitted(want ...int) {
	var ids []int
	for rows := must(admin.Query("SELECT id FROM entry ORDER BY id")); rows.Next(); {
		ids = append(ids, 0)
		must(0, rows.Scan(&ids[len(ids)-1]))
	}
	if fmt.Sprint(ids) != fmt.Sprint(want) {
		log.Panicf("expected %v, got %v", want, ids)
	}
	must(admin.Exec("DELETE FROM entry"))
}

func insert(db incumbent.Tx, id int) error {
	_, err := db.ExecContext(background, fmt.Sprintf("INSERT INTO entry VALUES (%d)", id))
	return err
}

func inserting(ids ...int) incumbent.TransactionFunc {
	return func(_ context.Context, tx *sql.Tx) (err error) {
		for i := 0; i < len(ids) && err == nil; i++ {
			err = insert(tx, ids[i])
		}
		return err
	}
}

func never(context.Context, *sql.Tx) error { panic("the work ran") }

func lead(work func(*incumbent.Leadership)) {
	campaign := incumbent.Campaign{Election: "e", Fences: os.Args[1:2]}
	must(0, incumbent.Client{}.Lead(background, campaign, func(_ context.Context, l *incumbent.Leadership) error {
		work(l)
		return nil
	}))
}

// loseDeadlock relies on InnoDB, which rolls back the transaction that has written less.
func loseDeadlock(_ context.Context, tx *sql.Tx) error {
	other, waited := must(admin.Begin()), make(chan error)
	defer other.Rollback()
	for id := 100; id < 120; id++ {
		must(0, insert(other, id))
	}
	must(0, insert(tx, 1))
	go func() { waited <- insert(other, 1) }()
	defer func() { must(0, <-waited) }()
	return insert(tx, 100)
}

func closeIdleConnection(pool *sql.DB) {
	find, kill := "SELECT pg_backend_pid()", "SELECT pg_terminate_backend(%d, 60000)"
	if driver == "mysql" {
		find, kill = "SELECT CONNECTION_ID()", "KILL %d"
	}
	var id int
	must(0, pool.QueryRow(find).Scan(&id))
	must(admin.Exec(fmt.Sprintf(kill, id)))
}

func checkOutcomes(l *incumbent.Leadership, db incumbent.Database) {
	must(0, l.Transaction(background, db, inserting(1)))
	expectError(l.Transaction(background, db, inserting(2, 2)), "uplicate")
	func() {
		defer func() { _ = recover() }()
		_ = l.Transaction(background, db, func(_ context.Context, tx *sql.Tx) error { panic(insert(tx, 3)) })
	}()
	ctx, cancel := context.WithCancel(background)
	defer cancel()
	expectError(l.Transaction(ctx, db, func(_ context.Context, tx *sql.Tx) error {
		cancel()
		return insert(tx, 4)
	}), "canceled")
	fake, _ := incumbent.NewFake(background)
	must(0, fake.Leadership.Transaction(background, db, inserting(5)))
	expectCommitted(1, 5)

	if conn, ok := db.(*sql.Conn); ok {
		open := must(conn.BeginTx(background, nil))
		must(0, insert(open, 1))
		expectError(l.Transaction(background, db, never), "has an open transaction")
		must(0, open.Commit())
		expectCommitted(1)
	} else {
		must(0, l.Transaction(background, db, inserting(1)))
		closeIdleConnection(db.(*sql.DB))
		must(0, l.Transaction(background, db, inserting(2)))
		expectCommitted(1, 2)
	}
}

// countStatements counts those that the session has prepared and not closed.
func countStatements(l *incumbent.Leadership, db incumbent.Database) (count int) {
	query := "SELECT count(*) FROM pg_prepared_statements"
	must(0, l.Transaction(background, db, func(_ context.Context, tx *sql.Tx) error {
		if driver != "mysql" {
			return tx.QueryRow(query).Scan(&count)
		}
		var name string
		var closed int
		must(0, tx.QueryRow("SHOW SESSION STATUS LIKE 'Com_stmt_prepare'").Scan(&name, &count))
		must(0, tx.QueryRow("SHOW SESSION STATUS LIKE 'Com_stmt_close'").Scan(&name, &closed))
		count -= closed
		return nil
	}))
	return count
}

func checkCleanup(l *incumbent.Leadership, db incumbent.Database) {
	failure, before := errors.New("the work failed"), countStatements(l, db)
	for _, outcome := range []error{nil, failure} {
		err := l.Transaction(background, db, func(_ context.Context, tx *sql.Tx) error {
			must(tx.Prepare("INSERT INTO entry VALUES (1)"))
			return outcome
		})
		if leaked := countStatements(l, db) - before; err != outcome || leaked != 0 {
			log.Panicf("got %v, and %d leaked statements", err, leaked)
		}
	}

	defer time.AfterFunc(time.Minute, func() { log.Panic("open rows block Transaction") }).Stop()
	leaveOpen := func(id int, query string, outcome error) error {
		return l.Transaction(background, db, func(_ context.Context, tx *sql.Tx) error {
			must(0, insert(tx, id))
			must(tx.QueryContext(background, query))
			return outcome
		})
	}
	must(0, leaveOpen(1, "SELECT 1", nil))
	expectError(leaveOpen(2, "SELECT 1", failure), failure.Error())
	must(0, insert(db, 3)) // The connection is in autocommit mode again.
	expectCommitted(1, 3)
	// Whether the driver lets this commit or not, the result must say so.
	if leaveOpen(1, "SELECT id FROM entry WHERE id < 0", nil) == nil {
		expectCommitted(1)
	}
	expectCommitted()
}

func checkEarlyEnd(l *incumbent.Leadership, db incumbent.Database) {
	endWith := func(end func(*sql.Tx) error) {
		expectError(l.Transaction(background, db, func(_ context.Context, tx *sql.Tx) error {
			must(0, insert(tx, 1))
			_ = end(tx)
			expectError(insert(tx, 2), sql.ErrTxDone.Error())
			return nil
		}), "ended early")
		must(0, insert(db, 3))
	}
	endWith((*sql.Tx).Rollback)
	expectCommitted(3)
	endWith((*sql.Tx).Commit)
	if driver == "mysql" {
		expectCommitted(3)
	} else {
		expectCommitted(1, 3) // That commit was fenced.
	}

	must(0, l.Transaction(background, db, func(ctx context.Context, tx *sql.Tx) error {
		must(0, insert(tx, 1))
		return l.Fence(ctx, tx)
	}))
	ended, cancel := context.WithCancel(background)
	cancel()
	expectError(l.Transaction(background, db, func(_ context.Context, tx *sql.Tx) error {
		must(0, insert(tx, 2))
		expectError(l.Fence(ended, tx), "canceled")
		_ = insert(tx, 3)
		return nil
	}), "")
	expectCommitted(1)
}

func checkPostgres(l *incumbent.Leadership, db incumbent.Database) {
	expectError(l.Transaction(background, db, func(ctx context.Context, tx *sql.Tx) error {
		_ = inserting(1, 1)(ctx, tx)
		return nil
	}), "is aborted")
	// After this, lib/pq closes the connection of any *sql.Tx, so it must come from a pool.
	expectError(l.Transaction(background, admin, func(ctx context.Context, tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, "ROLLBACK")
		return err
	}), "ended early")
	expectError(l.Transaction(background, db, func(ctx context.Context, tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, "ROLLBACK; BEGIN")
		return err
	}), "ended early")
	must(0, l.Transaction(background, db, func(ctx context.Context, tx *sql.Tx) error {
		// As the fence of a second leadership does.
		must(tx.ExecContext(ctx, "SET LOCAL incumbent.fenced = 'another grant'"))
		return insert(tx, 1)
	}))
	expectCommitted(1)
}

func checkMySQL(l *incumbent.Leadership, db incumbent.Database) {
	must(0, l.Transaction(background, db, func(ctx context.Context, tx *sql.Tx) error {
		for _, ddl := range []string{"CREATE TABLE copy (id int)", "DROP TABLE entry"} {
			_, err := tx.ExecContext(ctx, ddl)
			expectError(err, "1399")
		}
		return insert(tx, 1)
	}))
	expectError(l.Transaction(background, db, func(ctx context.Context, tx *sql.Tx) error {
		if _, err := tx.ExecContext(ctx, "TRUNCATE entry"); err != nil {
			return err
		}
		return insert(tx, 2)
	}), "1399")
	expectCommitted(1)

	expectError(l.Transaction(background, db, loseDeadlock), "1213")
	expectError(l.Transaction(background, db, func(ctx context.Context, tx *sql.Tx) error {
		expectError(loseDeadlock(ctx, tx), "1213")
		_ = insert(tx, 3)
		return nil
	}), "XA")
	expectError(l.Fence(background, db), "call Transaction")
}

// checkTermination continues after a successor's claim, and ignores all errors.
func checkTermination(db incumbent.Database) {
	opened, replaced, ended := make(chan error), make(chan bool), make(chan error)
	lead(func(l *incumbent.Leadership) {
		go func() {
			ended <- l.Transaction(background, db, func(_ context.Context, tx *sql.Tx) error {
				opened <- insert(tx, 1)
				<-replaced
				for id := 2; id < 5; id++ {
					_ = insert(tx, id)
				}
				return nil
			})
		}()
		must(0, <-opened)
	})
	lead(func(successor *incumbent.Leadership) {
		close(replaced)
		expectError(<-ended, "")
		must(0, successor.Transaction(background, admin, inserting(5)))
	})
	expectCommitted(5)
}

func main() {
	must(admin.Exec("DROP TABLE IF EXISTS entry"))
	must(admin.Exec("CREATE TABLE entry (id int PRIMARY KEY)"))
	// With one connection, the pool hangs if that is not returned, and reuses it if it is.
	pool := must(sql.Open(driver, os.Args[2]))
	pool.SetMaxOpenConns(1)
	for _, db := range []incumbent.Database{pool, must(admin.Conn(background))} {
		lead(func(l *incumbent.Leadership) {
			checkCleanup(l, db)
			checkEarlyEnd(l, db)
			checkOutcomes(l, db)
			if driver == "mysql" {
				checkMySQL(l, db)
			} else {
				checkPostgres(l, db)
			}
			must(0, l.Transaction(background, db, inserting(4)))
			expectCommitted(4)

			must(admin.Exec("UPDATE incumbent_fence SET grant_id = ''"))
			expectError(l.Transaction(background, db, never), "is stale")
		})
		checkTermination(db)
		fmt.Printf("%T: ok\n", db)
	}
}
