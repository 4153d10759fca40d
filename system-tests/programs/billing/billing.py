"""The consumer billing, which passes each order to a web service: billing.py URL"""

import sys

import httpx
from replicated_log import Log


def bill(entry):
    answer = httpx.post(sys.argv[1], content=entry.message, headers={"ce-generation": str(entry.generation)}, trust_env=False)
    if answer.is_error:
        raise ValueError(answer.text)


with Log.from_env() as log:
    log.consume("billing", "order-*", bill)
