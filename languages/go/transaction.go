package incumbent

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"reflect"
)

const (
	// postgresProbe selects a row if an earlier message has started a transaction.
	postgresProbe = "SELECT WHERE transaction_timestamp() <> statement_timestamp()"
	// mysqlProbe fails in a transaction. Otherwise it affects only the empty one of BeginTx.
	mysqlProbe = "SET TRANSACTION READ WRITE"
	// postgresCheck accepts any grant, because the work may add the fence of another leadership. It
	// aborts the transaction and has no result set, because lib/pq swaps its reply with unread rows.
	postgresCheck = "DO $$ BEGIN IF COALESCE(current_setting('incumbent.fenced', true), '') = '' THEN " +
		"RAISE '" + endedEarly + "'; END IF; END $$"
	endedEarly = "incumbent: the fenced transaction has ended early; " +
		"do not commit or roll back inside it, and return each error"
	alreadyOpen = "incumbent: the connection has an open transaction, so Transaction cannot start; " +
		"commit or roll back first, or pass the *sql.DB"
)

// Database is a *sql.DB, a type that embeds one, or a *sql.Conn.
type Database interface {
	Tx
	PingContext(ctx context.Context) error
}

type connectionPool interface {
	Conn(ctx context.Context) (*sql.Conn, error)
	Stats() sql.DBStats
}

// TransactionFunc runs statements in a fenced transaction. It must not commit or roll back.
type TransactionFunc func(ctx context.Context, tx *sql.Tx) error

// Transaction runs work in a fenced transaction, and commits it. It cannot commit after a successor
// has started. It rolls back if work returns an error or panics, or if ctx has ended. If the
// connection is lost during the commit, the outcome is unknown.
//
// Before it calls work, it returns an error if the connection has an open transaction, ErrStopped
// if the lease has ended, and the driver's error for a stale grant.
//
// On MySQL and MariaDB this is an XA transaction. The server rejects DDL, COMMIT and every write
// after a deadlock, with error 1399. To retry, repeat the whole call.
func (l *Leadership) Transaction(ctx context.Context, db Database, work TransactionFunc) error {
	return l.TransactionNamed(ctx, db, "", work)
}

