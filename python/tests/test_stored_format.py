"""What version 0.2.0 has stored must keep its meaning, or its Jobs could not be resumed."""

import pytest

from gleaner import _format1, _items
from gleaner._scope import Scope

pytestmark = pytest.mark.quick


def test_stored_items_can_be_read() -> None:
    assert _items.decode(b"42", Scope()) == (42,)
    assert _items.decode(b"'a', [1] #pickle:gAWVDAAAAAAAAACMAWGUXZRLAWGGlC4=", Scope()) == (
        "a",
        [1],
    )


def test_the_fingerprints_of_keys_stay_the_same() -> None:
    key = {"id": (1, 2.5), "tags": {"a", b"b", None}}
    assert _format1.of_item(key)[:32] == "05003a7c678359cca5d227bc692a7c25"
