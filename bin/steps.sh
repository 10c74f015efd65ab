# shellcheck shell=sh disable=SC2154 # failed is set by the script that sources this one
# Sourced by ./verify, in the checkout's root: records the steps of --all, so that it can resume.
#
# The record has one line for each step that has ended, with tabs between these fields:
#   step, fingerprint of the sources, result, seconds, commit, details
# The result is `passed`, `failed`, `left out`, or `partial` if only a part of the step ran, without a failure.
# That is the case if it had arguments for mvn, skipped a kind of fault, or ran fewer than 5,000 seeds, or if the sources
# changed meanwhile. A pass counts until the fingerprint changes. A `+` after a commit means uncommitted changes.
# To split the steps between two clones and get one table, set INCUMBENT_VERIFY_RECORD to the same absolute path in both.

record=${INCUMBENT_VERIFY_RECORD:-target/verify/steps.tsv}

# page_readers: prints the steps that read Markdown, on one line: the rules, and those with a test class that names a page.
page_readers() {
  {
    echo fast
    grep_tests -l '\.md"' | while IFS= read -r reader; do
      tags=$(grep -ohE '@Tag\("[a-z0-9]+"\)' "$reader")
      areas=$(echo "$tags" | suite_names)
      for area in ${areas:-other}; do
        echo "$area.short"
        case $tags in *'"long"'*) echo "$area.long" ;; esac
      done
    done
    echo ci
  } | paste -sd ' ' -
}

# fingerprint STEP: prints the checksum of the files that can affect the step.
fingerprint() {
  case " $(page_readers) " in *" $1 "*) checksum ;; *) checksum '*.md' ;; esac
}

# checksum [PATTERN]: of the name, content and executable bit of every file that neither .gitignore nor the pattern names.
# It does not ask git, so that it is the same in a source archive.
checksum() {
  set -- -name .git -o -name target -o -name "${1:-}"
  if [ -f .gitignore ]; then
    while read -r pattern; do
      case $pattern in
        '' | '#'*) ;;
        /*) set -- "$@" -o -path ".${pattern%/}" ;;
        *) set -- "$@" -o -name "${pattern%/}" ;;
      esac
    done <.gitignore
  fi
  {
    find . \( "$@" \) -prune -o -type f -exec cksum {} +
    find . \( "$@" \) -prune -o -type f -perm -100 -print
  } | LC_ALL=C sort | cksum | tr ' ' -
}

# current_commit: prints the commit, with a + if the sources differ from it, or - outside a git checkout.
current_commit() {
  if [ -e .git ] && hash=$(git rev-parse --short=8 HEAD 2>/dev/null); then
    echo "$hash$(git --no-optional-locks status --porcelain | sed -n '1s/.*/+/p')"
  else
    echo -
  fi
}

# has_passed STEP: the last complete run of the step on these sources has passed.
has_passed() {
  [ -f "$record" ] && awk -F '\t' -v step="$1" -v sources="$(fingerprint "$1")" '
    $1 == step && $2 == sources && ($3 == "passed" || $3 == "failed") { last = $3 }
    END { exit last != "passed" }' "$record"
}

# ends_as RESULT REASON: a step calls this if it does not run completely.
ends_as() {
  printf '%s\t%s\n' "$1" "$2" >"target/verify/$step.incomplete"
}

# recorded STEP COMMAND…: runs the command, and appends its result to the record. Fails if the command does.
recorded() {
  step=$1
  shift
  mkdir -p target/verify && rm -f "target/verify/$step.result" "target/verify/$step.incomplete" || exit "$failed"
  sources=$(fingerprint "$step")
  commit=$(current_commit)
  step_began=$(date +%s)
  result=passed
  ("$@") || result=failed
  details=$(sed 's/^[^ ]* //' "target/verify/$step.result" 2>/dev/null)
  reason=
  if [ "$result" = failed ]; then
    :
  elif [ -f "target/verify/$step.incomplete" ]; then
    IFS=$(printf '\t') read -r result reason <"target/verify/$step.incomplete"
  elif [ "$(fingerprint "$step")" != "$sources" ]; then
    result=partial reason='the sources changed while it ran'
    sources=$(fingerprint "$step")
  fi
  printf '%s\t%s\t%s\t%d\t%s\t%s\n' "$step" "$sources" "$result" $(($(date +%s) - step_began)) "$commit" \
    "$details${reason:+${details:+; }$reason}" >>"$record" || exit "$failed"
  [ "$result" != failed ]
}

# table STEP…: prints each step's result on the current sources, and its last pass on others.
table() {
  { [ ! -f "$record" ] || cat "$record"; } | awk -F '\t' -v steps="$*" -v head="$(current_commit)" \
    -v readers=" $(page_readers) " -v with_pages="$(checksum)" -v without_pages="$(checksum '*.md')" '
    function duration(seconds) { return sprintf("%d:%02d:%02d", seconds / 3600, seconds / 60 % 60, seconds % 60) }
    function row(step, state, time, commit, text) {
      line = sprintf("%-22s %-8s %8s  %-9s  %s", step, state, time, commit, text)
      sub(/ +$/, "", line)
      print line
    }
    { sources = index(readers, " " $1 " ") ? with_pages : without_pages }
    $2 != sources && $3 == "passed" { earlier[$1] = "passed on other sources: " $5 " in " duration($4) ($6 == "" ? "" : ", " $6) }
    $2 == sources && (result[$1] != "passed" || $3 == "passed" || $3 == "failed") {
      result[$1] = $3
      took[$1] = duration($4)
      details[$1] = $6
      # Uncommitted sources may have been committed since.
      passed_on[$1] = $3 != "passed" ? "" : $5 ~ /[+]$/ && head != "-" ? head : $5
    }
    END {
      row("step", "result", "duration", "passed on", "details")
      count = split(steps, names, " ")
      for (i = 1; i <= count; i++) {
        name = names[i]
        text = details[name]
        if (result[name] == "passed") passed++
        else if (name in earlier) text = text (text == "" ? "" : " ") "(" earlier[name] ")"
        row(name, result[name] == "" ? "not run" : result[name], took[name], passed_on[name], text)
      }
      printf "%d of %d steps have passed on these sources.\n", passed, count
    }'
}
