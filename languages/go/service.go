package incumbent

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"
	"time"
)

const (
	minBackoff = time.Second
	maxBackoff = time.Minute
)

// Serve runs work whenever this process leads the election. Returning ends the leadership, so work
// waits for its context, and leaves nothing running. If it fails or panics, the error is reported.
// Either way, the process campaigns again after a backoff.
//
// The backoff grows from 1 s to 1 min. If the work was asked to stop, its error is at most a
// warning. If it still runs 5 s after that request, a warning is logged, and it keeps the
// leadership until it returns. While the agent is down, the library logs that every minute, and
// retries. It registers again with an agent that has restarted.
//
// Serve returns nil once ctx has ended, work has returned and its leadership is released, so wait
// for it before you exit. It returns earlier, with an *Error, only if the campaign is rejected.
func (c Client) Serve(ctx context.Context, campaign Campaign, work Work) error {
	c.logQueue = &logQueue{logger: c.logger()}
	defer c.logQueue.flush()
	c.warnOfBareDurations(campaign)
	label := "service " + campaign.Election
	var backoff time.Duration
	hasWarned := false
	for ctx.Err() == nil {
		delay, endedEarly := retryDelay, false
		led, err := c.campaign(ctx, campaign, false, func(ctx context.Context, l *Leadership) error {
			began := time.Now()
			err := c.supervise(ctx, label, func() error { return work(ctx, l) })
			if time.Since(began) >= maxBackoff {
				backoff = 0
			}
			if ctx.Err() == nil {
				backoff = nextBackoff(backoff)
				delay, endedEarly = backoff, true
			}
			return err
		})
		if !led && err != nil && ctx.Err() == nil {
			c.logRejection(label, err)
			return err
		}
		if endedEarly && err == nil && ctx.Err() == nil && !hasWarned {
			hasWarned = true
			c.warnf("the %s returned without being asked to stop, which ends its leadership. Anything that "+
				"it left running will run on several replicas. Wait for ctx.Done(), and stop what you "+
				"started before you return.", label)
		}
		sleepUnlessDone(ctx, delay)
	}
	return nil
}

func nextBackoff(last time.Duration) time.Duration {
	if last == 0 {
		return minBackoff
	}
	return shorter(2*last, maxBackoff)
}

// supervise turns a panic into an error. It logs a slow stop, and any error but a requested stop.
// After a stop, an error is only a warning, because drivers report a cancellation in their own way.
func (c Client) supervise(ctx context.Context, label string, work func() error) (err error) {
	running, end := context.WithCancel(context.Background())
	defer end()
	go func(delay time.Duration) {
		<-ctx.Done()
		if sleepUnlessDone(running, delay); running.Err() == nil {
			c.warnf("the %s was asked to stop, and is still running", label)
		}
	}(hungDelay)
	defer func() {
		value := recover()
		if value != nil {
			err = fmt.Errorf("panic: %v\n%s", value, debug.Stack())
		}
		switch {
		case err == nil:
		case ctx.Err() == nil || value != nil:
			c.errorf("the %s failed: %v", label, err)
		case !errors.Is(err, ctx.Err()) && !errors.Is(err, ErrStopped):
			c.warnf("the %s was asked to stop, and ended with: %v", label, err)
		}
	}()
	return work()
}

// logRejection also reaches an application that discards the result of its goroutine.
func (c Client) logRejection(label string, err error) {
	c.errorf("the %s was rejected, and does not run: %s", label, strings.TrimPrefix(err.Error(), "incumbent: "))
}
