package incumbent

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"
	"time"
)

const standby = `{"id": "c", "state": "standby"}`

// grant returns a reply with a leadership. The further fields override the earlier ones.
func grant(token int, further string) string {
	return fmt.Sprintf(`{"id": "c", "state": "leading", "token": %d, "validMillis": 600000,
		"maxWallGainMillis": 60000, "sql": {"db": {"fence": ["lock", "check"]}},
		"run": {"job": "j", "scheduledFor": "1970-01-01T00:00:01Z", "attempt": 2}%s}`, token, further)
}

// scriptedAgent holds each call until the test gives its reply: a body or an HTTP status.
type scriptedAgent struct {
	Client
	t              *testing.T
	posts          chan string
	replies, polls chan any
}

func script(t *testing.T) *scriptedAgent {
	s := &scriptedAgent{t: t, posts: make(chan string, 9), replies: make(chan any), polls: make(chan any)}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		replies := s.polls
		if r.Method == http.MethodPost {
			body, _ := io.ReadAll(r.Body)
			s.posts <- path.Base(r.URL.Path) + " " + string(body)
			replies = s.replies
		}
		select {
		case reply := <-replies:
			if status, ok := reply.(int); ok {
				w.WriteHeader(status)
			}
			fmt.Fprint(w, reply)
		case <-r.Context().Done():
		}
	}))
	t.Cleanup(server.Close)
	t.Setenv("INCUMBENT_AGENT", server.URL)
	return s
}

func (s *scriptedAgent) expect(prefix string, reply any) string {
	s.t.Helper()
	post := <-s.posts
	if s.replies <- reply; !strings.HasPrefix(post, prefix) {
		s.t.Fatalf("got %s, want %s", post, prefix)
	}
	return post
}

// start runs a Work or a JobFunc in the background.
func (s *scriptedAgent) start(work any) (context.CancelFunc, chan error) {
	ctx, cancel := context.WithCancel(context.Background())
	s.t.Cleanup(cancel)
	done := make(chan error, 1)
	go func() {
		if job, ok := work.(func(context.Context, *Run) error); ok {
			done <- s.Schedule(ctx, Job{Job: "j", Timeout: time.Second}, job)
		} else {
			done <- s.Serve(ctx, Campaign{Election: "e"}, work.(func(context.Context, *Leadership) error))
		}
	}()
	return cancel, done
}

