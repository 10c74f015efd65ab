// Package incumbent provides leader election with fencing tokens, and scheduled jobs, through
// `incumbent agent`. Start with [Agent.Serve] or [Agent.Schedule].
//
// It requires Go 1.19 or later. A copy of incumbent.go alone provides [Agent.Lead] and the fence.
// See docs/guides/other-languages.md.
package incumbent

import (
	"bytes"
	"context"
	"crypto/rand"
	"database/sql"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"
)

// Version is the version of this library.
const Version = "0.6.0"

// ErrStopped means that the lease has ended, or that the run can no longer complete.
var ErrStopped = errors.New("incumbent: the work must stop")

const retryDelay, maxWait = 250 * time.Millisecond, 10 * time.Second

var hungDelay = 5 * time.Second

// Rounding strips the monotonic reading.
var wallClock = func() time.Time { return time.Now().Round(0) }

// Agent is a connection to an agent. The zero value is ready to use.
type Agent struct {
	URL   string // by default $INCUMBENT_AGENT, or else http://127.0.0.1:7460
	Token string // the content of the agent's --token-file, by default $INCUMBENT_AGENT_TOKEN
}

// Campaign describes a candidacy. Only Election is required.
type Campaign struct {
	Election         string   `json:"election"`
	Name             string   `json:"name,omitempty"`
	Metadata         string   `json:"metadata"`
	Priority         int      `json:"priority"`
	Fences           []string `json:"fences"`
	AllEffectsFenced bool     `json:"allEffectsFenced"`

	// With PreferAfter above zero, the candidate takes over from a leader of lower priority once it
	// has campaigned that long, and has seen that leader for PreferInterval (by default 5 minutes).
	PreferAfter    time.Duration `json:"-"`
	PreferInterval time.Duration `json:"-"`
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
	SQL                                   map[string]statements
	Run                                   json.RawMessage
	sent                                  time.Time
}

type statements struct{ Fence, Complete, Abort []string }

// outcome is the body of a confirmation.
type outcome struct {
	Token    int64  `json:"token,omitempty"`
	Stopped  bool   `json:"stopped,omitempty"`
	Returned bool   `json:"returned,omitempty"`
	Declined bool   `json:"declined,omitempty"`
	Error    string `json:"error,omitempty"`
}

// Tx is an open transaction, such as a *sql.Tx.
type Tx interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// TxFunc adapts a transaction of a driver that does not use database/sql.
type TxFunc func(ctx context.Context, query string) error

// ExecContext calls f.
func (f TxFunc) ExecContext(ctx context.Context, query string, _ ...any) (sql.Result, error) {
	return nil, f(ctx, query)
}

// Leadership is one grant. Call Fence in each transaction, or pass Token or Grant with each write.
// It is safe for concurrent use.
type Leadership struct {
	Token int64
	Grant string
	stop  context.CancelFunc
	fake  func(ctx context.Context, tx Tx, complete bool) error
	sql   map[string]statements
	mu    sync.Mutex
	last  reply

	completed atomic.Bool // by Run.Complete
}

// Fence fences the transaction, so that it cannot commit after a successor has started. It returns
// ErrStopped if the lease has ended, and the driver's error for a stale grant or in autocommit
// mode. The transaction can then only roll back.
func (l *Leadership) Fence(ctx context.Context, tx Tx) error { return l.FenceNamed(ctx, tx, "") }

// FenceNamed is Fence for a campaign with several SQL fences.
func (l *Leadership) FenceNamed(ctx context.Context, tx Tx, name string) error {
	return l.execute(ctx, tx, name, false)
}

func (l *Leadership) execute(ctx context.Context, tx Tx, name string, complete bool) error {
	if name == "" && len(l.sql) == 1 {
		for name = range l.sql {
		}
	}
	err := l.check(ctx, tx, name, complete)
	if err != nil {
		// A caller that ignores the error must not be able to commit, even if ctx has ended.
		ctx, cancel := context.WithTimeout(context.Background(), maxWait)
		defer cancel()
		_ = sendEach(ctx, tx, l.sql[name].Abort)
	}
	return err
}

