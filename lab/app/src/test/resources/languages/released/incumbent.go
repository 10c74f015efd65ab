// Package incumbent elects a leader through `incumbent agent`. Copy this file into your project.
//
// It requires Go 1.19 or later. See docs/guides/other-languages.md.
package incumbent

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

const retryDelay, maxWait = 250 * time.Millisecond, 10 * time.Second

// Rounding strips the monotonic reading.
var wallClock = func() time.Time { return time.Now().Round(0) }

// Agent is a connection to an agent. The zero value uses http://127.0.0.1:7460.
type Agent struct {
	URL   string
	Token string // the content of the agent's --token-file, if any
}

// Campaign describes a candidacy. Only Election is required.
type Campaign struct {
	Election         string   `json:"election"`
	Name             string   `json:"name,omitempty"`
	Metadata         string   `json:"metadata"`
	Priority         int      `json:"priority"`
	Fences           []string `json:"fences"`
	AllEffectsFenced bool     `json:"allEffectsFenced"`
}

// Leader is the current leader of an election.
type Leader struct {
	Candidate, Metadata string
	Token               int64
}

// Error is a reply that a retry would not change.
type Error struct {
	Status  int
	Message string
}

func (e *Error) Error() string { return "incumbent: " + e.Message }

type reply struct {
	ID, State, Reason, Grant, Problem     string
	Token, ValidMillis, MaxWallGainMillis int64
	Leader                                *Leader
	sent                                  time.Time
}

// Leadership is one grant. Pass Token or Grant with every write. It is safe for concurrent use.
type Leadership struct {
	Token int64
	Grant string
	stop  context.CancelFunc
	mu    sync.Mutex
	last  reply
}

// Remaining returns the validity that is left. Once it is 0, it stays 0.
func (l *Leadership) Remaining() time.Duration { return l.update(nil) }

func (l *Leadership) update(next *reply) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if next != nil && l.last.left() > 0 {
		l.last = *next
	}
	left := l.last.left()
	if left == 0 {
		l.last = reply{}
	}
	if l.last.State != "leading" {
		l.stop()
	}
	return left
}

func (r reply) left() time.Duration {
	wall := wallClock().Sub(r.sent)
	elapsed := time.Since(r.sent)
	left := time.Duration(r.ValidMillis)*time.Millisecond - elapsed
	// The monotonic clock may stand still while the machine is suspended.
	if left <= 0 || (wall-elapsed).Milliseconds() > r.MaxWallGainMillis {
		return 0
	}
	return left
}

// workContext checks the clocks on every query, because a timer can be late after a pause.
// A context that is derived from it does not, so check this one or Remaining before an effect.
type workContext struct {
	context.Context
	leadership *Leadership
}

func (c workContext) Err() error            { c.leadership.Remaining(); return c.Context.Err() }
func (c workContext) Done() <-chan struct{} { c.leadership.Remaining(); return c.Context.Done() }

// Work is what a leader does. It must return when ctx is done, and leave nothing running.
type Work func(ctx context.Context, leadership *Leadership) error

// Lead waits to be elected, runs work once, and returns its result. Outages are logged and
// retried. It returns an *Error if the campaign is rejected, and ctx.Err() if ctx ends first.
func (a Agent) Lead(ctx context.Context, campaign Campaign, work Work) error {
	for ; ctx.Err() == nil; time.Sleep(retryDelay) {
		if led, err := a.campaign(ctx, campaign, work); led || err != nil {
			return err
		}
	}
	return ctx.Err()
}

// Leader returns the leader, or nil. It waits up to 10 s while the leader's token is whileToken.
// Pass 0 to wait while there is no leader, and -1 not to wait.
func (a Agent) Leader(ctx context.Context, election string, whileToken int64) (*Leader, error) {
	path := "/elections/" + url.PathEscape(election)
	if whileToken >= 0 {
		path += fmt.Sprintf("?while=%d&waitMillis=10000", whileToken)
	}
	r, err := a.call(ctx, path, nil, 20*time.Second)
	return r.Leader, err
}