func equal(t *testing.T, got, want any) {
	t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func recorder(queries *[]string) TxFunc {
	return func(_ context.Context, query string) error {
		*queries = append(*queries, query)
		return nil
	}
}

func TestServeSurvivesAPanicAndAHandOverAndStopsAsAStandby(t *testing.T) {
	s := script(t)
	started := make(chan bool)
	cancel, done := s.start(func(ctx context.Context, l *Leadership) error {
		if l.Token == 1 {
			panic("boom")
		}
		started <- true
		<-ctx.Done()
		return ctx.Err()
	})
	s.expect("candidacies", grant(2, ""))
	<-started
	s.polls <- grant(2, `, "state": "stopping"`)
	s.expect(`leave {"stopped":true}`, standby)
	s.expect("candidacies", grant(1, ""))
	s.expect(`leave {"stopped":true,"error":"panic: boom"}`, standby)
	s.expect("candidacies", standby)
	s.polls <- standby
	cancel()
	s.expect(`leave {"stopped":true}`, standby)
	equal(t, <-done, nil)
}

func TestBackoffDoublesUpToAMinute(t *testing.T) {
	equal(t, []any{nextBackoff(0), nextBackoff(time.Second), nextBackoff(32 * time.Second)}, "[1s 2s 1m0s]")
}

func TestStoppingLeaderFencesUntilItsWorkHasReturned(t *testing.T) {
	s := script(t)
	var queries []string
	started := make(chan *Leadership)
	cancel, done := s.start(func(ctx context.Context, l *Leadership) error {
		started <- l
		<-ctx.Done()
		s.polls <- grant(1, "")
		equal(t, l.FenceNamed(context.Background(), nil, "other") != nil, true)
		return l.Fence(context.Background(), recorder(&queries))
	})
	s.expect("candidacies", grant(1, ""))
	leadership := <-started
	cancel()
	s.expect(`leave {"stopped":true}`, standby)
	equal(t, <-done, nil)
	equal(t, leadership.Fence(context.Background(), nil), ErrStopped)
	equal(t, queries, "[lock check]")
}

func TestReturnsARejectionWithoutRetrying(t *testing.T) {
	s := script(t)
	_, done := s.start(func(context.Context, *Leadership) error { return errors.New("boom") })
	equal(t, strings.Contains(s.expect("candidacies", 400), "announce"), true)
	equal(t, hasStatus(<-done, 400), true)
	equal(t, hasStatus(Agent{URL: "localhost:1"}.Serve(context.Background(), Campaign{}, nil), 0), true)
	equal(t, hasStatus(Agent{Token: "two\nlines"}.Serve(context.Background(), Campaign{}, nil), 0), true)
}

func TestIgnoresTheByteOrderMarkOfATokenFile(t *testing.T) {
	request, err := Agent{Token: "\ufeffsecret\r\n"}.newRequest(context.Background(), "/", nil)
	equal(t, err, nil)
	equal(t, request.Header.Get("Authorization"), "Bearer secret")
}

func TestScheduleReportsEachOutcomeWithItsTokenAndRegistersAgain(t *testing.T) {
	s := script(t)
	var tokens []int64
	_, done := s.start(func(ctx context.Context, run *Run) error {
		equal(t, []any{run.Job, run.ScheduledFor.Unix(), run.Attempt}, "[j 1 2]")
		if tokens = append(tokens, run.Token); run.Token == 1 {
			return errors.New("boom\nrow")
		}
		return nil
	})
	first := s.expect(`workers {"job":"j"`, `{"id": "c", "state": "elected"}`)
	equal(t, strings.Contains(first, `"timeoutMillis":1000`), true)
	s.polls <- grant(1, "")
	s.expect(`stopped {"token":1,"error":"boom"}`, grant(2, `, "state": "stopping"`))
	s.expect(`stopped {"token":2,"declined":true}`, grant(3, ""))
	s.expect(`stopped {"token":3,"returned":true}`, 503)
	s.expect(`stopped {"token":3,"returned":true}`, 404)
	s.expect(`leave {"token":3,"stopped":true,"returned":true}`, standby)
	equal(t, s.expect("workers", 400) == first, false)
	equal(t, hasStatus(<-done, 400), true)
	equal(t, tokens, "[1 3]")
}

func TestRunCannotCompleteAfterItsTimeoutOrFenceAfterItsLease(t *testing.T) {
	s := script(t)
	_, done := s.start(func(ctx context.Context, run *Run) error {
		s.polls <- grant(1, `, "state": "stopping", "reason": "timeout"`)
		<-ctx.Done()
		equal(t, run.Complete(ctx, nil), ErrStopped)
		s.polls <- grant(2, "")
		equal(t, run.Fence(ctx, TxFunc(func(context.Context, string) error {
			for run.Remaining() > 0 {
				time.Sleep(time.Millisecond)
			}
			return nil
		})), ErrStopped)
		return nil
	})
	s.expect("workers", grant(1, ""))
	s.expect(`leave {"token":1,"stopped":true}`, standby)
	s.expect("workers", 400)
	<-done
}

func TestAnyFailureAbortsTheTransaction(t *testing.T) {
	s := script(t)
	var queries []string
	tx := TxFunc(func(ctx context.Context, query string) error {
		if queries = append(queries, query); query == "a" {
			return ctx.Err()
		}
		return errors.New(query)
	})
	runs := make(chan *Run, 1)
	cancel, done := s.start(func(ctx context.Context, run *Run) error {
		equal(t, run.Fence(ctx, tx), "lock")
		runs <- run
		return (*Error)(nil)
	})
	s.expect("workers", grant(1, `, "sql": {"db": {"fence": ["lock"], "abort": ["a", "b", "c"]}}`))
	s.expect(`stopped {"token":1,"error":`, standby)
	s.polls <- standby
	cancel()
	s.expect(`leave {"stopped":true,"declined":true}`, standby)
	<-done
	ended, end := context.WithCancel(context.Background())
	end()
	equal(t, (<-runs).Complete(ended, tx), ErrStopped)
	equal(t, queries, "[lock a b a b]")
}

func TestTransactionalRunFailsWithoutItsCompletion(t *testing.T) {
	const transactional = `, "sql": {"db": {"fence": ["lock"], "complete": ["complete"]}}`
	s := script(t)
	_, done := s.start(func(ctx context.Context, run *Run) error {
		if run.Token == 1 {
			return nil
		}
		return run.Complete(ctx, recorder(new([]string)))
	})
	s.expect("workers", grant(1, transactional))
	s.expect(`stopped {"token":1,"error":"the transactional job returned`, grant(2, transactional))
	s.expect(`stopped {"token":2,"returned":true}`, `{"state": "lost", "reason": "rejected"}`)
	s.expect("leave", standby)
	<-done
}

func TestLeavesUpToThreeHungAttemptsBehind(t *testing.T) {
	defer func(delay time.Duration) { hungDelay = delay }(hungDelay)
	hungDelay = 0
	s := script(t)
	started, finish := make(chan bool), make(chan bool)
	_, done := s.start(func(context.Context, *Run) error {
		started <- true
		<-finish
		return nil
	})
	for token := 1; token <= 3; token++ {
		s.expect("workers", grant(token, ""))
		<-started
		s.polls <- grant(token, `, "state": "lost", "validMillis": 0`)
	}
	time.Sleep(2 * retryDelay)
	finish <- true
	s.expect("leave", standby)
	s.expect("workers", 400)
	equal(t, hasStatus(<-done, 400), true)
	for i := 0; i < 2; i++ {
		finish <- true
		s.expect("leave", standby)
	}
}

func TestLogsWorkThatDelaysTheStop(t *testing.T) {
	defer func(delay time.Duration) { hungDelay = delay }(hungDelay)
	hungDelay = 0
	logged, writer := io.Pipe()
	defer log.SetOutput(log.Writer())
	defer logged.Close()
	log.SetOutput(writer)
	ctx, cancel := context.WithCancel(context.Background())
	equal(t, Client{}.supervise(ctx, "service e", func() error {
		cancel()
		line, err := bufio.NewReader(logged).ReadString('\n')
		equal(t, strings.Contains(line, "the service e was asked to stop"), true)
		return err
	}), nil)
}

func TestFakeCompletesOnlyAfterTheFence(t *testing.T) {
	fake, ctx := NewFake(context.Background())
	equal(t, fake.Run.Complete(ctx, nil) != nil, true)
	equal(t, fake.Run.Fence(ctx, nil), nil)
	fake.Stop()
	equal(t, ctx.Err(), context.Canceled)
	equal(t, fake.Run.Complete(ctx, nil), nil)
	fake.Lose()
	equal(t, fake.Leadership.Fence(ctx, nil), ErrStopped)
	equal(t, []any{fake.Fenced(), fake.Completed()}, "[1 true]")
}
