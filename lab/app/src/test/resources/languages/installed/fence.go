// fence MYSQL_USER MYSQL_PASSWORD MYSQL_PORT. See ClientPackageTest for its output.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"log"
	"os"

	"github.com/go-sql-driver/mysql"
	"github.com/lib/pq"
	"incumbent"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func code(err error) any {
	switch err := err.(type) {
	case nil:
		return "ok"
	case *pq.Error:
		return err.Code
	case *mysql.MySQLError:
		return err.Number
	}
	return err
}

func check(name, source string) {
	db := must(sql.Open(name, source))
	campaign := incumbent.Campaign{Election: "e", Fences: []string{"postgres", "mysql"}}
	must(0, incumbent.Agent{}.Lead(context.Background(), campaign, func(ctx context.Context, l *incumbent.Leadership) error {
		inTransaction := func() any {
			tx := must(db.Begin())
			defer tx.Rollback()
			return code(l.FenceNamed(ctx, tx, name))
		}
		noTransaction := struct{ incumbent.Tx }{db} // On MySQL, Fence refuses the *sql.DB itself.
		autocommit, current := code(l.FenceNamed(ctx, noTransaction, name)), inTransaction()
		must(db.Exec("UPDATE incumbent_fence SET grant_id = ''"))
		tx := must(db.Begin())
		defer tx.Rollback()
		stale := l.FenceNamed(ctx, tx, name)
		_, ignored := tx.Exec("DELETE FROM incumbent_fence")
		fmt.Println(name, autocommit, current, code(stale), code(ignored))
		return nil
	}))
}

func main() {
	check("postgres", "sslmode=disable user=postgres")
	check("mysql", fmt.Sprintf("%s:%s@tcp(127.0.0.1:%s)/elections", os.Args[1], os.Args[2], os.Args[3]))
}
