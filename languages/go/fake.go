package incumbent

import (
	"context"
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"
)

// Fake provides a leadership and a run for your tests. It needs no agent. Its Transaction commits
// or rolls back an ordinary transaction, without XA.
type Fake struct {
	Leadership *Leadership
	Run        *Run // set its fields as your test requires
	// Bypass makes Fence let the transaction write to protected tables. Otherwise it executes nothing.
	Bypass bool

	fenced    atomic.Int64
	completed atomic.Bool
}

// NewFake returns a fake, and the context to pass to your work.
func NewFake(ctx context.Context) (*Fake, context.Context) {
	ctx, stop := context.WithCancel(ctx)
	f := &Fake{}
	f.Leadership = &Leadership{Token: 1, Grant: fmt.Sprintf("%032x", 1), stop: stop, fake: f.execute}
	f.Leadership.last = reply{
		State:             "leading",
		Token:             1,
		ValidMillis:       math.MaxInt32,
		MaxWallGainMillis: math.MaxInt64,
		sent:              time.Now(),
	}
	f.Run = &Run{
		Leadership:     f.Leadership,
		Job:            "job",
		ScheduledFor:   time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC),
		Attempt:        1,
		IdempotencyKey: "job@2000-01-01T00:00:00Z",
	}
	return f, ctx
}

// Stop ends the work's context, as a hand-over does. The lease stays valid.
func (f *Fake) Stop() { f.Leadership.stop() }

// Lose ends the lease.
func (f *Fake) Lose() { f.Leadership.update(&reply{}) }

// Fenced counts the calls of Fence and Transaction.
func (f *Fake) Fenced() int { return int(f.fenced.Load()) }

// Completed reports whether Complete has succeeded, which requires an earlier Fence.
func (f *Fake) Completed() bool { return f.completed.Load() }

func (f *Fake) execute(ctx context.Context, tx Tx, complete bool) (err error) {
	switch {
	case complete && f.Fenced() == 0:
		return errors.New("incumbent: the transaction is not fenced; call Fence before Complete")
	case complete:
		f.completed.Store(true)
	default:
		f.fenced.Add(1)
		if f.Bypass {
			_, err = tx.ExecContext(ctx, "SET LOCAL incumbent.bypass = on")
		}
	}
	return err
}
