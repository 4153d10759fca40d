"""Makes the calls of ../../scenarios.txt: a line with a URL and a call comes in, and a line with its result goes out.

With the argument "async", every call goes through AsyncLog.
"""

import asyncio
import inspect
import logging
import re
import sys
import threading

import replicated_log as client

IS_ASYNC = sys.argv[1:] == ["async"]
MARK, LOSSES = {}, []


def note_loss(line):
    if loss := re.search(r"lost the entries from offset (\d+) to before (\d+)|replaced", line.getMessage()):
        LOSSES.append(f"lost {loss[1]}-{loss[2]}" if loss[1] else "replaced")
    return True


async def done(result):
    return await result if inspect.isawaitable(result) else result


async def listed(items):
    return [item async for item in items] if IS_ASYNC else list(items)


async def messages(entries, most=None):
    found = []
    while len(found) != most and (entry := await anext(entries, None) if IS_ASYNC else next(entries, None)):
        found.append("(erased)" if entry.erased else entry.message)
    return " ".join(found)


async def consume(log, streams, count, options):
    seen, stop = [], asyncio.Event() if IS_ASYNC else threading.Event()

    def handle(entry):
        generation = "@retry" if entry.generation < 0 else f"@{entry.generation}" if entry.generation else ""
        name = entry.id if "show" in options else entry.message
        seen.append(name + generation + (f"/{entry.attempt}" if entry.attempt > 1 else ""))
        if len(seen) == count:
            stop.set()
        if entry.message == "bad":
            raise ValueError("no such product")
        if len(seen) < {"away": 3, "slow": 5}.get(entry.message, 0):
            raise client.HandlerUnavailableError("no database")

    async def handle_async(entry):
        handle(entry)

    given = {name: int(options[name]) for name in ("attempts", "pause_after", "position_period") if name in options}
    given |= {"start": options["start"]} if "start" in options else {}
    LOSSES.clear()
    await done(log.consume("c", streams, handle_async if IS_ASYNC else handle, stop=stop, **given))
    return " ".join(seen + LOSSES)


async def outcomes(log, stream, values):
    """Starts all appends before the first one has its answer. Threads have no order among each other, so they take turns."""

    async def append(value):
        counts = []
        try:
            if value == "(erase)":
                await done(log.erase(stream, "a test"))
            elif value == "(count)":
                await done(log.decide(stream, lambda entries: counts.append(str(len(entries)))))
            else:
                await done(log.append(stream, value.rstrip("!"), expect={stream: None} if value.endswith("!") else None))
        except client.RefusedError as refusal:
            return refusal.type
        return "".join(counts) or "ok"

    return await asyncio.gather(*map(append, values))


async def view(log, stream):
    ends, stop = [], asyncio.Event() if IS_ASYNC else threading.Event()
    entries = await messages(log.follow(stream, caught_up=lambda end: (ends.append(end), stop.set()), stop=stop))
    return f"{len(entries.split())} entries below {ends[0]}"


async def call(log, name, stream, words, options):
    where = {options["path"]: options["value"]} if "path" in options else None
    selected = {"where": where, "contains": options.get("contains"), "ignore_case": "case" in options}
    if name == "append":
        since, expect = int(options["since"]) if "since" in options else None, {stream: None} if "expect" in options else None
        await done(log.append(stream, words[0], key=options.get("key"), since=since, expect=expect))
    elif name == "append-many" and not IS_ASYNC:  # one after another would take a minute
        for first in range(1, int(words[0]) + 1, 500):
            log.append_all({stream: range(first, min(first + 500, int(words[0]) + 1))})
    elif name == "append-many":
        return " ".join(set(await outcomes(log, stream, map(str, range(1, int(words[0]) + 1)))))
    elif name == "append-each":
        return " ".join(await outcomes(log, stream, words))
    elif name == "append-in-turn":
        return " ".join([await outcome(call(log, "append", stream, [word], {})) for word in words if "=" not in word])
    elif name == "append-all":
        await done(log.append_all({stream: [words[0]], words[1]: [words[2]]}))
    elif name == "decide":
        given = {"start": int(options.get("from", 0)), "accept_erased": "erased" in options}
        await done(log.decide(stream, lambda entries: [f"saw-{len(entries)}"], **given))
    elif name == "decide-all":
        written = [stream] if "writes" in options else [stream, words[0]]
        await done(log.decide_all([stream, words[0]], lambda all: dict.fromkeys(written, [f"saw-{sum(map(len, all.values()))}"])))
    elif name == "erase":
        await done(log.erase(stream, "a test"))
    elif name == "erase-prefix":
        await done(log.erase_prefix(stream, "a test"))
    elif name == "streams":
        return " ".join(one.name for one in await listed(log.streams(stream)))
    elif name == "ids":
        return " ".join(entry.id for entry in await listed(log.read(stream)))
    elif name == "mark":
        [entry] = [entry for entry in await listed(log.read(stream)) if entry.message == words[0]]
        MARK.update(start=entry.offset + 1, log_id=entry.log_id, last_entry=entry.position)
    elif name == "resume":
        return await messages(log.read(stream, **MARK))
    elif name == "view":
        return await view(log, stream)
    elif name == "read":
        return await messages(log.read(stream, log_id=options.get("log", ""), **selected))
    elif name == "newest":
        start = "oldest" if "trimmed" in options else None
        return await messages(log.read_newest(stream, int(words[0]), start=start, **selected))
    elif name == "follow":
        return await messages(log.follow(stream, **selected), int(words[0]))
    else:
        return await consume(log, stream, int(words[0]), options)
    return "ok"


async def outcome(result):
    try:
        return await result
    except client.RefusedError as error:
        if isinstance(error, client.LogReplacedError) and error.lost_from is not None:
            return f"refused {error.type} {error.lost_from}-{error.lost_before}"
        return f"refused {error.type} {error}" if error.type == "several-logs" else f"refused {error.type}"
    except client.OutcomeUnknownError:
        return "unknown"
    except client.UnavailableError as error:
        return "unavailable wrong-log" if "This is log" in str(error) else "unavailable"
    except ValueError:
        return "invalid"


async def run(url, name, stream, *words):
    options = dict(word.split("=") for word in words if "=" in word)
    timeout = int(options.get("timeout", 30 if name == "append-in-turn" else 8))
    log = (client.AsyncLog if IS_ASYNC else client.Log)(url, timeout=timeout)
    try:
        return await outcome(call(log, name, stream, words, options))
    finally:
        await done(log.close())


logging.getLogger("replicated_log").addFilter(note_loss)
for line in sys.stdin:
    print(asyncio.run(run(*line.split())), flush=True)
