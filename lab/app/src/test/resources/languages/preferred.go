// Not in app.go, which is also built with the released client.
package main

import (
	"context"
	"fmt"
	"os"
	"time"
)

func main() {
	campaign := Campaign{Election: os.Args[2], Priority: 1, PreferAfter: time.Second / 2, PreferInterval: time.Second}
	Agent{URL: os.Args[1]}.Lead(context.Background(), campaign, func(context.Context, *Leadership) error {
		fmt.Println("leads")
		return nil
	})
}
