package incumbent

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"
)

// hungDelay is how long work may ignore a stop, or the end of its lease, before that is logged.
var hungDelay = 5 * time.Second

// candidacy is one registration with the agent.
type candidacy struct {
	client Client
	path   string
	label  string // such as "job invoice"
}

// outcome is the body of a confirmation.
type outcome struct {
	Token    int64  `json:"token,omitempty"`
	Stopped  bool   `json:"stopped,omitempty"`
	Returned bool   `json:"returned,omitempty"`
	Declined bool   `json:"declined,omitempty"`
	Error    string `json:"error,omitempty"`
}

func (c Client) newCandidacy(r reply, label string) candidacy {
	return candidacy{client: c, path: "/candidacies/" + r.ID, label: label}
}

// awaitGrant polls for a token above after. Its reply has no validity if the candidacy has ended.
func (c candidacy) awaitGrant(ctx context.Context, r reply, after int64) (reply, error) {
	logProblem := c.client.problemLogger()
	var err error
	for err == nil && r.State != "lost" && r.Token <= after {
		logProblem(r.Problem)
		r, err = c.client.retry(ctx, c.pollPath(r.State, maxWait), nil)
	}
	switch {
	case hasStatus(err, http.StatusNotFound):
		return reply{}, nil
	case r.Reason == "rejected":
		return reply{}, &Error{http.StatusBadRequest, r.Problem}
	}
	return r, err
}

func (c candidacy) pollPath(state string, wait time.Duration) string {
	return fmt.Sprintf("%s?while=%s&waitMillis=%d", c.path, state, wait.Milliseconds())
}

// leave confirms that no work is running. If it fails, the successor waits for the lease instead.
func (c candidacy) leave(result *outcome) {
	result.Stopped = true
	for try := 0; try < 2; try++ {
		if _, err := c.client.call(context.Background(), c.path+"/leave", result, leaveTimeout); err == nil {
			return
		}
	}
}

// lease renews one grant while its work runs.
type lease struct {
	candidacy
	leadership  *Leadership
	stopRenewal context.CancelFunc
	ended       sync.Once

	mu      sync.Mutex
	trouble string // why the last heartbeat did not renew the lease
}

// hold renews a grant until end is called, and returns the context for its work. It calls onHung
// if the work continues long after its lease has ended. onShutdown may be nil.
func (c candidacy) hold(ctx context.Context, r reply, onHung, onShutdown func()) (context.Context, *lease) {
	ctx, stop := context.WithCancel(ctx)
	leadership := &Leadership{Token: r.Token, Grant: r.Grant, client: c.client, stop: stop, sql: r.SQL, last: r}
	leadership.onShutdown = onShutdown
	held, stopRenewal := context.WithCancel(context.Background())
	l := &lease{candidacy: c, leadership: leadership, stopRenewal: stopRenewal}
	delay := hungDelay
	go func() {
		l.renew(held)
		l.ended.Do(l.logIfLost)
		if sleepUnlessDone(held, delay); held.Err() == nil {
			onHung()
		}
	}()
	return workContext{ctx, leadership}, l
}

// end invalidates the leadership once its work has returned.
func (l *lease) end() {
	l.ended.Do(l.logIfLost)
	l.leadership.update(&reply{})
	l.stopRenewal()
}

// renew continues while the work is stopping. No wait in it outlasts the validity.
func (l *lease) renew(held context.Context) {
	logProblem := l.client.problemLogger()
	state := "leading"
	for left := l.leadership.Remaining(); left > 0; left = l.leadership.Remaining() {
		r, err := l.client.call(held, l.pollPath(state, shorter(left/3, maxWait)), nil, left*3/4)
		// After a pause of this process, the result does not explain the loss.
		if held.Err() != nil || l.leadership.Remaining() == 0 {
			return
		}
		l.mu.Lock()
		l.trouble = describeTrouble(r, err)
		l.mu.Unlock()
		if err != nil {
			l.client.warnUnlessRecent(err.Error())
		}
		if err == nil || isRejection(err) {
			l.leadership.update(&r)
			state = r.State
		} else {
			time.Sleep(shorter(retryDelay, l.leadership.Remaining()))
		}
		logProblem(r.Problem)
	}
}

func (l *lease) logIfLost() {
	if l.leadership.Remaining() > 0 {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	cause := firstNonEmpty(l.trouble, "no heartbeat reached the agent in time. The process was probably "+
		"paused or short of CPU. Check its limits, or raise the agent's --ttl")
	l.client.errorf("the %s lost its lease (token %d), so its work may be repeated: %s.",
		l.label, l.leadership.Token, cause)
}

// describeTrouble returns the cause and remedy for a heartbeat that points away from this process.
func describeTrouble(r reply, err error) string {
	switch {
	case err != nil:
		return fmt.Sprintf("its heartbeats failed (%v). Check that the agent is running, and read its log", err)
	case r.Reason == "no-heartbeat" || r.State == "leading" && r.Problem == "":
		return ""
	case r.Reason == "timeout" || r.Reason == "cancelled" || r.Reason == "shutdown":
		return fmt.Sprintf("it did not stop in time (%s). Return when the context ends, "+
			"or raise the agent's --grace", r.Reason)
	case r.State == "lost" || r.Problem != "":
		return fmt.Sprintf("the agent could not keep it (%s). Check the coordinator, or raise the agent's --ttl",
			firstNonEmpty(r.Problem, r.Reason))
	}
	return ""
}
