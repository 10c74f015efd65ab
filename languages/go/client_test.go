package incumbent

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"
)

// Applications have interfaces for Lead, so it cannot gain a variadic parameter.
var _ func(context.Context, Campaign, Work) error = Client{}.Lead

type logLines chan string

func (l logLines) Warn(message string, _ ...any)  { l <- "WARN " + message }
func (l logLines) Error(message string, _ ...any) { l <- "ERROR " + message }

func (s *scriptedAgent) captureLog() logLines {
	lines := make(logLines, 100)
	s.Logger = lines
	return lines
}

// await skips to the first line that contains the text.
func (l logLines) await(t *testing.T, text string) string {
	t.Helper()
	for {
		select {
		case line := <-l:
			if strings.Contains(line, text) {
				return line
			}
		case <-time.After(time.Minute):
			t.Fatalf("no line contains %q", text)
		}
	}
}

func TestRunFinishesWithinTheDefaultShutdownTimeout(t *testing.T) {
	s := script(t)
	type key struct{}
	ctx, cancel := context.WithCancel(context.WithValue(context.Background(), key{}, "value"))
	defer cancel()
	done := make(chan error)
	go func() {
		done <- s.Schedule(ctx, Job{Job: "j"}, func(ctx context.Context, _ *Run) error {
			cancel()
			s.polls <- grant(1, "")
			s.polls <- grant(1, "")
			equal(t, ctx.Value(key{}), "value")
			return ctx.Err()
		})
	}()
	s.expect("workers", grant(1, ""))
	s.expect(`leave {"token":1,"stopped":true,"returned":true}`, standby)
	equal(t, <-done, nil)
}

func TestRunIsStoppedAfterTheShutdownTimeoutAndAServiceImmediately(t *testing.T) {
	for _, timeout := range []time.Duration{time.Millisecond, time.Hour} {
		s := script(t)
		s.ShutdownTimeout = timeout
		started := make(chan bool)
		wait := func(ctx context.Context) error {
			started <- true
			<-ctx.Done()
			return ctx.Err()
		}
		var work any = func(ctx context.Context, _ *Run) error { return wait(ctx) }
		leave := `leave {"token":1,"stopped":true}`
		if timeout == time.Hour {
			work = func(ctx context.Context, _ *Leadership) error { return wait(ctx) }
			leave = `leave {"stopped":true}`
		}
		cancel, done := s.start(work)
		s.expect("", grant(1, ""))
		<-started
		cancel()
		s.expect(leave, standby)
		equal(t, <-done, nil)
	}
}

const shuttingDown = `, "state": "stopping", "reason": "shutdown"`

func TestTheAgentsShutdownLetsARunFinishUnlessItIsCancelled(t *testing.T) {
	s := script(t)
	s.ShutdownTimeout = time.Hour
	_, done := s.start(func(ctx context.Context, _ *Run) error {
		s.polls <- grant(1, shuttingDown)
		s.polls <- grant(1, shuttingDown)
		equal(t, ctx.Err(), nil)
		s.polls <- grant(1, `, "state": "stopping", "reason": "cancelled"`)
		<-ctx.Done()
		return nil
	})
	s.expect("workers", grant(1, ""))
	s.expect(`stopped {"token":1}`, `{"id": "c", "state": "lost"}`)
	s.expect("leave", standby)
	s.expect("workers", 400)
	<-done
}

func TestTheAgentsShutdownStopsARunAfterTheShutdownTimeout(t *testing.T) {
	for _, result := range []error{context.Canceled, nil} {
		result := result
		s := script(t)
		s.ShutdownTimeout = time.Millisecond
		_, done := s.start(func(ctx context.Context, _ *Run) error {
			s.polls <- grant(1, shuttingDown)
			<-ctx.Done()
			return result
		})
		s.expect("workers", grant(1, ""))
		s.expect(`stopped {"token":1}`, `{"id": "c", "state": "lost"}`)
		s.expect("leave", standby)
		s.expect("workers", 400)
		<-done
	}
}

func TestLogsAProblemThatManyJobsHearOfOnce(t *testing.T) {
	s := script(t)
	log := s.captureLog()
	for _, problem := range []string{"slow", "slow", "down"} {
		s.problemLogger()(problem)
	}
	equal(t, <-log, "WARN incumbent: slow")
	equal(t, <-log, "WARN incumbent: down")
}

