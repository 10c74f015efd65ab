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
	"net"
	"net/http"
	"net/url"
	"os"
	"os/user"
	"path/filepath"
	"strings"
	"time"
	"unicode"
)

const (
	retryDelay   = 250 * time.Millisecond
	maxWait      = 10 * time.Second // of a long poll
	callTimeout  = 20 * time.Second
	leaveTimeout = 2 * time.Second
	pingTimeout  = 5 * time.Second
)

// healthPath is outside the versioned API, and its reply is not JSON.
const healthPath = "/health"

// reply is the agent's view of a candidacy or an election. See docs/reference/agent.md.
type reply struct {
	ID                string
	State             string
	Reason            string
	Problem           string
	Token             int64
	Grant             string
	ValidMillis       int64
	MaxWallGainMillis int64
	Leader            *Leader
	SQL               map[string]statements
	Run               json.RawMessage

	sent time.Time // of the request, from which the validity counts
}

type statements struct {
	Dialect       string
	Fence         []string
	Complete      []string
	Abort         []string
	AbortPrepared []string
}

// left returns the validity that is left.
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

// retry repeats a call until it succeeds, is rejected, or ctx ends.
func (c Client) retry(ctx context.Context, path string, body any) (reply, error) {
	for ctx.Err() == nil {
		r, err := c.call(ctx, path, body, callTimeout)
		if err == nil || isRejection(err) {
			return r, err
		}
		if ctx.Err() == nil {
			c.warnUnlessRecent(err.Error())
		}
		sleepUnlessDone(ctx, retryDelay)
	}
	return reply{}, ctx.Err()
}

// call sends a POST, or a GET if body is nil.
func (c Client) call(ctx context.Context, path string, body any, timeout time.Duration) (reply, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	request, err := c.Agent.newRequest(ctx, path, body)
	if err != nil {
		return reply{}, err
	}
	r := reply{sent: time.Now()}
	response, err := c.httpClient().Do(request)
	if err != nil {
		// Without the URL, which contains the candidacy's secret id.
		return reply{}, fmt.Errorf("no reply from the agent: %w", errors.Unwrap(err))
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	switch status := response.StatusCode; {
	case err != nil:
		return reply{}, err
	case status == http.StatusOK && path == healthPath:
		return r, nil
	case status == http.StatusOK:
		err = json.Unmarshal(text, &r)
		return r, err
	case status == http.StatusUnauthorized && request.Header.Get("Authorization") != c.Agent.authorization(request.URL):
		return c.call(ctx, path, body, timeout) // The agent has just created its token.
	case status == http.StatusTooManyRequests || status >= 500:
		return reply{}, errors.New(messageOf(text))
	default:
		return reply{}, &Error{status, messageOf(text)}
	}
}

func (c Client) httpClient() *http.Client {
	given := c.HTTPClient
	if given == nil {
		given = http.DefaultClient
	}
	client := *given
	client.Timeout = 0
	return &client
}

func (a Agent) newRequest(ctx context.Context, path string, body any) (*http.Request, error) {
	base := firstNonEmpty(a.URL, os.Getenv("INCUMBENT_AGENT"), "http://127.0.0.1:7460")
	if path != healthPath {
		path = "/v1" + path
	}
	address := strings.TrimRight(base, "/") + path
	method := http.MethodGet
	var data []byte
	if body != nil {
		method = http.MethodPost
		data, _ = json.Marshal(body) // cannot fail for these types
	}
	request, err := http.NewRequestWithContext(ctx, method, address, bytes.NewReader(data))
	if err != nil || request.URL.Scheme != "http" && request.URL.Scheme != "https" {
		return nil, &Error{0, "the agent's URL is not an HTTP URL; write it as http://HOST:PORT"}
	}
	request.Header.Set("Content-Type", "application/json")
	if campaign, ok := body.(campaignRequest); ok && campaign.isLock {
		request.Header.Set("Incumbent-Lock", "true")
	}
	authorization := a.authorization(request.URL)
	if strings.IndexFunc(authorization, unicode.IsControl) >= 0 {
		return nil, &Error{0, "the agent's token has a control character; use a single line"}
	}
	if authorization != "" {
		request.Header.Set("Authorization", authorization)
	}
	return request, nil
}

// authorization returns the value of that header, which is empty without a token.
func (a Agent) authorization(address *url.URL) string {
	token := firstNonEmpty(a.Token, os.Getenv("INCUMBENT_AGENT_TOKEN"))
	if host := address.Hostname(); token == "" && (host == "localhost" || net.ParseIP(host).IsLoopback()) {
		token = readDefaultToken(firstNonEmpty(address.Port(), "80"))
	}
	if token = strings.TrimSpace(strings.TrimPrefix(token, "\ufeff")); token == "" {
		return ""
	}
	return "Bearer " + token
}

// readDefaultToken reads the file for each call, because the agent may start after this process.
func readDefaultToken(port string) string {
	home, err := os.UserHomeDir()
	if err != nil { // A service may have no $HOME.
		current, err := user.Current()
		if err != nil {
			return ""
		}
		home = current.HomeDir
	}
	token, _ := os.ReadFile(filepath.Join(home, ".incumbent", "agent-"+port+".token"))
	return string(token)
}

func messageOf(body []byte) string {
	var parsed struct{ Error struct{ Message string } }
	_ = json.Unmarshal(body, &parsed) // A proxy may have replied.
	return firstNonEmpty(parsed.Error.Message, string(bytes.TrimSpace(body)))
}

func newRequestID() (string, error) {
	var id [16]byte
	_, err := rand.Read(id[:])
	return hex.EncodeToString(id[:]), err
}
