#!/usr/bin/env python3
"""Runs PIT for ./lab mutations, and lists the mutants that no unit test kills.

The tests of a package may be in several modules, and PIT reports on each module.
A mutant counts as killed if any module's tests kill it.
"""
import re
import shutil
import subprocess
import sys
from collections import Counter
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parent.parent
GROUP = "io.replicatedlog"
LOG = ROOT / "target" / "mutations.log"
# These take seconds for each mutant, or read the sources instead of running them.
UNSUITED_TESTS = re.compile(r"/simulation/|(Simulation|Model|Linearizability|Architecture|Monitors)Test\.java$")
# On a busy machine, a mutant can time out although it changes nothing, so these are counted separately.
STATES = {"NO_COVERAGE": "not covered", "SURVIVED": "survived", "TIMED_OUT": "timed out", "KILLED": "killed"}
IDENTITY = ("mutatedClass", "mutatedMethod", "methodDescription", "mutator", "indexes")
RANKS = list(STATES.values())


class Mutant(NamedTuple):
    source: str
    line: int
    change: str
    identity: str


def modules() -> list[Path]:
    names = re.findall(r"<module>(.*)</module>", (ROOT / "pom.xml").read_text())
    return [ROOT / name for name in names if name != "system-tests"]


def sources(module: Path, kind: str) -> dict[str, Path]:
    """The files under "main" or "test", by the name of their class."""
    folder = (module if module.name == "src" else module / "src") / kind / "java"
    return {".".join(file.relative_to(folder).with_suffix("").parts): file for file in folder.rglob("*.java")}


def package_of(name: str) -> str:
    return name.rpartition(".")[0]


def select(names: list[str]) -> tuple[set[str], set[str], set[Path]]:
    """The classes to mutate, the tests to run, and the modules of both."""
    known = {name: module for module in modules() for kind in ("main", "test") for name in sources(module, kind)}
    product = {name for module in modules() for name in sources(module, "main")}
    classes: set[str] = set()
    tests: set[str] = set()
    for name in names:
        if name.endswith("Test"):
            found = {test for test in known if test.endswith("." + name)}
            tests |= found
        else:
            found = {one for one in product if f"{GROUP}.{name}" in (one, package_of(one))}
            classes |= found
        if not found:
            sys.exit(f'lab: there is no package, class or unit test "{name}"')
    if not classes:
        sys.exit("lab: name a package or a class to mutate")
    packages = {package_of(name) for name in classes}
    for module in modules():
        for name, file in sources(module, "test").items():
            if name.endswith("Test") and not UNSUITED_TESTS.search(file.as_posix()):
                imported = set(re.findall(r"^import ([\w.]+);", file.read_text(), re.MULTILINE))
                if package_of(name) in packages or imported & classes:
                    tests.add(name)
    return classes, tests, {known[name] for name in classes | tests}


def run_pit(classes: set[str], tests: set[str], folders: set[Path]) -> None:
    for module in modules():
        shutil.rmtree(module / "target" / "pit-reports", ignore_errors=True)
    LOG.parent.mkdir(exist_ok=True)
    command = ["mvn", "-B", "-ntp", "-Pmutations", "-Dmaven.compiler.useIncrementalCompilation=false", "test-compile",
               "pitest:mutationCoverage", "-am", "-pl", ",".join(str(folder.relative_to(ROOT)) for folder in folders),
               "-DtargetClasses=" + ",".join(f"{name},{name}$*" for name in classes),
               "-DtargetTests=" + ",".join(f"{name},{name}$*" for name in tests)]
    with LOG.open("w") as log:
        if subprocess.run(command, cwd=ROOT, stdout=log, stderr=log, check=False).returncode != 0:
            sys.exit(f"lab: PIT has failed; see {LOG}")


def results() -> dict[Mutant, str]:
    states: dict[Mutant, str] = {}
    for module in modules():
        for report in module.glob("target/pit-reports/mutations.xml"):
            for found in ElementTree.parse(report).getroot():
                text = {child.tag: " ".join(child.itertext()) for child in found}
                package = package_of(text["mutatedClass"]).removeprefix(GROUP + ".")
                identity = " ".join(text[key] for key in IDENTITY)
                change = re.sub(r"(\w+/)+", "", text["description"])
                mutant = Mutant(f"{package}/{text['sourceFile']}", int(text["lineNumber"]), change, identity)
                state = STATES.get(found.attrib["status"], "killed")  # or the JVM has run out of memory
                states[mutant] = max(state, states.get(mutant, state), key=RANKS.index)
    return states


def main() -> None:
    classes, tests, folders = select(sys.argv[1:])
    print(f"mutating {len(classes)} classes against {len(tests)} test classes; PIT logs to {LOG}", flush=True)
    run_pit(classes, tests, folders)
    states = results()
    if not states:
        sys.exit(f"lab: PIT has made no mutant; see {LOG}")
    for mutant, state in sorted(states.items()):
        if state in RANKS[:2]:
            print(f"{mutant.source}:{mutant.line}: {state}: {mutant.change}")
    counts = Counter(states.values())
    print(f"{len(states)} mutants: " + ", ".join(f"{counts[state]} {state}" for state in reversed(RANKS)))


if __name__ == "__main__":
    main()