func TestRejectsAShutdownTimeoutOutOfRange(t *testing.T) {
	err := Client{ShutdownTimeout: -1}.Schedule(context.Background(), Job{}, nil)
	equal(t, err, "incumbent: ShutdownTimeout is out of range; use 0 to 24 hours")
}

func TestLogsALostLeaseWithItsCause(t *testing.T) {
	for cause, poll := range map[string]any{
		"paused or short of CPU":         grant(1, `, "state": "lost", "reason": "no-heartbeat", "validMillis": 0`),
		"could not keep it (lease-lost)": grant(1, `, "state": "lost", "reason": "lease-lost", "validMillis": 0`),
		"did not stop in time (timeout)": grant(1, `, "state": "lost", "reason": "timeout", "validMillis": 0`),
		"heartbeats failed":              404,
	} {
		s := script(t)
		log := s.captureLog()
		poll := poll
		_, done := s.start(func(ctx context.Context, _ *Run) error {
			s.polls <- poll
			<-ctx.Done()
			return ctx.Err()
		})
		s.expect("workers", grant(1, ""))
		s.expect("leave", standby)
		line := log.await(t, "ERROR incumbent: the job j lost its lease (token 1)")
		equal(t, strings.Contains(line, cause), true)
		s.expect("workers", 400)
		<-done
	}
}

func TestLogsAProblemAndARejectionButNoSuccess(t *testing.T) {
	s := script(t)
	log := s.captureLog()
	_, done := s.start(func(context.Context, *Run) error { return nil })
	s.expect("workers", grant(1, ""))
	s.expect("stopped", `{"id": "c", "state": "standby", "problem": "another application has this job"}`)
	equal(t, <-log, "WARN incumbent: another application has this job")
	for sent := false; !sent; { // The cancelled heartbeat can take a reply.
		select {
		case s.polls <- 401:
		case <-s.posts:
			sent = true
		}
	}
	s.replies <- standby
	<-done
	equal(t, <-log, "ERROR incumbent: the job j was rejected, and does not run: 401")
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestUsesTheHTTPClientWithoutItsTimeout(t *testing.T) {
	s := script(t)
	calls := 0
	s.HTTPClient = &http.Client{Timeout: 1, Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
		calls++
		return http.DefaultTransport.RoundTrip(r)
	})}
	go func() { s.polls <- `{"leader": {"token": 7}}` }()
	leader, err := s.Leader(context.Background(), "e", -1)
	check(t, err)
	equal(t, []any{leader.Token, calls}, "[7 1]")
}

func TestUsesTheDefaultClientWithoutItsTimeout(t *testing.T) {
	s := script(t)
	calls, before := 0, http.DefaultClient
	defer func() { http.DefaultClient = before }()
	http.DefaultClient = &http.Client{Timeout: 1, Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
		calls++
		return http.DefaultTransport.RoundTrip(r)
	})}
	go func() { s.polls <- `{"leader": {"token": 7}}` }()
	leader, err := s.Leader(context.Background(), "e", -1)
	check(t, err)
	equal(t, []any{leader.Token, calls, http.DefaultClient.Timeout}, "[7 1 1ns]")
}

func TestOnlyLeadMarksALockAndOnlyOnRequest(t *testing.T) {
	var marks []string
	agent := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		marks = append(marks, r.Header.Get("Incumbent-Lock"))
		w.WriteHeader(http.StatusUnauthorized)
	}))
	c := Client{Agent: Agent{URL: agent.URL}, Logger: make(logLines, 1)}
	_ = c.Lead(context.Background(), Campaign{}, nil)
	c.LeadAsLock = true
	_ = c.Lead(context.Background(), Campaign{}, nil)
	_ = c.Serve(context.Background(), Campaign{}, nil)
	agent.Close()
	equal(t, strings.Join(marks, ","), ",true,")
}

func TestLeadReportsOnlyWorkThatFinishesByItself(t *testing.T) {
	for isStopped, body := range map[bool]string{
		false: `{"token":1,"stopped":true,"returned":true}`,
		true:  `{"stopped":true}`,
	} {
		s, isStopped := script(t), isStopped
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		done := make(chan error)
		go func() {
			done <- s.Lead(ctx, Campaign{}, func(context.Context, *Leadership) error {
				if isStopped {
					cancel()
				}
				return nil
			})
		}()
		s.expect("candidacies", grant(1, ""))
		s.expect("leave "+body, standby)
		check(t, <-done)
	}
}

