"""A service in Django, for gunicorn. Under WSGI, each call of the async view has an event loop of its own."""

import json
from datetime import datetime, timezone
from decimal import Decimal

from django.conf import settings
from django.core.wsgi import get_wsgi_application
from django.http import HttpRequest, JsonResponse
from django.urls import path

from replicated_log import AsyncLog, Log

settings.configure(ROOT_URLCONF=__name__, ALLOWED_HOSTS=["*"], SECRET_KEY="only for a test")
log, async_log = Log.from_env(), AsyncLog.from_env()


def paid(request: HttpRequest) -> dict[str, object]:
    return {"type": "paid", "id": json.loads(request.body)["id"], "total": Decimal("12.50"), "at": datetime.now(timezone.utc)}


def pay(request: HttpRequest, order: int) -> JsonResponse:
    return JsonResponse({"offset": log.append(f"order-{order}", paid(request)).offset})


async def pay_async(request: HttpRequest, order: int) -> JsonResponse:
    return JsonResponse({"offset": (await async_log.append(f"order-{order}", paid(request))).offset})


urlpatterns = [
    path("payments/<int:order>", pay),
    path("other-payments/<int:order>", pay_async),
    path("ready", lambda request: JsonResponse({})),
]
application = get_wsgi_application()
