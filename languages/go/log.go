package incumbent

import (
	"fmt"
	"log"
	"os"
	"sync"
	"time"
)

const (
	maxQueuedMessages = 1000
	flushTimeout      = 2 * time.Second
)

func (c Client) warnf(format string, args ...any) {
	c.log(logMessage{Logger.Warn, fmt.Sprintf(format, args...)})
}

func (c Client) errorf(format string, args ...any) {
	c.log(logMessage{Logger.Error, fmt.Sprintf(format, args...)})
}

func (c Client) log(message logMessage) {
	if c.logQueue == nil {
		message.writeTo(c.logger())
	} else {
		c.logQueue.put(message)
	}
}

type logMessage struct {
	level func(Logger, string, ...any)
	text  string
}

func (m logMessage) writeTo(logger Logger) {
	defer func() { _ = recover() }() // There is nowhere else to report it.
	m.level(logger, "incumbent: "+m.text)
}

// logQueue writes messages in order on its own goroutine, because the logger can block.
type logQueue struct {
	logger Logger

	mu       sync.Mutex
	messages []logMessage
	dropped  int
	drained  chan struct{} // nil while no goroutine is writing
}

func (q *logQueue) put(message logMessage) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if len(q.messages) == maxQueuedMessages {
		q.dropped++
		return
	}
	q.messages = append(q.messages, message)
	if q.drained == nil {
		q.drained = make(chan struct{})
		go func() {
			for message, ok := q.take(); ok; message, ok = q.take() {
				message.writeTo(q.logger)
			}
		}()
	}
}

func (q *logQueue) take() (message logMessage, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	switch {
	case len(q.messages) > 0:
		message, q.messages = q.messages[0], q.messages[1:]
	case q.dropped > 0:
		message = logMessage{Logger.Warn, fmt.Sprintf("the log was blocked, and lost %d messages", q.dropped)}
		q.dropped = 0
	default:
		close(q.drained)
		q.drained = nil
		return message, false
	}
	return message, true
}

// flush waits briefly for the logger, because the process may be about to exit.
func (q *logQueue) flush() {
	q.mu.Lock()
	drained := q.drained
	q.mu.Unlock()
	if drained != nil {
		select {
		case <-drained:
		case <-time.After(flushTimeout):
		}
	}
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

// warnUnlessRecent logs a problem once a minute, for as long as it lasts.
func (c Client) warnUnlessRecent(problem string) {
	if c.isNews(problem) {
		c.warnf("%s", problem)
	}
}

// warnIfBare logs a duration below a millisecond, which is most likely a number without a unit.
func (c Client) warnIfBare(label, option string, value time.Duration) {
	if value != 0 && value.Milliseconds() == 0 {
		c.warnf("the %s has the %s %v, which has no effect. Multiply it by a unit, as in %d * time.Second.",
			label, option, value, value)
	}
}

// problemLogger returns a function that logs a problem unless it is empty, recent, or the last one.
func (c Client) problemLogger() func(problem string) {
	last := ""
	return func(problem string) {
		if problem != "" && problem != last {
			c.warnUnlessRecent(problem)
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
