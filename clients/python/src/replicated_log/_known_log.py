"""Keeps a client at one log, although its URLs may lead to several."""

import time
from collections.abc import Iterable

from ._history import History
from ._types import RefusedError

SURVEY_SECONDS = 2
AFTER_FIRST_SECONDS = 0.5


class Survey:
    """Collects the log of each node. Calls wait until it is over, but later answers still count."""

    def __init__(self, urls: Iterable[str]) -> None:
        self.found: dict[str, History] = {}  # by URL
        self.judged = -1  # the number of answers in the last verdict
        self.waiting = set(urls)
        self._ends = time.monotonic() + SURVEY_SECONDS

    def answered(self, url: str, history: History | None) -> None:
        if history is not None and history.log_id:
            self.found[url] = history
            self._ends = min(self._ends, time.monotonic() + AFTER_FIRST_SECONDS)
        self.waiting.discard(url)

    def is_over(self) -> bool:
        return not self.waiting or time.monotonic() >= self._ends


class KnownLog:
    """Thread-safe without a lock, which a fork could inherit while it is held. A race repeats a survey or a verdict."""

    def __init__(self) -> None:
        self.history = History()
        self.survey: Survey | None = None
        self._is_doubted = False
        self._conflict = ""

    def doubt(self) -> None:
        """Asks for a survey before the next request."""
        self._is_doubted = True

    def begin_survey(self, urls: list[str]) -> Survey | None:
        """Returns a new survey if one is due."""
        is_due = self._is_doubted or self.survey is None and len(urls) > 1
        if not is_due or self.survey is not None and not self.survey.is_over():
            return None
        survey = self.survey = Survey(urls)
        self._is_doubted = False
        return survey

    def note(self, url: str, history: History) -> None:
        """Learns from the answer to an ordinary request."""
        if history.log_id and not self.history.log_id and self.survey is not None:
            self.survey.found.setdefault(url, history)  # a late answer must agree with this one too
        if history.log_id and (not self.history.log_id or history.descends_from(self.history)):
            self.history = history

    def judge(self) -> list[str]:
        """Applies the new answers of the survey, and returns the URLs of the log that they name. Raises if they name several."""
        survey, urls = self.survey, []
        if survey is not None and survey.judged != len(survey.found) and survey.is_over():
            found = dict(survey.found)
            newest = {log: url for url, log in found.items() if not any(other.descends_from(log) for other in found.values())}
            self._conflict = " and ".join(f"log {log.log_id} at {url}" for log, url in newest.items()) if len(newest) > 1 else ""
            if len(newest) == 1 and not self.history.descends_from(*newest):
                [self.history] = newest
                urls = [url for url, log in found.items() if log in newest]
            survey.judged = len(found)
        if conflict := self._conflict:
            self.doubt()
            raise RefusedError(f"The URLs lead to several logs: {conflict}; list only the nodes of one", type="several-logs")
        return urls
