"""What version 0.2.0 has stored must keep its meaning, or its Jobs could not be resumed."""

import pytest

from gleaner import _item_list, _items

pytestmark = pytest.mark.quick


def test_stored_items_can_be_read() -> None:
    assert _items.decode(b"42") == (42,)
    assert _items.decode(b"'a', [1] #pickle:gAWVDAAAAAAAAACMAWGUXZRLAWGGlC4=") == ("a", [1])


def test_the_fingerprints_of_keys_stay_the_same() -> None:
    key = {"id": (1, 2.5), "tags": {"a", b"b", None}}
    assert _item_list._fingerprint(key).hex() == "05003a7c678359cca5d227bc692a7c25"
