// Package incumbent provides leader election with fencing tokens, and scheduled jobs, through
// `incumbent agent`. Start with [Client.Serve] or [Client.Schedule].
//
// It requires Go 1.19 or later. See docs/guides/other-languages.md.
package incumbent

//go:generate go test -run TestStandaloneFileIsCurrent -update
