"""Writes the publisher's URLs and maintainers into the copy of the sources that bin/release builds.

Arguments: SOURCES URL SCM MAINTAINERS, with one maintainer per line. All but the first may be empty.
"""

import json
import re
import sys
from pathlib import Path
from xml.sax.saxutils import escape

ADDRESS = re.compile(r"https?://[^\s/?#@]+([/?#]\S*)?")
MAINTAINER = re.compile(r"(\S.*?) *<([\w.+'-]+@[\w-]+(?:\.[\w-]+)+)>", re.ASCII)


def fail(message):
    sys.exit(f"release: {message}")


def check(option, value, pattern, expected):
    # The value is not repeated: a URL may contain a password.
    if not pattern.fullmatch(value):
        fail(f"the value of {option} is not valid. Give {expected}.")
    if not value.isprintable():
        fail(f"the value of {option} is not printable UTF-8 text. Check your terminal's encoding.")
    # Neither Maven nor jdeb has an escape for its placeholders.
    if "${" in value or "[[" in value:
        fail(f"the value of {option} contains ${{ or [[, which Maven would expand. Remove it.")


def replace(path, old, new):
    file = sources / path
    text = file.read_text("utf-8")
    changed, count = re.subn(old, lambda _: new, text, count=1, flags=re.MULTILINE)
    if count == 0:
        fail(f"{path} has no text that matches {old}. Adapt bin/release-metadata.py to that file.")
    file.write_text(changed, "utf-8")


def write_pom(path):
    # By default, Maven appends each module's name to the URLs that it inherits.
    replace(path, "^<project ", '<project child.project.url.inherit.append.path="false" ')
    lines = [f"<url>{escape(url)}</url>"] if url else []
    if scm:
        lines += ['<scm child.scm.url.inherit.append.path="false">']
        lines += [f"  <url>{escape(scm)}</url>", "</scm>"]
    if maintainers:
        lines += ["<developers>"]
        for name, email in maintainers:
            lines += ["  <developer>", f"    <name>{escape(name)}</name>"]
            lines += [f"    <email>{escape(email)}</email>", "  </developer>"]
        lines += ["</developers>"]
    replace(path, "^(?=  <licenses>)", "".join(f"  {line}\n" for line in lines))


def write_control(path):
    if maintainers:
        replace(path, "^Maintainer: .*", "Maintainer: {} <{}>".format(*maintainers[0]))
    if url:
        replace(path, "^(?=Description: )", f"Homepage: {url}\n")


def quoted(text):
    """Returns a JSON string, which is also a TOML string."""
    return json.dumps(text, ensure_ascii=False)


def write_pyproject(path):
    lines = [f"urls.Homepage = {quoted(url)}"] if url else []
    if scm:
        lines += [f"urls.Source = {quoted(scm)}"]
    if maintainers:
        people = (f"{{name = {quoted(name)}, email = {quoted(email)}}}" for name, email in maintainers)
        lines += [f"maintainers = [{', '.join(people)}]"]
    replace(path, "^(?=readme = )", "".join(f"{line}\n" for line in lines))


def write_package_json(path):
    package = json.loads((sources / path).read_text("utf-8"))
    if url:
        package["homepage"] = url
    if scm:
        package["repository"] = {"type": "git", "url": scm, "directory": "languages/node"}
    if maintainers:
        # Not `maintainers`, which the registry overwrites with its accounts.
        package["contributors"] = [{"name": name, "email": email} for name, email in maintainers]
        # npm refuses to publish a private package.
        package.pop("private", None)
    (sources / path).write_text(json.dumps(package, indent=2, ensure_ascii=False) + "\n", "utf-8")


sources, url, scm = Path(sys.argv[1]), sys.argv[2], sys.argv[3]
for option, value in (("--url", url), ("--scm", scm)):
    if value:
        check(option, value, ADDRESS, "an http or https URL without spaces, user name or password")
maintainers = []
for line in filter(None, sys.argv[4].split("\n")):
    check("--maintainer", line, MAINTAINER, "'NAME <EMAIL>'")
    maintainers.append(MAINTAINER.fullmatch(line).groups())

write_pom("pom.xml")
write_pom("recipes/bom/pom.xml")
write_control("apps/cli/src/dist/deb/control/control")
write_pyproject("languages/python/pyproject.toml")
write_package_json("languages/node/package.json")
