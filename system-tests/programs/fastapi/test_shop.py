from fastapi.testclient import TestClient
from shop import app


def test_the_view_has_older_payments_and_the_own_one(log):
    log.append("order-17", {"id": 1})

    with TestClient(app) as client:
        assert client.post("/payments/17", json={"id": 2}).json() == {"offset": 1, "payments": 2}


def test_a_payment_is_decided_once(log):
    with TestClient(app) as client:
        assert [client.post("/other-payments/17", json={"id": 1}).json()["offset"] for _ in "12"] == [0, None]

    assert [entry.data for entry in log.read()] == [{"type": "paid", "id": 1}]
