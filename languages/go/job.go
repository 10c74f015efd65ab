package incumbent

import (
	"context"
	"encoding/json"
	"time"
)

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
func (r *Run) Complete(ctx context.Context, tx Tx) error { return r.execute(ctx, tx, "", true) }

// JobFunc performs a run. Nil means success, so return ctx.Err() if you stop early. A transactional
// job succeeds only by committing after Complete.
type JobFunc func(ctx context.Context, run *Run) error

// Schedule makes this process a worker of the job. One worker runs work for each scheduled time.
// An error or a panic fails the attempt. Schedule returns as Serve does.
func (a Agent) Schedule(ctx context.Context, job Job, work JobFunc) error {
	for ; ctx.Err() == nil; sleepUnlessDone(ctx, retryDelay) {
		if err := a.worker(ctx, job, work); err != nil && ctx.Err() == nil {
			return err
		}
	}
	return nil
}

// worker registers, and performs runs until that registration ends.
func (a Agent) worker(ctx context.Context, job Job, work JobFunc) error {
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
	path, unreported := "/candidacies/"+r.ID, outcome{}
	defer a.leave(path, &unreported)
	for token := int64(0); err == nil; {
		if r, err = a.awaitGrant(ctx, path, r, token); err != nil || r.left() == 0 {
			return err
		}
		result, left := a.attempt(ctx, path, r, work)
		token, result.Token = r.Token, r.Token
		if unreported = result; ctx.Err() != nil || left == 0 {
			break
		}
		valid, cancel := context.WithTimeout(context.Background(), left)
		if r, err = a.retry(valid, path+"/stopped", result); err == nil {
			unreported = outcome{}
		}
		cancel()
	}
	return nil
}

// attempt returns the outcome, and the validity that is left for reporting it.
func (a Agent) attempt(ctx context.Context, path string, r reply, work JobFunc) (outcome, time.Duration) {
	ctx, leadership, end := a.hold(ctx, path, r)
	defer end()
	run, err := &Run{Leadership: leadership}, ctx.Err()
	if err == nil {
		err = json.Unmarshal(r.Run, run)
	}
	if err == nil {
		err = supervise(ctx, "job "+run.Job, func() error { return work(ctx, run) })
	}
	return outcome{Returned: err == nil, Error: describeFailure(ctx, err)}, leadership.Remaining()
}
