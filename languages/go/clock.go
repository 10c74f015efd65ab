package incumbent

import (
	"context"
	"time"
)

// Rounding strips the monotonic reading.
var wallClock = func() time.Time { return time.Now().Round(0) }

func sleepUnlessDone(ctx context.Context, delay time.Duration) {
	ctx, cancel := context.WithTimeout(ctx, delay)
	defer cancel()
	<-ctx.Done()
}

func shorter(a, b time.Duration) time.Duration {
	if a < b {
		return a
	}
	return b
}
