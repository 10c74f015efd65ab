package incumbent

import (
	"context"
	"encoding/json"
	"errors"
	"time"
)

const (
	maxHungAttempts    = 3
	maxShutdownTimeout = 24 * time.Hour
)

// defaultShutdownTimeout leaves a job 2 s of the agent's default grace to stop in.
const defaultShutdownTimeout = 8 * time.Second

var errNotCompleted = errors.New("the transactional job returned without a successful call of " +
	"Complete; a retry repeats whatever it has committed")

// Job defines a scheduled job. Only Job is required, and a zero value selects the default.
// See docs/reference/agent.md.
type Job struct {
	Job              string        `json:"job"`
	Cron             string        `json:"cron,omitempty"`         // without it, the job runs only on request
	Zone             string        `json:"zone,omitempty"`         // required with Cron
	AdjustForDST     bool          `json:"adjustForDst,omitempty"` // no effect: every job is adjusted
	Transactional    bool          `json:"transactional,omitempty"`
	AllEffectsFenced bool          `json:"allEffectsFenced,omitempty"`
	Database         string        `json:"database,omitempty"` // the name of one of the agent's fences
	CatchUp          int           `json:"catchUp,omitempty"`
	MaxAttempts      int           `json:"maxAttempts,omitempty"`
	Backoff          time.Duration `json:"-"`
	Timeout          time.Duration `json:"-"`
	SkipAfter        time.Duration `json:"-"`
	OnUnknownOutcome string        `json:"onUnknownOutcome,omitempty"` // "run-again", "skip" or "run-again-if-safe"
	Name             string        `json:"name,omitempty"`             // of this worker
}

type workerRequest struct {
	Job
	RequestID       string `json:"requestId"`
	BackoffMillis   int64  `json:"backoffMillis,omitempty"`
	TimeoutMillis   int64  `json:"timeoutMillis,omitempty"`
	SkipAfterMillis int64  `json:"skipAfterMillis,omitempty"`
}

// Run is one attempt of a job. All attempts of a run have the same IdempotencyKey.
type Run struct {
	*Leadership    `json:"-"`
	Job            string
	ScheduledFor   time.Time
	Attempt        int
	IdempotencyKey string
	Manual         bool
}

// Complete records a transactional job's success in the fenced transaction. Commit afterwards.
func (r *Run) Complete(ctx context.Context, tx Tx) error {
	err := r.execute(ctx, tx, "", true)
	if err == nil {
		r.completed.Store(true)
	}
	return err
}

// requireCompletion returns an error if the job is transactional and Complete has not succeeded.
func (r *Run) requireCompletion() error {
	for _, sql := range r.sql {
		if len(sql.Complete) > 0 && !r.completed.Load() {
			return errNotCompleted
		}
	}
	return nil
}

// JobFunc performs a run. Nil means success, unless ctx has ended: the run is then cut short. A
// transactional job succeeds only by committing after Complete. Any other job is repeated after an
// error, or after it was cut short, only if it sets MaxAttempts or Backoff; OnUnknownOutcome
// "run-again" covers the latter.
type JobFunc func(ctx context.Context, run *Run) error

// Schedule makes this process a worker of the job. One worker runs work for each scheduled time.
// An error or a panic fails the attempt.
//
// When ctx ends, no further run starts, and the context of a running one ends after
// ShutdownTimeout. Schedule returns as Serve does, but does not wait for an attempt that it has
// left behind because it still ran after the end of its lease.
func (c Client) Schedule(ctx context.Context, job Job, work JobFunc) error {
	c.logQueue = &logQueue{logger: c.logger()}
	defer c.logQueue.flush()
	label := "job " + job.Job
	c.warnIfBare(label, "Backoff", job.Backoff)
	c.warnIfBare(label, "Timeout", job.Timeout)
	c.warnIfBare(label, "SkipAfter", job.SkipAfter)
	if c.ShutdownTimeout > 0 { // A negative one is rejected.
		c.warnIfBare(label, "ShutdownTimeout", c.ShutdownTimeout)
	}
	err := c.schedule(ctx, job, work)
	if err != nil {
		c.logRejection(label, err)
	}
	return err
}