// TransactionNamed is Transaction for a campaign with several SQL fences.
func (l *Leadership) TransactionNamed(ctx context.Context, db Database, name string, work TransactionFunc) error {
	name = l.fenceName(name)
	script, err := l.scriptFor(name)
	if err != nil {
		return err
	}
	conn, tx, err := script.beginOn(ctx, db)
	if err != nil {
		return causeOf(ctx, err)
	}
	if _, isBorrowed := db.(connectionPool); isBorrowed {
		defer conn.Close()
	}
	isCommitted := false
	defer func() {
		if !isCommitted {
			script.rollBack(conn, tx)
		}
	}()
	ctx = workContext{ctx, l}
	if err = script.startXA(ctx, tx); err == nil {
		err = l.check(ctx, tx, name, false)
	}
	if err != nil {
		return causeOf(ctx, err)
	}
	if err := work(ctx, tx); err != nil {
		return err
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	// The commit cannot be cancelled, which would leave its outcome unknown.
	err = script.commit(detachedContext{ctx}, conn, tx)
	isCommitted = err == nil
	if errors.Is(err, sql.ErrTxDone) {
		return errors.New(endedEarly)
	}
	return err
}

// causeOf reports a cancellation as BeginTx does. lib/pq calls it a bad connection.
func causeOf(ctx context.Context, err error) error {
	if errors.Is(err, driver.ErrBadConn) && ctx.Err() != nil {
		return ctx.Err()
	}
	return err
}

func acceptsTransaction(tx Tx) bool {
	_, isConn := tx.(*sql.Conn)
	_, isPool := tx.(connectionPool)
	return isConn || isPool
}

// transactionScript is empty for a fake. Only MySQL and MariaDB have an xid.
type transactionScript struct{ probe, xid string }

// scriptFor uses XA on MySQL and MariaDB. They end an ordinary transaction at DDL or a deadlock,
// and run later statements without the fence. In an XA transaction they reject both instead. It is
// never prepared, so the server rolls it back with its connection, and nothing needs recovery.
func (l *Leadership) scriptFor(name string) (transactionScript, error) {
	if l.Remaining() == 0 {
		return transactionScript{}, ErrStopped
	}
	if l.fake != nil {
		return transactionScript{}, nil
	}
	if _, err := (reply{SQL: l.sql}).queries(name, false); err != nil {
		return transactionScript{}, err
	}
	if !l.sql[name].isMySQL() {
		return transactionScript{probe: postgresProbe}, nil
	}
	id, err := newRequestID()
	return transactionScript{probe: mysqlProbe, xid: "'incumbent-" + id + "'"}, err
}

// beginOn holds the connection beyond the Tx, so that the pool cannot get it in an XA state.
func (s transactionScript) beginOn(ctx context.Context, db Database) (*sql.Conn, *sql.Tx, error) {
	if conn, ok := db.(*sql.Conn); ok {
		tx, err := s.begin(ctx, conn)
		return conn, tx, err
	}
	pool, ok := db.(connectionPool)
	if !ok {
		return nil, nil, fmt.Errorf("incumbent: Transaction cannot start on a %T; pass a *sql.DB or a *sql.Conn", db)
	}
	// As with BeginTx, an idle connection that the server has closed is no error.
	for stale := pool.Stats().Idle; ; stale-- {
		conn, err := pool.Conn(ctx)
		if err != nil {
			return nil, nil, err
		}
		tx, err := s.begin(ctx, conn)
		if err == nil {
			return conn, tx, nil
		}
		discard(conn)
		if stale == 0 || !errors.Is(err, driver.ErrBadConn) {
			return nil, nil, err
		}
	}
}

// begin leaves an open transaction as it is. BeginTx alone would commit it on MySQL.
func (s transactionScript) begin(ctx context.Context, conn *sql.Conn) (*sql.Tx, error) {
	if s.probe != "" {
		result, err := conn.ExecContext(ctx, s.probe)
		if hasMySQLCode(err, 1399, 1568) { // XAER_RMFAIL and ER_CANT_CHANGE_TX_CHARACTERISTICS
			return nil, fmt.Errorf("%s: %w", alreadyOpen, err)
		}
		if err != nil {
			return nil, err
		}
		if rows, _ := result.RowsAffected(); rows > 0 {
			return nil, errors.New(alreadyOpen)
		}
	}
	// With ctx, database/sql would roll back in a goroutine, possibly after Transaction has returned.
	return conn.BeginTx(detachedContext{ctx}, nil)
}

// startXA replaces the empty transaction of BeginTx, whatever the session's completion_type.
func (s transactionScript) startXA(ctx context.Context, tx *sql.Tx) error {
	if s.xid == "" {
		return nil
	}
	return sendEach(ctx, tx, []string{"ROLLBACK AND NO CHAIN NO RELEASE", "XA START " + s.xid})
}

// commit ends the Tx before XA, although the server rejects that COMMIT. This closes the rows that
// would block XA END, and keeps the work's goroutines from writing in autocommit mode afterwards.
func (s transactionScript) commit(ctx context.Context, conn *sql.Conn, tx *sql.Tx) error {
	if s.probe == postgresProbe {
		// PostgreSQL's COMMIT reports no failure after an ignored error or a ROLLBACK.
		if _, err := tx.ExecContext(ctx, postgresCheck); err != nil {
			return err
		}
	}
	err := tx.Commit()
	if s.xid == "" || err != nil && !hasMySQLCode(err, 1399) {
		return err
	}
	return sendEach(ctx, conn, []string{"XA END " + s.xid, "XA COMMIT " + s.xid + " ONE PHASE"})
}

// rollBack also ends the Tx first. It reports nothing, so that the caller keeps the original error.
func (s transactionScript) rollBack(conn *sql.Conn, tx *sql.Tx) {
	err := tx.Rollback()
	if s.xid != "" {
		ctx, cancel := context.WithTimeout(context.Background(), maxWait)
		defer cancel()
		_, _ = conn.ExecContext(ctx, "XA END "+s.xid) // It fails after a deadlock.
		_, err = conn.ExecContext(ctx, "XA ROLLBACK "+s.xid)
	}
	// With XAER_NOTA and XA_RB…, the server has rolled back already.
	if err != nil && !errors.Is(err, sql.ErrTxDone) && !hasMySQLCode(err, 1397, 1402, 1613, 1614) {
		discard(conn)
	}
}

// discard closes the connection, so that the server rolls back, and releases the fence's lock.
func discard(conn *sql.Conn) {
	_ = conn.Raw(func(any) error { return driver.ErrBadConn })
}

// hasMySQLCode reads the Number of a *mysql.MySQLError, because we import no driver.
func hasMySQLCode(err error, codes ...uint64) bool {
	for ; err != nil; err = errors.Unwrap(err) {
		value := reflect.Indirect(reflect.ValueOf(err))
		if value.Kind() != reflect.Struct {
			continue
		}
		number := value.FieldByName("Number")
		for _, code := range codes {
			if number.CanUint() && number.Uint() == code {
				return true
			}
		}
	}
	return false
}
