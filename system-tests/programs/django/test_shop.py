import shop  # noqa: F401 (configures Django)
from django.test import Client


def test_both_views_store_each_payment(replicated_log_client):
    for number, route in enumerate(["payments", "other-payments", "other-payments", "other-payments"]):
        assert Client().post(f"/{route}/17", {"id": number}, content_type="application/json").json() == {"offset": number}

    assert [entry.data["total"] for entry in replicated_log_client.read("order-17")] == ["12.50"] * 4


def test_the_next_test_has_an_empty_log(replicated_log_client):
    assert list(replicated_log_client.read()) == []
