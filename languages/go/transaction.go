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
	// postgresBegin selects a row if an earlier message has started the transaction, in which BEGIN
	// only warns.
	postgresBegin = "BEGIN; SELECT WHERE transaction_timestamp() <> statement_timestamp()"
	// postgresCheck accepts any grant, because the work may add the fence of another leadership.
	postgresCheck = "SELECT CASE WHEN current_setting('incumbent.fenced', true) <> '' THEN 'incumbent.fenced' END"
	alreadyOpen   = "incumbent: the connection has an open transaction, so Transaction cannot start; " +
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

// TransactionFunc runs statements in a fenced transaction. Use its ctx for each of them. Close all
// rows and prepared statements, because a *sql.Conn does not, unlike a *sql.Tx.
type TransactionFunc func(ctx context.Context, conn *sql.Conn) error

// Transaction runs work in a fenced transaction, and commits it. It cannot commit after a successor
// has started. It rolls back if work returns an error or panics, or if ctx has ended; a
// connection from a pool is then closed. If the connection is lost during the commit, the outcome
// is unknown.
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
	conn, err := script.startOn(ctx, db)
	if err != nil {
		return causeOf(ctx, err)
	}
	_, isBorrowed := db.(connectionPool)
	if isBorrowed {
		defer conn.Close()
	}
	isCommitted := false
	defer func() {
		switch {
		case isCommitted:
		case isBorrowed && l.fake == nil:
			discard(conn) // The work may have left rows unread, or goroutines that still write.
		default:
			script.rollBack(conn)
		}
	}()
	if err := l.runFenced(ctx, conn, name, work); err != nil {
		return err
	}
	// As with a *sql.Tx, the commit cannot be cancelled, which would leave its outcome unknown.
	ctx = detachedContext{ctx}
	if script.begin == postgresBegin {
		err = requireFenced(ctx, conn)
	}
	if err == nil {
		err = sendEach(ctx, conn, script.commit)
	}
	isCommitted = err == nil
	return err
}

// requireFenced precedes PostgreSQL's COMMIT, which reports no failure after an ignored error. It
// reads a value because lib/pq could take the rest of unread rows for the reply to a statement.
func requireFenced(ctx context.Context, conn *sql.Conn) error {
	var reply sql.NullString
	err := conn.QueryRowContext(ctx, postgresCheck).Scan(&reply)
	if err == nil && reply.String != "incumbent.fenced" {
		return errors.New("incumbent: the fenced transaction has ended early; do not commit or roll back inside it")
	}
	return err
}

func (l *Leadership) runFenced(ctx context.Context, conn *sql.Conn, name string, work TransactionFunc) error {
	// Its end closes the rows that work leaves open, and stops the statements of its goroutines.
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ctx = workContext{ctx, l}
	if err := l.check(ctx, conn, name, false); err != nil {
		return causeOf(ctx, err)
	}
	if err := work(ctx, conn); err != nil {
		return err
	}
	return ctx.Err()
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

type transactionScript struct {
	begin            string
	commit, rollback []string
}

// scriptFor uses XA on MySQL and MariaDB. They end an ordinary transaction at DDL or a deadlock,
// and run later statements without the fence. In an XA transaction they reject both instead. It is
// never prepared, so the server rolls it back with its connection, and nothing needs recovery.
func (l *Leadership) scriptFor(name string) (transactionScript, error) {
	if l.Remaining() == 0 {
		return transactionScript{}, ErrStopped
	}
	if l.fake != nil {
		return transactionScript{"BEGIN", []string{"COMMIT"}, []string{"ROLLBACK"}}, nil
	}
	if _, err := (reply{SQL: l.sql}).queries(name, false); err != nil {
		return transactionScript{}, err
	}
	if !l.sql[name].isMySQL() {
		return transactionScript{postgresBegin, []string{"COMMIT"}, []string{"ROLLBACK"}}, nil
	}
	id, err := newRequestID()
	xid := "'incumbent-" + id + "'"
	return transactionScript{
		begin:    "XA START " + xid,
		commit:   []string{"XA END " + xid, "XA COMMIT " + xid + " ONE PHASE"},
		rollback: []string{"XA END " + xid, "XA ROLLBACK " + xid},
	}, err
}

func (s transactionScript) startOn(ctx context.Context, db Database) (*sql.Conn, error) {
	if conn, ok := db.(*sql.Conn); ok {
		return conn, s.start(ctx, conn)
	}
	pool, ok := db.(connectionPool)
	if !ok {
		return nil, fmt.Errorf("incumbent: Transaction cannot start on a %T; pass a *sql.DB or a *sql.Conn", db)
	}
	// As with BeginTx, an idle connection that the server has closed is no error.
	for stale := pool.Stats().Idle; ; stale-- {
		conn, err := pool.Conn(ctx)
		if err != nil {
			return nil, err
		}
		if err = s.start(ctx, conn); err == nil {
			return conn, nil
		}
		discard(conn)
		if stale == 0 || !errors.Is(err, driver.ErrBadConn) {
			return nil, err
		}
	}
}

// start leaves an open transaction as it is.
func (s transactionScript) start(ctx context.Context, conn *sql.Conn) error {
	result, err := conn.ExecContext(ctx, s.begin)
	if hasMySQLCode(err, 1399, 1400) { // XAER_RMFAIL and XAER_OUTSIDE
		return fmt.Errorf("%s: %w", alreadyOpen, err)
	}
	if err != nil || s.begin != postgresBegin {
		return err
	}
	if rows, _ := result.RowsAffected(); rows > 0 {
		return errors.New(alreadyOpen)
	}
	return nil
}

// rollBack reports nothing, so that the caller keeps the original error.
func (s transactionScript) rollBack(conn *sql.Conn) {
	ctx, cancel := context.WithTimeout(context.Background(), maxWait)
	defer cancel()
	var err error
	for _, query := range s.rollback { // The last one decides: after a deadlock, XA END fails.
		_, err = conn.ExecContext(ctx, query)
	}
	// With XAER_NOTA and XA_RB…, the server has rolled back already.
	if err != nil && !hasMySQLCode(err, 1397, 1402, 1613, 1614) {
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
