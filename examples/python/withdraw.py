"""Withdraws money unless the account lacks it, also beside other writers and through a fail-over: withdraw.py ACCOUNT CENTS"""

import json
import sys

from log import Refused, call


def balance(account: str) -> tuple[int, int, dict[str, str]]:
    """Returns the sum of the account's entries, the offset behind them, and the headers that name this history."""
    cents, end = 0, 0
    seen: dict[str, str] = {}
    while True:
        page, seen = call(f"streams/{account}?from={end}&level=linearizable", seen=seen)
        if page.get("erased"):
            raise LookupError(f"{account} has erased entries, so its balance is unknown")
        cents += sum(json.loads(entry["message"])["cents"] for entry in page["entries"])
        end = page["next"]
        if not page["entries"]:
            return cents, end, seen


def withdraw(account: str, cents: int) -> bool:
    while True:
        available, end, seen = balance(account)
        if available < cents:
            return False
        try:
            call("append", {"stream": account, "data": {"cents": -cents}, "expect": {account: end}}, seen)
            return True
        except Refused as refusal:
            if refusal.status != 412:  # another writer was faster: decide again
                raise


if __name__ == "__main__":
    print("withdrawn" if withdraw(sys.argv[1], int(sys.argv[2])) else "refused")
