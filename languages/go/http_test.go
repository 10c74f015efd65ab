package incumbent

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// defaultTokenFile sets a new home directory, and returns the path of that port's token in it.
func defaultTokenFile(t *testing.T, port string) string {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("INCUMBENT_AGENT_TOKEN", "")
	check(t, os.Mkdir(filepath.Join(home, ".incumbent"), 0o700))
	return filepath.Join(home, ".incumbent", "agent-"+port+".token")
}

func TestFindsADefaultTokenThatAppearsAndPrefersAGivenOne(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	file := defaultTokenFile(t, (&url.URL{Host: server.Listener.Addr().String()}).Port())
	seen := make(chan string, 9)
	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		seen <- r.Header.Get("Authorization")
		_ = os.WriteFile(file, []byte("secret\n"), 0o600)
		if r.Header.Get("Authorization") != "Bearer secret" {
			w.WriteHeader(http.StatusUnauthorized)
		}
		fmt.Fprint(w, "{}")
	})
	server.Start()
	defer server.Close()

	_, err := Client{Agent: Agent{URL: server.URL}}.call(context.Background(), "/e", nil, time.Minute)
	check(t, err)
	_, err = Client{Agent: Agent{server.URL, "given"}}.call(context.Background(), "/e", nil, time.Minute)
	if !isRejection(err) || len(seen) != 3 {
		t.Fatalf("got %v after %d calls", err, len(seen))
	}
	if got := <-seen + "," + <-seen + "," + <-seen; got != ",Bearer secret,Bearer given" {
		t.Fatal(got)
	}
}

func TestHasNoDefaultTokenForOtherHosts(t *testing.T) {
	check(t, os.WriteFile(defaultTokenFile(t, "7460"), []byte("secret"), 0o600))
	for host, want := range map[string]bool{
		"localhost": true, "[::1]": true, "127.0.0.2": true,
		"127.0.0.1.example": false, "a.localhost": false, "192.0.2.1": false,
	} {
		request, err := Agent{URL: "http://" + host + ":7460"}.newRequest(context.Background(), "/e", nil)
		check(t, err)
		if got := request.Header.Get("Authorization"); (got != "") != want {
			t.Errorf("%s gets %q", host, got)
		}
	}
}
