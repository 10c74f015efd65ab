package incumbent

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

// ErrStopped means that the lease has ended, or that the run can no longer complete.
var ErrStopped = errors.New("incumbent: the work must stop")

// Error is a reply that a retry would not change.
type Error struct {
	Status  int
	Message string
}

func (e *Error) Error() string { return "incumbent: " + e.Message }

func isRejection(err error) bool {
	var rejection *Error
	return errors.As(err, &rejection)
}

func hasStatus(err error, status int) bool {
	var rejection *Error
	return errors.As(err, &rejection) && rejection.Status == status
}

const (
	maxJobErrorLength     = 500
	maxServiceErrorLength = 160 // what an election's history keeps
	maxCauseDepth         = 10
)

// describeFailure returns the line for the history. It is empty for work that was asked to stop,
// which is interrupted and has not failed. Later lines are left out, because they may contain data.
func describeFailure(work context.Context, err error, limit int) string {
	if err == nil || work.Err() != nil {
		return ""
	}
	line := firstNonEmpty(storedLine(err), "an error without a message")
	shortened := abbreviate(line, limit)
	var missing []string
	for _, cause := range rootCauses(err, maxCauseDepth) {
		if text := storedLine(cause); text != line && !strings.Contains(shortened, text) {
			missing = append(missing, text)
		}
	}
	if len(missing) == 0 {
		return shortened
	}
	causes := " (" + abbreviate(strings.Join(missing, "; "), limit*3/4) + ")"
	return abbreviate(line, limit-len([]rune(causes))) + causes
}

// rootCauses returns the innermost errors, of which a joined error has several.
func rootCauses(err error, depth int) (roots []error) {
	defer func() { _ = recover() }() // Unwrap may panic on a nil pointer.
	var causes []error
	switch wrapper := err.(type) {
	case interface{ Unwrap() error }:
		causes = []error{wrapper.Unwrap()}
	case interface{ Unwrap() []error }:
		causes = wrapper.Unwrap()
	}
	for _, cause := range causes {
		if cause != nil && depth > 0 {
			roots = append(roots, rootCauses(cause, depth-1)...)
		}
	}
	if len(roots) == 0 {
		return []error{err}
	}
	return roots
}

// storedLine returns the first line, without secrets.
func storedLine(err error) string {
	text := fmt.Sprint(err) // Sprint survives a panic in Error.
	line, _, _ := strings.Cut(strings.TrimSpace(text), "\n")
	return redactError(strings.TrimSpace(line))
}

// abbreviate removes the middle, because the cause is usually at the end.
func abbreviate(text string, limit int) string {
	runes := []rune(text)
	if len(runes) <= limit {
		return text
	}
	half := (limit - 1) / 2
	return string(runes[:half]) + "…" + string(runes[len(runes)-half:])
}

func firstNonEmpty(values ...string) string {
	for _, value := range values {
		if value != "" {
			return value
		}
	}
	return ""
}
