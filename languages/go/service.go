package incumbent

import (
	"context"
	"errors"
	"fmt"
	"log"
	"runtime/debug"
	"time"
)

const minBackoff, maxBackoff = time.Second, time.Minute

// Serve runs work whenever this process leads the election. If work fails or panics, the error is
// reported, and the process campaigns again after a backoff.
//
// Serve returns nil once ctx has ended, work has returned and its leadership is released, so wait
// for it before you exit. It returns earlier, with an *Error, only if the campaign is rejected.
func (a Agent) Serve(ctx context.Context, campaign Campaign, work Work) error {
	var backoff time.Duration
	for ctx.Err() == nil {
		delay := retryDelay
		led, err := a.campaign(ctx, campaign, func(ctx context.Context, l *Leadership) error {
			began := time.Now()
			err := supervise(ctx, "service "+campaign.Election, func() error { return work(ctx, l) })
			if time.Since(began) >= maxBackoff {
				backoff = 0
			}
			if ctx.Err() == nil {
				backoff = nextBackoff(backoff)
				delay = backoff
			}
			return err
		})
		if !led && err != nil && ctx.Err() == nil {
			return err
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
func supervise(ctx context.Context, label string, work func() error) (err error) {
	running, end := context.WithCancel(context.Background())
	defer end()
	go func(delay time.Duration) {
		<-ctx.Done()
		if sleepUnlessDone(running, delay); running.Err() == nil {
			log.Printf("incumbent: the %s was asked to stop, and is still running", label)
		}
	}(hungDelay)
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("panic: %v\n%s", value, debug.Stack())
		}
		stopped := ctx.Err() != nil && (errors.Is(err, ctx.Err()) || errors.Is(err, ErrStopped))
		if err != nil && !stopped {
			log.Printf("incumbent: the %s failed: %v", label, err)
		}
	}()
	return work()
}
