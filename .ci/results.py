"""Reads the XML reports of Surefire and Failsafe below the working directory.

  results.py outdate   marks the existing reports, so that the other commands ignore them
  results.py problems  prints each failed test, and each skipped test that allowed-skips does not list; fails if there is one
  results.py classes   prints the classes that have run a test
  results.py covered   after "mvn verify", prints those of these classes that the gate need not run again
  results.py missing   reads such classes from standard input; fails if they lack a class of the gate's tests on real nodes
"""

import os
import re
import sys
from collections.abc import Iterator
from fnmatch import fnmatchcase
from pathlib import Path
from xml.etree import ElementTree

ALLOWED_SKIPS = Path(__file__).with_name("allowed-skips")

# The modification time of an outdated report. It is not deleted, because .ci/run lists the slowest classes at its end.
OUTDATED = 0

# Marks a class of unit tests that "mvn verify" may have run only in part: it has tags or seeds, or it can inherit them.
PARTLY_RUN = re.compile(r'@Tag\(|Seeds\.|"seeds\.|Test\s+(extends|implements)\b')


def files(pattern: str) -> Iterator[Path]:
    for folder, children, _ in os.walk("."):
        children[:] = sorted(set(children) - {"target", "node_modules", ".git"})
        yield from sorted(Path(folder).glob(pattern))


def reports() -> Iterator[Path]:
    return (report for report in files("target/*-reports/TEST-*.xml") if report.stat().st_mtime != OUTDATED)


def allowed_skips() -> Iterator[tuple[str, str]]:
    for line in ALLOWED_SKIPS.read_text(encoding="utf-8").splitlines():
        if line.strip() and not line.startswith("#"):
            fields = [field.strip() for field in line.split("|")]
            if len(fields) != 3 or not all(fields):
                sys.exit(f"ci: each line of {ALLOWED_SKIPS.name} needs a test, a message and a reason: {line}")
            yield fields[0], fields[1]


def simple_name(class_name: str) -> str:
    return class_name.rpartition(".")[2].partition("$")[0]


def problem(test: ElementTree.Element, allowed: list[tuple[str, str]]) -> str | None:
    owner, method = test.get("classname", ""), test.get("name", "")
    if any(result.tag in ("failure", "error") for result in test):
        return f"test {owner}.{method}"
    skip = test.find("skipped")
    if skip is None:
        return None
    message = (skip.get("message") or skip.text or "").partition("\n")[0]
    if any(fnmatchcase(f"{simple_name(owner)}.{method}", name) and part in message for name, part in allowed):
        return None
    return f"skipped, and not in .ci/allowed-skips: {owner}.{method}: {message}"


def problems() -> Iterator[str]:
    allowed = list(allowed_skips())
    for report in reports():
        try:
            yield from filter(None, (problem(test, allowed) for test in ElementTree.parse(report).iter("testcase")))
        except ElementTree.ParseError as error:
            yield f"unreadable report {report}: {error}"


def classes() -> Iterator[str]:
    for report in reports():
        suite = ElementTree.parse(report).getroot()
        if any(test.find("skipped") is None for test in suite.iter("testcase")):
            yield simple_name(suite.get("name", ""))


def covered() -> list[str]:
    """Classes of several modules share a name, so one that has run only in part keeps all its namesakes in the gate."""
    partly_run = {source.stem for source in files("*Test.java") if PARTLY_RUN.search(source.read_text(encoding="utf-8"))}
    return sorted(set(classes()) - partly_run)


def classes_of_the_gate() -> Iterator[str]:
    """Reads the marks in the sources, so that no mistake in Maven's or JUnit's filters can hide a class."""
    for folder in "src/test/java", "system-tests/src/test/java":
        for source in sorted(Path(folder).rglob("*IT.java")):
            marks = re.findall(r"(?m)^@(Alone|OutsidePrograms|Gate)$", source.read_text(encoding="utf-8"))
            if not marks or "Gate" in marks:
                yield source.stem


def main() -> None:
    match sys.argv[1:]:
        case ["outdate"]:
            for report in reports():
                os.utime(report, (OUTDATED, OUTDATED))
        case ["problems"]:
            if found := list(problems()):
                print(*found, sep="\n")
                sys.exit(1)
        case ["classes"]:
            print(*classes(), sep="\n")
        case ["covered"]:
            print(*covered(), sep="\n")
        case ["missing"]:
            if missing := sorted(set(classes_of_the_gate()) - set(sys.stdin.read().split())):
                sys.exit(f"ci: no test of these classes has run: {', '.join(missing)}")
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