func TestStoresAnErrorAsTheOtherLanguagesDoAndBeforeItIsShortened(t *testing.T) {
	stored := func(err error) string { return describeFailure(context.Background(), err, maxJobErrorLength) }
	table, err := os.ReadFile("../stored-errors.txt")
	check(t, err)
	for _, line := range strings.Split(string(table), "\n") {
		if line != "" && line[0] != '#' {
			sides := strings.Split(line, " => ")
			equal(t, stored(errors.New(sides[0])), sides[len(sides)-1])
		}
	}
	long := errors.New("https://pay/" + strings.Repeat("x", 999) + "?sig=Sesame")
	equal(t, stored(fmt.Errorf("failed: %w", long)), "failed: https://pay")
}

func TestPingFailsUnlessTheAgentAnswers(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/health" {
			w.WriteHeader(http.StatusBadGateway)
		}
		fmt.Fprint(w, "text")
	}))
	check(t, Agent{URL: server.URL}.Ping(context.Background()))
	equal(t, Agent{URL: server.URL + "/proxy"}.Ping(context.Background()), "text")
	server.Close()
	err := Agent{URL: server.URL}.Ping(context.Background())
	equal(t, strings.HasPrefix(fmt.Sprint(err), "no reply from the agent"), true)
}

type opaqueError struct{ cause error }

func (*opaqueError) Error() string   { return "query failed" }
func (e *opaqueError) Unwrap() error { return e.cause }

type joined []error

func (j joined) Unwrap() []error { return j }

// join is errors.Join, which requires Go 1.20.
func join(first, second error) error {
	return struct {
		error
		joined
	}{fmt.Errorf("%v\n%v", first, second), joined{first, second}}
}

func TestDescribesAnErrorWithItsRootCause(t *testing.T) {
	describe := func(err error) string { return describeFailure(context.Background(), err, maxJobErrorLength) }
	cause := errors.New("violates positive\nrow (secret)")
	equal(t, describe(fmt.Errorf("insert: %w", cause)), "insert: violates positive")
	equal(t, describe(fmt.Errorf("INSERT\nVALUES: %w", cause)), "INSERT (violates positive)")
	equal(t, describe(&opaqueError{&opaqueError{cause}}), "query failed (violates positive)")
	equal(t, describe(join(errors.New("rollback"), cause)), "rollback (violates positive)")
	equal(t, describe((*opaqueError)(nil)), "query failed")
	long := describe(fmt.Errorf("%s\n%w", strings.Repeat("é", 900), cause))
	equal(t, []any{len([]rune(long)) <= 500, strings.HasSuffix(long, "é (violates positive)")}, "[true true]")
	cycle := &opaqueError{}
	cycle.cause = cycle
	equal(t, describe(cycle), "query failed")
}

type rollbackTx struct {
	TxFunc
	rolledBack bool
}

func (tx *rollbackTx) Rollback() error {
	tx.rolledBack = true
	return nil
}

func TestRollsBackOrLogsIfMySQLCannotAbort(t *testing.T) {
	failing := TxFunc(func(_ context.Context, query string) error { return errors.New(query) })
	log := make(logLines, 1)
	for _, dialect := range []string{"postgresql", "mysql"} {
		fence := statements{Dialect: dialect, Abort: []string{"abort"}}
		l := &Leadership{client: Client{Logger: log}, stop: func() {}, sql: map[string]statements{"db": fence}}
		tx := &rollbackTx{TxFunc: failing}
		equal(t, l.Fence(context.Background(), tx), ErrStopped)
		equal(t, tx.rolledBack, dialect == "mysql")
		equal(t, l.Fence(context.Background(), failing), ErrStopped)
		equal(t, len(log) == 1, dialect == "mysql")
	}
}

func TestAbortsInAnotherWayIfTheStatementsArePrepared(t *testing.T) {
	for failing, want := range map[string]string{"a": "[a x y]", "b": "[a b]"} {
		var queries []string
		fence := statements{Abort: []string{"a", "b", "c"}, AbortPrepared: []string{"x", "y"}}
		l := &Leadership{stop: func() {}, sql: map[string]statements{"db": fence}}
		equal(t, l.Fence(context.Background(), TxFunc(func(_ context.Context, query string) error {
			if queries = append(queries, query); query == failing {
				return errors.New(query)
			}
			return nil
		})), ErrStopped)
		equal(t, queries, want)
	}
}
