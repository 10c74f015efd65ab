package incumbent

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"
)

type loggerFunc func(message string)

func (f loggerFunc) Warn(message string, _ ...any)  { f(message) }
func (f loggerFunc) Error(message string, _ ...any) { f(message) }

func TestWarnsOnceOfAReturnThatWasNotAskedFor(t *testing.T) {
	s := script(t)
	log := s.captureLog()
	cancel, done := s.start(func(ctx context.Context, l *Leadership) error {
		if l.Token == 1 {
			s.polls <- grant(1, `, "state": "stopping"`)
			<-ctx.Done()
		}
		return nil
	})
	for token := 1; token <= 3; token++ {
		s.expect("candidacies", grant(token, ""))
		if token == 2 {
			equal(t, len(log), 0)
		}
		s.expect("leave", standby)
	}
	<-s.posts
	cancel()
	<-done
	log.await(t, "WARN incumbent: the service e returned without being asked to stop")
	equal(t, len(log), 0)
}

func TestServiceRenewsReleasesAndCampaignsWhileTheLogIsBlocked(t *testing.T) {
	s := script(t)
	log := make(logLines)
	s.Logger = log
	_, done := s.start(func(context.Context, *Leadership) error {
		s.polls <- grant(1, `, "problem": "slow"`)
		s.polls <- grant(1, "")
		return errors.New("boom")
	})
	s.expect("candidacies", grant(1, ""))
	s.expect(`leave {"stopped":true,"error":"boom"}`, standby)
	s.expect("candidacies", 401)
	<-done
	equal(t, <-log, "WARN incumbent: slow")
	equal(t, <-log, "ERROR incumbent: the service e failed: boom")
	equal(t, strings.Contains(<-log, "was rejected"), true)
}

func TestWorkerReportsWhileTheLogIsBlockedAndSurvivesItsPanic(t *testing.T) {
	s := script(t)
	unblocked := make(chan bool)
	s.Logger = loggerFunc(func(string) { panic(<-unblocked) })
	_, done := s.start(func(context.Context, *Run) error { return errors.New("boom") })
	s.expect("workers", grant(1, ""))
	s.expect(`stopped {"token":1,"error":"boom"}`, `{"state": "lost"}`)
	s.expect("leave", standby)
	close(unblocked)
	s.expect("workers", 400)
	equal(t, hasStatus(<-done, 400), true)
}

func TestWaitsForASlowLogBeforeReturning(t *testing.T) {
	log := make(logLines, 1)
	slow := loggerFunc(func(message string) {
		time.Sleep(100 * time.Millisecond)
		log <- message
	})
	_ = Client{ShutdownTimeout: -1, Logger: slow}.Schedule(context.Background(), Job{}, nil)
	equal(t, len(log), 1)
}

func TestCountsTheMessagesBeyondTheQueuesLimit(t *testing.T) {
	log, unblocked := make(logLines), make(chan bool)
	c := Client{logQueue: &logQueue{logger: loggerFunc(func(message string) {
		log <- message
		<-unblocked
	})}}
	c.warnf("first")
	<-log
	for i := 0; i < maxQueuedMessages+7; i++ {
		c.warnf("slow")
	}
	close(unblocked)
	equal(t, log.await(t, "blocked"), "incumbent: the log was blocked, and lost 7 messages")
}

func TestAnErrorAfterTheStopSignalIsAWarningButAPanicIsNot(t *testing.T) {
	log := make(logLines, 3)
	c := Client{Logger: log}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_ = c.supervise(ctx, "service e", ctx.Err)
	_ = c.supervise(ctx, "service e", func() error { return errors.New("pq: canceling statement") })
	_ = c.supervise(ctx, "service e", func() error { panic("boom") })
	equal(t, <-log, "WARN incumbent: the service e was asked to stop, and ended with: pq: canceling statement")
	equal(t, strings.HasPrefix(<-log, "ERROR incumbent: the service e failed: panic: boom"), true)
}

func TestLogsAnUnreachableAgentEveryMinute(t *testing.T) {
	s := script(t)
	log := s.captureLog()
	ctx, cancel := context.WithCancel(context.Background())
	var linesBeforeCall []int
	s.HTTPClient = &http.Client{Transport: roundTripper(func(*http.Request) (*http.Response, error) {
		switch linesBeforeCall = append(linesBeforeCall, len(log)); len(linesBeforeCall) {
		case 3: // A minute passes.
			recentProblems.Lock()
			defer recentProblems.Unlock()
			for key, logged := range recentProblems.logged {
				recentProblems.logged[key] = logged.Add(-time.Minute)
			}
		case 5:
			cancel()
		}
		return nil, errors.New("refused")
	})}
	_, _ = s.retry(ctx, "/candidacies", nil)
	equal(t, linesBeforeCall, "[0 1 1 2 2]")
}

func TestLogsADurationWithoutAUnit(t *testing.T) {
	log := make(logLines, 20)
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	c := Client{Logger: log}
	_ = c.Schedule(ctx, Job{Job: "j", Timeout: time.Millisecond}, nil)
	equal(t, len(log), 0)
	_ = c.Schedule(ctx, Job{Job: "j", Timeout: 3}, nil)
	equal(t, log.await(t, "Timeout"), "WARN incumbent: the job j has the Timeout 3ns, which has no effect. "+
		"Multiply it by a unit, as in 3 * time.Second.")
	c.ShutdownTimeout = 20
	_ = c.Schedule(ctx, Job{Backoff: 1, SkipAfter: 60}, nil)
	_ = c.Serve(ctx, Campaign{PreferAfter: 30}, nil)
	_ = c.Lead(ctx, Campaign{PreferInterval: 300}, nil)
	for _, option := range []string{"Backoff", "SkipAfter", "ShutdownTimeout", "PreferAfter", "PreferInterval"} {
		log.await(t, option)
	}
}