func (c Client) schedule(ctx context.Context, job Job, work JobFunc) error {
	if c.ShutdownTimeout < 0 || c.ShutdownTimeout > maxShutdownTimeout {
		return &Error{0, "ShutdownTimeout is out of range; use 0 to 24 hours"}
	}
	slots := make(chan struct{}, maxHungAttempts) // the newest worker, and those left behind
	for ctx.Err() == nil {
		select {
		case slots <- struct{}{}:
		case <-ctx.Done():
			return nil
		}
		next := make(chan error, 2)
		onHung := func() {
			c.errorf("an attempt of the job %s does not stop, and is left behind (%d of %d). "+
				"At that limit, this process takes no runs until one has returned.", job.Job, len(slots), cap(slots))
			next <- nil
		}
		go func() {
			var err error
			defer func() { // also if work ends this goroutine
				<-slots
				next <- err
			}()
			err = c.runWorker(ctx, job, work, onHung)
		}()
		if err := <-next; err != nil && ctx.Err() == nil {
			return err
		}
		sleepUnlessDone(ctx, retryDelay)
	}
	return nil
}

// runWorker registers, and performs runs until that registration ends.
func (c Client) runWorker(ctx context.Context, job Job, work JobFunc, onHung func()) error {
	id, err := newRequestID()
	if err != nil {
		return err
	}
	r, err := c.retry(ctx, "/workers", workerRequest{
		Job:             job,
		RequestID:       id,
		BackoffMillis:   job.Backoff.Milliseconds(),
		TimeoutMillis:   job.Timeout.Milliseconds(),
		SkipAfterMillis: job.SkipAfter.Milliseconds(),
	})
	if err != nil {
		return err
	}
	worker := c.newCandidacy(r, "job "+job.Job)
	// The agent may have assigned a run whose reply has not arrived.
	unreported := outcome{Declined: true}
	defer worker.leave(&unreported)
	var token int64
	for {
		if r, err = worker.awaitGrant(ctx, r, token); err != nil || r.left() == 0 {
			return err
		}
		token = r.Token
		unreported = outcome{} // in case work ends this goroutine
		result, left := worker.attempt(ctx, r, work, onHung)
		result.Token = token
		unreported = result
		if ctx.Err() != nil || left == 0 {
			return nil
		}
		valid, cancel := context.WithTimeout(context.Background(), left)
		r, err = c.retry(valid, worker.path+"/stopped", result)
		cancel()
		if err != nil {
			return nil // Leaving reports the outcome again.
		}
		unreported = outcome{Declined: true}
	}
}

// attempt returns the outcome, and the validity that is left for reporting it.
func (c candidacy) attempt(ctx context.Context, r reply, work JobFunc, onHung func()) (outcome, time.Duration) {
	ctx, beginShutdown := context.WithCancel(ctx)
	defer beginShutdown()
	delayed, cancel := c.delayShutdown(ctx)
	defer cancel()
	runCtx, lease := c.hold(delayed, r, onHung, beginShutdown)
	defer lease.end()
	run := &Run{Leadership: lease.leadership}
	if ctx.Err() != nil || runCtx.Err() != nil || r.State != "leading" {
		return outcome{Declined: true}, run.Remaining()
	}
	err := json.Unmarshal(r.Run, run)
	if err == nil {
		err = c.client.supervise(runCtx, c.label, func() error {
			if err := work(runCtx, run); err != nil {
				return err
			}
			if runCtx.Err() != nil && !run.completed.Load() {
				return runCtx.Err() // Any code that has the context may have stopped early.
			}
			return run.requireCompletion()
		})
	}
	return outcome{Returned: err == nil, Error: describeFailure(runCtx, err, maxJobErrorLength)}, run.Remaining()
}

// delayShutdown returns a context with the values of ctx, which ends ShutdownTimeout after it.
func (c candidacy) delayShutdown(ctx context.Context) (context.Context, context.CancelFunc) {
	timeout := c.client.ShutdownTimeout
	if timeout == 0 {
		timeout = defaultShutdownTimeout
	}
	delayed, cancel := context.WithCancel(detachedContext{ctx})
	go func() {
		defer cancel()
		select {
		case <-ctx.Done():
			sleepUnlessDone(delayed, timeout)
		case <-delayed.Done():
		}
		if delayed.Err() == nil {
			c.client.warnf("the %s did not finish within the shutdown timeout of %v, and is asked to stop",
				c.label, timeout)
		}
	}()
	return delayed, cancel
}

// detachedContext is context.WithoutCancel, which requires Go 1.21.
type detachedContext struct{ context.Context }

func (detachedContext) Deadline() (time.Time, bool) { return time.Time{}, false }
func (detachedContext) Done() <-chan struct{}       { return nil }
func (detachedContext) Err() error                  { return nil }
