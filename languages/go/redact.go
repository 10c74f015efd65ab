package incumbent

import "regexp"

const (
	// The rest of a word, without the punctuation that follows it.
	restOfWord = `(?:[^\s"]*[^\s".,:;)\]}'>\x60])?`
	// A password can contain a slash, and a truncated URL may have lost its @.
	urlUser = `(?:[\w.%~-]*:[^\s"\d/][^\s"]*@|[^\s"/?#]*[@…])?`
	urlHost = `(?:[\w.,-]|\[[\da-fA-F:]+\]|:\d+\b){0,255}`
)

var (
	// Its groups are kept. A URL without a host is a local path; urllib3 omits the host.
	urlParts = regexp.MustCompile(`(:///)|(://)` + urlUser + `(` + urlHost + `)` + restOfWord +
		`|(?:(url: /)|\?[\w.%-]+=)` + restOfWord)
	secretFlag = regexp.MustCompile(`(?i)((?:^|[\s'"\[(,])-[\w.-]{0,40}` +
		`(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|auth|credentials?)['"]?[=, ]+)` +
		`(?:'[^']*'?|"[^"]*"?|\S)` + restOfWord)
	// MySQL's -pSECRET and curl's -u USER:SECRET.
	shortSecretFlag = regexp.MustCompile(
		`(\b(?:mysql|mariadb).{0,200}?[\s'"]-p|[\s'"](?:-u|--user)['",= ]+[\w.@-]*:)[^\s'"]+`)
)

// redactError drops each URL's user, path and query, and masks the argument of a secret's flag,
// before an error is shortened and stored. It follows StoredErrors.java.
func redactError(text string) string {
	text = urlParts.ReplaceAllString(text, "$1$2$3$4")
	text = secretFlag.ReplaceAllString(text, "$1***")
	return shortSecretFlag.ReplaceAllString(text, "$1***")
}
