"""Counts the node starts and the other JVM launches of a run, by watching /proc.

  launches.py watch FILE  appends a line to FILE for each JVM of the run that the variable CI_RUN names, until its parent ends
  launches.py check FILE  prints the counts, and fails if one exceeds the file "budget"

A JVM that lives for less than one period may go uncounted. None is counted twice.
"""

import os
import sys
import time
from collections import Counter
from pathlib import Path

BUDGET = Path(__file__).with_name("budget")
PERIOD_SECONDS = 0.05
NODES, OTHERS = "node starts", "other JVM launches"


def read(pid: str, name: str) -> str:
    return Path("/proc", pid, name).read_text(encoding="latin-1")


def variable(pid: str, name: str) -> str:
    """Returns the value in the process, or else in its nearest ancestor, because some programs clear the environment."""
    while pid != "0":
        for setting in read(pid, "environ").split("\0"):
            if setting.startswith(name + "="):
                return setting.partition("=")[2]
        pid = read(pid, "stat").rpartition(")")[2].split()[1]
    return ""


def kind(arguments: list[str]) -> str:
    """Liberty's jar also creates, packages and stops servers, each with an option behind the server's name."""
    for place, argument in enumerate(arguments):
        if argument.endswith("/ws-server.jar"):
            options = {option for option in arguments[place + 1:] if option.startswith("--")}
            return OTHERS if options - {"--clean"} else NODES
    return OTHERS


def has_threads(pid: str) -> bool:
    """Until then, a process may still become a JVM, or be a new child that looks like its parent."""
    return os.stat(f"/proc/{pid}/task").st_nlink > 3


def processes() -> set[str]:
    return {name for name in os.listdir("/proc") if name.isdigit()}


def watch(file: Path) -> None:
    run, parent, decided = os.environ["CI_RUN"], os.getppid(), processes()
    with file.open("a", encoding="utf-8", buffering=1) as launches:
        while os.getppid() == parent:
            running = processes()
            decided &= running
            for pid in running - decided:
                try:
                    if has_threads(pid):
                        if "/libjvm.so" in read(pid, "maps") and variable(pid, "CI_RUN") == run:
                            print(kind(read(pid, "cmdline").split("\0")), variable(pid, "CI_JOB"), sep="|", file=launches)
                        decided.add(pid)
                except OSError:
                    pass  # the process or an ancestor has ended, or belongs to another user
            time.sleep(PERIOD_SECONDS)


def budget() -> dict[str, int]:
    lines = [line.rpartition(":") for line in BUDGET.read_text(encoding="utf-8").splitlines() if line and line[0] != "#"]
    return {name: int(limit) for name, _, limit in lines}


def check(file: Path) -> bool:
    launches = [line.partition("|") for line in file.read_text(encoding="utf-8").splitlines()]
    limits, is_within = budget(), True
    for name in NODES, OTHERS:
        jobs = Counter(job for found, _, job in launches if found == name)
        shares = ", ".join(f"{job} {count}" for job, count in sorted(jobs.items()))
        print(f"ci: {jobs.total()} {name}, with a budget of {limits[name]} ({shares})")
        if jobs.total() > limits[name]:
            print(f"ci: too many {name}; remove {jobs.total() - limits[name]}, as CONTRIBUTING.md describes")
            is_within = False
    return is_within


def main() -> None:
    match sys.argv[1:]:
        case ["watch", file]:
            watch(Path(file))
        case ["check", file]:
            sys.exit(0 if check(Path(file)) else 1)
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    main()