func (a Agent) campaign(ctx context.Context, campaign Campaign, work Work) (led bool, err error) {
	var id [16]byte
	if _, err := rand.Read(id[:]); err != nil {
		return false, err
	}
	r, err := a.retry(ctx, "/candidacies", struct {
		Campaign
		RequestID string `json:"requestId"`
	}{campaign, hex.EncodeToString(id[:])})
	if err != nil {
		return false, err
	}
	path := "/candidacies/" + r.ID
	defer a.leave(path)
	for problem := ""; err == nil && r.State == "standby"; {
		warn(&problem, r.Problem)
		r, err = a.retry(ctx, path+"?while=standby&waitMillis=10000", nil)
	}
	var refusal *Error
	switch {
	case errors.As(err, &refusal) && refusal.Status == http.StatusNotFound:
		return false, nil
	case r.Reason == "rejected":
		return false, &Error{http.StatusBadRequest, r.Problem}
	case err != nil || r.State != "leading" || r.left() == 0:
		return false, err
	}
	ctx, stop := context.WithCancel(ctx)
	leadership := &Leadership{Token: r.Token, Grant: r.Grant, stop: stop, last: r}
	defer leadership.update(&reply{})
	go a.heartbeat(path, leadership)
	return true, work(workContext{ctx, leadership}, leadership)
}

// heartbeat continues while the work is stopping. No wait in it outlasts the validity.
func (a Agent) heartbeat(path string, leadership *Leadership) {
	state, problem := "leading", ""
	for left := leadership.Remaining(); left > 0; left = leadership.Remaining() {
		query := fmt.Sprintf("?while=%s&waitMillis=%d", state, shorter(left/3, maxWait).Milliseconds())
		r, err := a.call(context.Background(), path+query, nil, left*3/4)
		if err != nil {
			r.Problem = err.Error()
		}
		if err == nil || errors.As(err, new(*Error)) {
			leadership.update(&r)
			state = r.State
		} else {
			time.Sleep(shorter(retryDelay, leadership.Remaining()))
		}
		warn(&problem, r.Problem)
	}
}

func shorter(a, b time.Duration) time.Duration {
	if a < b {
		return a
	}
	return b
}

// leave confirms that no work is running. If it fails, the successor waits for the lease instead.
func (a Agent) leave(path string) {
	body := map[string]bool{"stopped": true}
	for try := 0; try < 2; try++ {
		if _, err := a.call(context.Background(), path+"/leave", body, 2*time.Second); err == nil {
			return
		}
	}
}

func (a Agent) retry(ctx context.Context, path string, body any) (reply, error) {
	for problem := ""; ctx.Err() == nil; time.Sleep(retryDelay) {
		r, err := a.call(ctx, path, body, 20*time.Second)
		if err == nil || errors.As(err, new(*Error)) {
			return r, err
		}
		if ctx.Err() == nil {
			warn(&problem, err.Error())
		}
	}
	return reply{}, ctx.Err()
}

func warn(last *string, problem string) {
	if problem != "" && problem != *last {
		log.Print("incumbent: ", problem)
	}
	*last = problem
}

func (a Agent) call(ctx context.Context, path string, body any, timeout time.Duration) (reply, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	base, method, data := strings.TrimRight(a.URL, "/"), http.MethodGet, []byte(nil)
	if base == "" {
		base = "http://127.0.0.1:7460"
	}
	if body != nil {
		method = http.MethodPost
		data, _ = json.Marshal(body) // cannot fail for these types
	}
	request, err := http.NewRequestWithContext(ctx, method, base+"/v1"+path, bytes.NewReader(data))
	if err != nil {
		return reply{}, &Error{0, err.Error()}
	}
	request.Header.Set("Content-Type", "application/json")
	if a.Token != "" {
		request.Header.Set("Authorization", "Bearer "+strings.TrimSpace(a.Token))
	}
	r := reply{sent: time.Now()}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		// Without the URL, which contains the candidacy's secret id.
		return reply{}, fmt.Errorf("no reply from the agent: %w", errors.Unwrap(err))
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	switch status := response.StatusCode; {
	case err != nil:
		return reply{}, err
	case status == http.StatusOK:
		err = json.Unmarshal(text, &r)
		return r, err
	case status == http.StatusTooManyRequests || status >= 500:
		return reply{}, errors.New(string(bytes.TrimSpace(text)))
	default:
		return reply{}, &Error{status, string(bytes.TrimSpace(text))}
	}
}
