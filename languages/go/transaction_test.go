package incumbent

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"testing"
)

// cancelledConn fails as lib/pq does if the context ends during a statement.
type cancelledConn struct {
	driver.Conn
	cancel context.CancelFunc
}

func (c cancelledConn) Connect(context.Context) (driver.Conn, error) { return c, nil }
func (cancelledConn) Driver() driver.Driver                          { return nil }
func (cancelledConn) Close() error                                   { return nil }

func (c cancelledConn) BeginTx(context.Context, driver.TxOptions) (driver.Tx, error) {
	c.cancel()
	return nil, driver.ErrBadConn
}

func TestTransactionReportsACancelledStartAsSuch(t *testing.T) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	db := sql.OpenDB(cancelledConn{cancel: cancel})
	defer db.Close()
	fake, _ := NewFake(context.Background())

	equal(t, fake.Leadership.Transaction(ctx, db, nil), context.Canceled)
}
