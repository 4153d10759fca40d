from shipping import ship


def test_ships_a_paid_order_once(log):
    log.append("order-17", {"type": "paid"})

    ship(log, "order-17")
    ship(log, "order-17")

    assert [entry.data["type"] for entry in log.read("order-17")] == ["paid", "shipped"]


def test_ships_no_unpaid_order(log):
    ship(log, "order-17")

    assert list(log.read("order-17")) == []
