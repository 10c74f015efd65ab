package incumbent

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"time"
)

// Version is the version of this library.
const Version = "0.14.0"

// Client runs services and jobs through an agent. The zero value is ready to use, and it is safe
// for concurrent use.
type Client struct {
	// Agent is the agent's address and token.
	Agent Agent

	// ShutdownTimeout is how long a running job may continue after the context of Schedule has
	// ended or the agent has begun to shut down, before its own context ends: up to 1 day, and 8 s
	// if it is zero. Services are always stopped immediately.
	ShutdownTimeout time.Duration

	// Logger receives warnings and errors. By default, they go to the standard logger. It is
	// called on a separate goroutine, so that it cannot delay a heartbeat or a release.
	Logger Logger

	// HTTPClient calls the agent, by default http.DefaultClient. Its Timeout is ignored, because
	// it would end long polls. Each call has its own deadline. Each service and job holds a
	// connection for its polls, so a limit such as MaxConnsPerHost can delay heartbeats until
	// leases end. If your default transport has one, pass a client without it.
	HTTPClient *http.Client

	// LeadAsLock makes Lead mark its election as a lock. Monitoring then expects no standby, and no
	// leader even after a failure. Serve ignores it.
	LeadAsLock bool

	logQueue *logQueue // of the call of Serve, Schedule or Lead that has this copy
}

// Logger is the part of *slog.Logger that a Client uses.
type Logger interface {
	Warn(message string, args ...any)
	Error(message string, args ...any)
}

// Agent is the address and token of an agent. The zero value is ready to use. Its methods are those
// of a [Client] with the default options.
type Agent struct {
	// URL is by default $INCUMBENT_AGENT, or else http://127.0.0.1:7460.
	URL string

	// Token is the content of the agent's --token-file. By default it is $INCUMBENT_AGENT_TOKEN, or
	// else on loopback the token in ~/.incumbent/agent-PORT.token.
	Token string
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

// Ping calls [Client.Ping].
func (a Agent) Ping(ctx context.Context) error {
	return Client{Agent: a}.Ping(ctx)
}

// Ping returns an error unless the agent answers within 5 s. Use it in a probe. It checks neither
// the token nor the coordinator.
func (c Client) Ping(ctx context.Context) error {
	_, err := c.call(ctx, healthPath, nil, pingTimeout)
	return err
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