func (l *Leadership) check(ctx context.Context, tx Tx, name string, complete bool) error {
	l.mu.Lock()
	last := l.last
	l.mu.Unlock()
	if l.Remaining() == 0 || complete && (last.Reason == "cancelled" || last.Reason == "timeout") {
		return ErrStopped
	}
	if l.fake != nil {
		return l.fake(ctx, tx, complete)
	}
	queries, err := last.queries(name, complete)
	if err == nil {
		err = sendEach(ctx, tx, queries)
	}
	if err == nil && l.Remaining() == 0 {
		return ErrStopped
	}
	return err
}

// sendEach uses one call each: that is how the database detects autocommit.
func sendEach(ctx context.Context, tx Tx, queries []string) error {
	for _, query := range queries {
		if _, err := tx.ExecContext(ctx, query); err != nil {
			return err
		}
	}
	return nil
}

func (r reply) queries(name string, complete bool) ([]string, error) {
	var names []string
	for key := range r.SQL {
		names = append(names, key)
	}
	switch found := r.SQL[name]; {
	case len(found.Fence) == 0:
		return nil, fmt.Errorf("incumbent: the SQL fences of this leadership are %q; "+
			"campaign with a PostgreSQL or MySQL fence, and name it if there are several", names)
	case !complete:
		return found.Fence, nil
	case len(found.Complete) == 0:
		return nil, errors.New("incumbent: the job is not transactional; set Transactional")
	default:
		return found.Complete, nil
	}
}

