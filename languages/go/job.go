package incumbent

import (
	"context"
	"encoding/json"
	"errors"
	"log"
	"time"
)

const maxHungAttempts = 3

var errNotCompleted = errors.New("the transactional job returned without a successful call of " +
	"Complete; a retry repeats whatever it has committed")

// Job defines a scheduled job. Only Job is required, and a zero value selects the default.
// See docs/reference/agent.md.
type Job struct {
	Job              string        `json:"job"`
	Cron             string        `json:"cron,omitempty"` // without it, the job runs only on request
	Zone             string        `json:"zone,omitempty"` // required with Cron
	AdjustForDST     bool          `json:"adjustForDst,omitempty"`
	Transactional    bool          `json:"transactional,omitempty"`
	AllEffectsFenced bool          `json:"allEffectsFenced,omitempty"`
	Database         string        `json:"database,omitempty"` // the name of one of the agent's fences
	CatchUp          int           `json:"catchUp,omitempty"`
	MaxAttempts      int           `json:"maxAttempts,omitempty"`
	Backoff          time.Duration `json:"-"`
	Timeout          time.Duration `json:"-"`
	SkipAfter        time.Duration `json:"-"`
	OnUnknownOutcome string        `json:"onUnknownOutcome,omitempty"` // "run-again" or "skip"
	Name             string        `json:"name,omitempty"`             // of this worker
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

// JobFunc performs a run. Nil means success, so return ctx.Err() if you stop early. A transactional
// job succeeds only by committing after Complete.
type JobFunc func(ctx context.Context, run *Run) error

// Schedule makes this process a worker of the job. One worker runs work for each scheduled time.
// An error or a panic fails the attempt. Schedule returns as Serve does, but does not wait for an
// attempt that it has left behind because it still ran after the end of its lease.
func (a Agent) Schedule(ctx context.Context, job Job, work JobFunc) error {
	slots := make(chan struct{}, maxHungAttempts) // the newest worker, and those left behind
	for ; ctx.Err() == nil; sleepUnlessDone(ctx, retryDelay) {
		select {
		case slots <- struct{}{}:
		case <-ctx.Done():
			return nil
		}
		next := make(chan error, 2)
		go func() {
			var err error
			defer func() { <-slots; next <- err }()
			err = a.worker(ctx, job, work, func() {
				log.Printf("incumbent: an attempt of the job %s does not stop, and is left behind (%d of %d). "+
					"At that limit, this process takes no runs until one has returned.", job.Job, len(slots), cap(slots))
				next <- nil
			})
		}()
		if err := <-next; err != nil && ctx.Err() == nil {
			return err
		}
	}
	return nil
}

// worker registers, and performs runs until that registration ends.
func (a Agent) worker(ctx context.Context, job Job, work JobFunc, onHung func()) error {
	id, err := newRequestID()
	if err != nil {
		return err
	}
	r, err := a.retry(ctx, "/workers", struct {
		Job
		RequestID string `json:"requestId"`
		Backoff   int64  `json:"backoffMillis,omitempty"`
		Timeout   int64  `json:"timeoutMillis,omitempty"`
		SkipAfter int64  `json:"skipAfterMillis,omitempty"`
	}{job, id, job.Backoff.Milliseconds(), job.Timeout.Milliseconds(), job.SkipAfter.Milliseconds()})
	if err != nil {
		return err
	}
	// The agent may have assigned a run whose reply has not arrived.
	path, unreported := "/candidacies/"+r.ID, outcome{Declined: true}
	defer a.leave(path, &unreported)
	for token := int64(0); err == nil; {
		if r, err = a.awaitGrant(ctx, path, r, token); err != nil || r.left() == 0 {
			return err
		}
		unreported = outcome{} // in case work ends this goroutine
		result, left := a.attempt(ctx, path, r, work, onHung)
		token, result.Token = r.Token, r.Token
		if unreported = result; ctx.Err() != nil || left == 0 {
			break
		}
		valid, cancel := context.WithTimeout(context.Background(), left)
		if r, err = a.retry(valid, path+"/stopped", result); err == nil {
			unreported = outcome{Declined: true}
		}
		cancel()
	}
	return nil
}

// attempt returns the outcome, and the validity that is left for reporting it.
func (a Agent) attempt(ctx context.Context, path string, r reply, work JobFunc, onHung func()) (outcome, time.Duration) {
	ctx, leadership, end := a.hold(ctx, path, r, onHung)
	defer end()
	if ctx.Err() != nil {
		return outcome{Declined: true}, leadership.Remaining()
	}
	run := &Run{Leadership: leadership}
	err := json.Unmarshal(r.Run, run)
	if err == nil {
		err = supervise(ctx, "job "+run.Job, func() error {
			if err := work(ctx, run); err != nil {
				return err
			}
			return run.requireCompletion()
		})
	}
	return outcome{Returned: err == nil, Error: describeFailure(ctx, err)}, leadership.Remaining()
}
