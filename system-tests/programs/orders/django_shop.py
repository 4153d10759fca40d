"""django_shop.py PORT DATABASE FIRST COUNT [STEP…]: pays orders on eight threads, at SERIALIZABLE and without a retry.

Meanwhile it takes the steps for one customer: "erase", or a message. The package shop has the manual's model.
"""

import json
import sys
from concurrent.futures import ThreadPoolExecutor

import django
from django.apps import apps
from django.conf import settings
from django.db import connection, transaction

PORT, DATABASE, FIRST, COUNT, *STEPS = sys.argv[1:]
OPTIONS = {"options": "-c default_transaction_isolation=serializable"}
ADDRESS = {"HOST": "127.0.0.1", "PORT": PORT, "NAME": DATABASE, "USER": "service"}
settings.configure(
    INSTALLED_APPS=["shop"], DATABASES={"default": {"ENGINE": "django.db.backends.postgresql", "OPTIONS": OPTIONS, **ADDRESS}}
)
django.setup()
outbox = apps.get_model("shop", "Outbox").objects


def pay(order: int) -> None:
    with transaction.atomic(), connection.cursor() as sql:
        sql.execute("INSERT INTO payments VALUES (%s, current_setting('transaction_isolation'))", [order])
        outbox.create(stream=f"order-{order}", message=json.dumps({"type": "paid", "id": f"paid-{order}", "cents": 100}))


with ThreadPoolExecutor(8) as pool:
    payments = pool.map(pay, range(int(FIRST), int(FIRST) + int(COUNT)))
    for step in STEPS:
        if step == "erase":
            connection.cursor().execute("SELECT outbox_erase('customer-7', 'request 4711')")
        else:
            outbox.create(stream="customer-7", message=step)
    list(payments)
