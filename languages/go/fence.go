package incumbent

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
)

var errUseTransaction = errors.New("incumbent: on MySQL and MariaDB, DDL or a deadlock would end the fence " +
	"without notice; call Transaction in place of BEGIN, Fence and COMMIT")

// Tx is an open transaction, such as a *sql.Tx.
type Tx interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// TxFunc adapts a transaction of a driver that does not use database/sql.
type TxFunc func(ctx context.Context, query string) error

// ExecContext calls f.
func (f TxFunc) ExecContext(ctx context.Context, query string, _ ...any) (sql.Result, error) {
	return nil, f(ctx, query)
}

// Fence fences the transaction, so that it cannot commit after a successor has started. It returns
// ErrStopped if the lease has ended, and the driver's error for a stale grant or in autocommit
// mode. The transaction can then only roll back.
//
// On MySQL and MariaDB, it returns an error for whatever Transaction accepts. With your own
// *sql.Tx or a TxFunc, statements after DDL or a deadlock are not fenced there.
//
// Above READ COMMITTED, it fixes PostgreSQL's snapshot, so run LOCK TABLE before it.
func (l *Leadership) Fence(ctx context.Context, tx Tx) error { return l.FenceNamed(ctx, tx, "") }

// FenceNamed is Fence for a campaign with several SQL fences.
func (l *Leadership) FenceNamed(ctx context.Context, tx Tx, name string) error {
	return l.execute(ctx, tx, name, false)
}

func (l *Leadership) execute(ctx context.Context, tx Tx, name string, complete bool) error {
	name = l.fenceName(name)
	err := errUseTransaction
	if complete || !l.sql[name].isMySQL() || !acceptsTransaction(tx) {
		err = l.check(ctx, tx, name, complete)
	}
	if err != nil {
		l.abort(tx, l.sql[name])
	}
	return err
}

// fenceName replaces an empty name with that of the only fence.
func (l *Leadership) fenceName(name string) string {
	if name == "" && len(l.sql) == 1 {
		for only := range l.sql {
			return only
		}
	}
	return name
}

func (s statements) isMySQL() bool { return s.Dialect == "mysql" || s.Dialect == "mariadb" }

// abort keeps a caller that ignores the error from committing, even if its context has ended.
func (l *Leadership) abort(tx Tx, fence statements) {
	if len(fence.Abort) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), maxWait)
	defer cancel()
	_, err := tx.ExecContext(ctx, fence.Abort[0])
	if err == nil {
		err = sendEach(ctx, tx, fence.Abort[1:])
	} else if len(fence.AbortPrepared) > 0 {
		err = sendEach(ctx, tx, fence.AbortPrepared)
	}
	// On PostgreSQL, the error is what aborts the transaction.
	// On MySQL, a refused connection has no transaction, or is fenced by Transaction.
	if err == nil || !fence.isMySQL() || acceptsTransaction(tx) {
		return
	}
	// The server may have ended the transaction already, so that later writes would autocommit.
	if tx, ok := tx.(interface{ Rollback() error }); ok {
		_ = tx.Rollback() // A *sql.Tx rejects all later calls, also if this one fails.
		return
	}
	l.client.errorf("the fence failed, and its transaction could not be aborted: %v. "+
		"Later writes are not fenced, so roll back. Fence needs an open transaction, "+
		"and must not prepare its statements.", err)
}

func (l *Leadership) check(ctx context.Context, tx Tx, name string, complete bool) error {
	l.mu.Lock()
	last := l.last
	l.mu.Unlock()
	if l.Remaining() == 0 || complete && (last.Reason == "cancelled" || last.Reason == "timeout") {
		return ErrStopped
	}
	if l.fake != nil {
		return l.fake(ctx, tx, complete)
	}
	queries, err := last.queries(name, complete)
	if err == nil {
		err = sendEach(ctx, tx, queries)
	}
	if err == nil && l.Remaining() == 0 {
		return ErrStopped
	}
	return err
}

// sendEach uses one call each: that is how the database detects autocommit.
func sendEach(ctx context.Context, tx Tx, queries []string) error {
	for _, query := range queries {
		if _, err := tx.ExecContext(ctx, query); err != nil {
			return err
		}
	}
	return nil
}

func (r reply) queries(name string, complete bool) ([]string, error) {
	var names []string
	for key := range r.SQL {
		names = append(names, key)
	}
	switch found := r.SQL[name]; {
	case len(found.Fence) == 0:
		return nil, fmt.Errorf("incumbent: the SQL fences of this leadership are %q; "+
			"campaign with a PostgreSQL or MySQL fence, and name it if there are several", names)
	case !complete:
		return found.Fence, nil
	case len(found.Complete) == 0:
		return nil, errors.New("incumbent: the job is not transactional; set Transactional")
	default:
		return found.Complete, nil
	}
}