// Remaining returns the validity that is left. Once it is 0, it stays 0.
func (l *Leadership) Remaining() time.Duration { return l.update(nil) }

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
// To keep campaigning after a hand-over or an error, use Serve.
func (a Agent) Lead(ctx context.Context, campaign Campaign, work Work) error {
	for ; ctx.Err() == nil; sleepUnlessDone(ctx, retryDelay) {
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
	request := struct {
		Campaign
		RequestID string `json:"requestId"`
		Announce  bool   `json:"announce,omitempty"`
		After     int64  `json:"preferAfterMillis,omitempty"`
		Interval  int64  `json:"preferIntervalMillis,omitempty"`
	}{campaign, "", true, campaign.PreferAfter.Milliseconds(), campaign.PreferInterval.Milliseconds()}
	if request.RequestID, err = newRequestID(); err != nil {
		return false, err
	}
	r, err := a.retry(ctx, "/candidacies", request)
	if hasStatus(err, http.StatusBadRequest) {
		// An agent of an earlier version rejects the fields that it does not know.
		request.Announce = false
		r, err = a.retry(ctx, "/candidacies", request)
	}
	if err != nil {
		return false, err
	}
	path, result := "/candidacies/"+r.ID, outcome{}
	defer a.leave(path, &result)
	if r, err = a.awaitGrant(ctx, path, r, 0); err != nil || r.left() == 0 {
		return false, err
	}
	ctx, leadership, end := a.hold(ctx, path, r, func() {})
	defer end()
	if ctx.Err() != nil {
		return false, nil
	}
	if err = work(ctx, leadership); request.Announce {
		result.Error = describeFailure(ctx, err)
	}
	return true, err
}

func newRequestID() (string, error) {
	var id [16]byte
	_, err := rand.Read(id[:])
	return hex.EncodeToString(id[:]), err
}

// describeFailure is empty for work that was asked to stop: it is interrupted, and has not failed.
func describeFailure(work context.Context, err error) string {
	if err == nil || work.Err() != nil {
		return ""
	}
	line, _, _ := strings.Cut(strings.TrimSpace(fmt.Sprint(err)), "\n") // Sprint survives a panic in Error
	return fmt.Sprintf("%.500s", firstNonEmpty(line, "an error without a message"))
}

// awaitGrant polls for a token above after. Its reply has no validity if the candidacy has ended.
func (a Agent) awaitGrant(ctx context.Context, path string, r reply, after int64) (_ reply, err error) {
	for problem := ""; err == nil && r.State != "lost" && r.Token <= after; {
		warn(&problem, r.Problem)
		r, err = a.retry(ctx, path+"?while="+r.State+"&waitMillis=10000", nil)
	}
	switch {
	case hasStatus(err, http.StatusNotFound):
		return reply{}, nil
	case r.Reason == "rejected":
		return reply{}, &Error{http.StatusBadRequest, r.Problem}
	}
	return r, err
}

// hold renews a grant until end is called, and returns the context for its work. It calls onHung
// if the work continues long after its lease has ended.
func (a Agent) hold(ctx context.Context, path string, r reply, onHung func()) (_ context.Context, _ *Leadership, end func()) {
	ctx, stop := context.WithCancel(ctx)
	leadership := &Leadership{Token: r.Token, Grant: r.Grant, stop: stop, sql: r.SQL, last: r}
	held, cancel := context.WithCancel(context.Background())
	delay := hungDelay
	go func() {
		a.heartbeat(held, path, leadership)
		if sleepUnlessDone(held, delay); held.Err() == nil {
			onHung()
		}
	}()
	return workContext{ctx, leadership}, leadership, func() {
		leadership.update(&reply{})
		cancel()
	}
}

// heartbeat continues while the work is stopping. No wait in it outlasts the validity.
func (a Agent) heartbeat(held context.Context, path string, leadership *Leadership) {
	state, problem := "leading", ""
	for left := leadership.Remaining(); left > 0; left = leadership.Remaining() {
		query := fmt.Sprintf("?while=%s&waitMillis=%d", state, shorter(left/3, maxWait).Milliseconds())
		r, err := a.call(held, path+query, nil, left*3/4)
		if held.Err() != nil {
			return
		}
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
func (a Agent) leave(path string, result *outcome) {
	result.Stopped = true
	for try := 0; try < 2; try++ {
		if _, err := a.call(context.Background(), path+"/leave", result, 2*time.Second); err == nil {
			return
		}
	}
}

func (a Agent) retry(ctx context.Context, path string, body any) (reply, error) {
	for problem := ""; ctx.Err() == nil; sleepUnlessDone(ctx, retryDelay) {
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

func hasStatus(err error, status int) bool {
	var refusal *Error
	return errors.As(err, &refusal) && refusal.Status == status
}

func sleepUnlessDone(ctx context.Context, delay time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, delay)
	defer cancel()
	<-ctx.Done()
}

func firstNonEmpty(values ...string) string {
	for _, value := range values {
		if value != "" {
			return value
		}
	}
	return ""
}

func warn(last *string, problem string) {
	if problem != "" && problem != *last {
		log.Print("incumbent: ", problem)
	}
	*last = problem
}

func messageOf(body []byte) string {
	var parsed struct{ Error struct{ Message string } }
	_ = json.Unmarshal(body, &parsed) // A proxy may have replied.
	return firstNonEmpty(parsed.Error.Message, string(bytes.TrimSpace(body)))
}

func (a Agent) call(ctx context.Context, path string, body any, timeout time.Duration) (reply, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	base := firstNonEmpty(a.URL, os.Getenv("INCUMBENT_AGENT"), "http://127.0.0.1:7460")
	base, method, data := strings.TrimRight(base, "/"), http.MethodGet, []byte(nil)
	if body != nil {
		method = http.MethodPost
		data, _ = json.Marshal(body) // cannot fail for these types
	}
	request, err := http.NewRequestWithContext(ctx, method, base+"/v1"+path, bytes.NewReader(data))
	if err != nil || request.URL.Scheme != "http" && request.URL.Scheme != "https" {
		return reply{}, &Error{0, "the agent's URL is not an HTTP URL; write it as http://HOST:PORT"}
	}
	request.Header.Set("Content-Type", "application/json")
	token := strings.TrimSpace(firstNonEmpty(a.Token, os.Getenv("INCUMBENT_AGENT_TOKEN")))
	if strings.IndexFunc(token, unicode.IsControl) >= 0 {
		return reply{}, &Error{0, "the agent's token has a control character; use a single line"}
	} else if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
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
		return reply{}, errors.New(messageOf(text))
	default:
		return reply{}, &Error{status, messageOf(text)}
	}
}
