package incumbent

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"net/url"
	"os"
	"sync"
	"time"
)

// Version is the version of this library.
const Version = "0.10.0"

// Client runs services and jobs through an agent. The zero value is ready to use, and it is safe
// for concurrent use.
type Client struct {
	// Agent is the agent's address and token.
	Agent Agent

	// ShutdownTimeout is how long a running job may continue after the context of Schedule has
	// ended or the agent has begun to shut down, before its own context ends: 0 to 1 day. Services
	// are always stopped immediately.
	ShutdownTimeout time.Duration

	// Logger receives warnings and errors. By default, they go to the standard logger.
	Logger Logger

	// HTTPClient calls the agent, by default http.DefaultClient. Its Timeout is ignored, because
	// it would end long polls. Each call has its own deadline.
	HTTPClient *http.Client

	_ struct{} // Requires keyed literals, so that fields can be added.
}

// Logger is the part of *slog.Logger that a Client uses.
type Logger interface {
	Warn(message string, args ...any)
	Error(message string, args ...any)
}

// Agent is the address and token of an agent. The zero value is ready to use. Its methods are those
// of a [Client] with the default options.
type Agent struct {
	URL   string // by default $INCUMBENT_AGENT, or else http://127.0.0.1:7460
	Token string // the content of the agent's --token-file, by default $INCUMBENT_AGENT_TOKEN
}

// Serve calls [Client.Serve].
func (a Agent) Serve(ctx context.Context, campaign Campaign, work Work) error {
	return Client{Agent: a}.Serve(ctx, campaign, work)
}

// Schedule calls [Client.Schedule], without a shutdown timeout.
func (a Agent) Schedule(ctx context.Context, job Job, work JobFunc) error {
	return Client{Agent: a}.Schedule(ctx, job, work)
}

// Lead calls [Client.Lead].
func (a Agent) Lead(ctx context.Context, campaign Campaign, work Work) error {
	return Client{Agent: a}.Lead(ctx, campaign, work)
}

// Leader calls [Client.Leader].
func (a Agent) Leader(ctx context.Context, election string, whileToken int64) (*Leader, error) {
	return Client{Agent: a}.Leader(ctx, election, whileToken)
}

// Leader is the current leader of an election.
type Leader struct {
	Candidate, Metadata string
	Token               int64
}

// Leader returns the leader, or nil. It waits up to 10 s while the leader's token is whileToken.
// Pass 0 to wait while there is no leader, and -1 not to wait.
func (c Client) Leader(ctx context.Context, election string, whileToken int64) (*Leader, error) {
	path := "/elections/" + url.PathEscape(election)
	if whileToken >= 0 {
		path += fmt.Sprintf("?while=%d&waitMillis=10000", whileToken)
	}
	r, err := c.call(ctx, path, nil, callTimeout)
	return r.Leader, err
}

func (c Client) warnf(format string, args ...any) {
	c.logger().Warn("incumbent: " + fmt.Sprintf(format, args...))
}

func (c Client) errorf(format string, args ...any) {
	c.logger().Error("incumbent: " + fmt.Sprintf(format, args...))
}

// recentProblems has the time at which each agent's problems were logged, because every service and
// job hears of them.
var recentProblems = struct {
	sync.Mutex
	logged map[[2]string]time.Time
}{logged: map[[2]string]time.Time{}}

// isNews reports whether the problem was not logged in the last minute, and counts it as logged.
func (c Client) isNews(problem string) bool {
	recentProblems.Lock()
	defer recentProblems.Unlock()
	for key, logged := range recentProblems.logged {
		if time.Since(logged) >= time.Minute {
			delete(recentProblems.logged, key)
		}
	}
	key := [2]string{firstNonEmpty(c.Agent.URL, os.Getenv("INCUMBENT_AGENT")), problem}
	_, isRecent := recentProblems.logged[key]
	if !isRecent {
		recentProblems.logged[key] = time.Now()
	}
	return !isRecent
}

// problemLogger returns a function that logs a problem unless it is empty, recent, or the last one.
func (c Client) problemLogger() func(problem string) {
	last := ""
	return func(problem string) {
		if problem != "" && problem != last && c.isNews(problem) {
			c.warnf("%s", problem)
		}
		last = problem
	}
}

func (c Client) logger() Logger {
	if c.Logger == nil {
		return standardLogger{}
	}
	return c.Logger
}

type standardLogger struct{}

func (standardLogger) Warn(message string, _ ...any)  { log.Print(message) }
func (standardLogger) Error(message string, _ ...any) { log.Print(message) }
