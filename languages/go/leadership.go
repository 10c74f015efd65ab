package incumbent

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// Leadership is one grant. Write inside Transaction, or pass Token or Grant with each write.
// It is safe for concurrent use.
type Leadership struct {
	Token int64
	Grant string

	client Client
	stop   context.CancelFunc
	fake   func(ctx context.Context, tx Tx, complete bool) error
	sql    map[string]statements

	// onShutdown, if it is set, is called instead of stop while the agent shuts down.
	onShutdown context.CancelFunc

	mu   sync.Mutex
	last reply // the newest reply, or the zero value once the lease has ended

	completed atomic.Bool // by Run.Complete
}

// Remaining returns the validity that is left. Once it is 0, it stays 0.
func (l *Leadership) Remaining() time.Duration { return l.update(nil) }

// update checks the clocks, applies the reply if there is one, and returns the validity.
func (l *Leadership) update(next *reply) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if next != nil && l.last.left() > 0 {
		if next.Token != l.last.Token { // A reply extends only the token that it carries.
			next = &reply{}
		}
		l.last = *next
	}
	left := l.last.left()
	if left == 0 {
		l.last = reply{}
	}
	if l.last.State == "stopping" && l.last.Reason == "shutdown" && l.onShutdown != nil {
		l.onShutdown()
	} else if l.last.State != "leading" {
		l.stop()
	}
	return left
}

// workContext checks the clocks on every query, because a timer can be late after a pause.
// A context that is derived from it does not, so check this one or Remaining before an effect.
type workContext struct {
	context.Context
	leadership *Leadership
}

func (c workContext) Err() error {
	c.leadership.Remaining()
	return c.Context.Err()
}

func (c workContext) Done() <-chan struct{} {
	c.leadership.Remaining()
	return c.Context.Done()
}
