# shellcheck shell=sh
# Sourced by ./verify, in the checkout's root: finds the suites and the modules that a change can affect.

# changed_files BASE: prints the files that differ from the merge base with BASE, including uncommitted ones.
changed_files() {
  merge_base=$(git merge-base HEAD "$1" 2>/dev/null) || return 1
  git -c core.quotePath=false diff --name-only --no-renames "$merge_base" &&
    git -c core.quotePath=false ls-files --others --exclude-standard
}

# affected_modules [--with-bundles]: reads paths, and prints their modules and every module that depends on one of
# these. Without the option, a changed adapter does not count for the modules that bundle all adapters.
affected_modules() {
  # shellcheck disable=SC2046 # a list of files
  awk -F '[<>]' -v with_bundles="${1:-}" '
    FILENAME != "-" {
      module = substr(FILENAME, 1, length(FILENAME) - length("/pom.xml"))
      modules[module]
      if ($0 ~ /^  <artifactId>/) named[$3] = module
      else if ($2 == "tests.jar.phase") shares_tests[module]
      else if ($2 == "artifactId") uses[module, last = $3] = "compile"
      else if ($2 == "scope") uses[module, last] = $3
      next
    }
    /\.md$/ || /^(docs|\.github|\.ci)\// || $0 == "bin/site" { next }
    $0 == "incumbent" { tests["rules"]; tests["lab/app"]; next }
    /^examples\/adapter\// { tests["testing/faulty"]; next }
    /^examples\/(debezium|external-fence|micronaut|quarkus|spring-job|spring-kubernetes|spring-lock|spring-queue)\// { tests["testing/frameworks"]; next }
    /^languages\// { tests["lab/app"]; next }
    /^testing\/soak\/src\/test\/resources\/workers\// { tests["lab/app"] }
    {
      owner = ""
      for (module in modules) if (index($0, module "/") == 1 && length(module) > length(owner)) owner = module
      if (owner == "") for (module in modules) tests[module]
      else if (index($0, owner "/src/test/") == 1 && !(owner in shares_tests)) tests[owner]
      else code[owner]
    }
    END {
      do {
        grown = 0
        for (edge in uses) {
          split(edge, ends, SUBSEP)
          used = named[ends[2]]
          # These load every adapter, and their tests of an adapter are in the suite of that adapter.
          bundles = uses[edge] == "runtime" || ends[1] == "testing/coordinators" || ends[1] == "rules"
          if (with_bundles) bundles = 0
          if (!(used in code) || ends[1] in code || (bundles && used ~ /^(coordinators|fences)\//)) continue
          code[ends[1]]
          grown = 1
        }
      } while (grown)
      for (module in modules) if (module in code || module in tests) print module
    }' $(sed -n 's|.*<module>\(.*\)</module>.*|\1/pom.xml|p' pom.xml) -
}

# affected_suites: reads paths, and prints the suites of their affected modules on one line.
affected_suites() {
  affected_modules | sed 's#^spring/boot4$#spring/boot3#' | while IFS= read -r module; do
    grep -rsohE --include='*.java' '@Tag\("[a-z0-9]+"\)' "$module/src/test"
  done | suite_names
}

# modules_to_test: reads paths, and prints the modules in which their suites run. Boot 4 runs the tests of Boot 3.
modules_to_test() {
  affected_modules --with-bundles | awk '/^spring\/boot[34]$/ { print "spring/boot3"; $0 = "spring/boot4" } 1' | sort -u
}

# other_tests MODULES: prints the test classes that none of these modules has, as Surefire's list of exclusions.
other_tests() {
  # The default, which any list replaces.
  echo '**/*$*'
  find . -name .git -prune -o -name target -prune -o -name node_modules -prune -o -path '*/src/test/java/*Test.java' -print |
    awk -F /src/test/java/ -v modules=" $1 " '
      { if (index(modules, " " substr($1, 3) " ")) kept[$2]; else other[$2] }
      END { for (class in other) if (!(class in kept)) print class }'
}

# tagged_tests: prints the test classes that have a tag as a whole, as Surefire's list of exclusions.
tagged_tests() {
  echo '**/*$*'
  grep_tests -c '^@Tag(' | awk -F '/src/test/java/|:' '
    NF == 3 { if ($3) tagged[$2]; else kept[$2] }
    END { for (class in tagged) if (!(class in kept)) print class }'
}

# suite_names: reads @Tag annotations, and prints those that name a suite on one line.
suite_names() {
  cut -d '"' -f 2 | sort -u | grep -vx -e long -e bench -e ci | paste -sd ' ' -
}
