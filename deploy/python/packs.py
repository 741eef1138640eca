"""Reads a small file from the pack that it shares with others (messages/packs/pack_format.h)."""
from __future__ import annotations

from . import zdfs as core
from .lines import Fields, SharedClient

try:
    from cryptography.exceptions import InvalidTag
    from cryptography.hazmat.primitives.ciphers.aead import AESGCM
    CAN_DECRYPT = True
except ImportError:  # a head then fetches the bytes
    CAN_DECRYPT = False

TAG_BYTES, NONCE, CORRUPT = 16, bytes(12), 401


def is_packed(piece: Fields) -> bool:
    """Heads of earlier releases send no `member`."""
    return "member" in piece and bool(piece["member"]["offset"])


def read_packed(client: SharedClient, page: Fields, piece: Fields, skip: int, length: int) -> bytes:
    """A range of a slice. It fetches the whole member, because one tag proves all its bytes."""
    member = piece["member"]
    size = member["length"] + TAG_BYTES
    in_pack = piece | {"object_offset": member["offset"], "range": {"offset": 0, "length": size}}
    stored = b""
    while len(stored) < size:
        stored += client._read_part(page, in_pack, len(stored))
    try:
        content = AESGCM(member["key"]).decrypt(NONCE, stored, None)
    except InvalidTag:
        raise core.Corrupt(CORRUPT, f"{page['path']}: its bytes in pack {piece['object']} are not "
                                    "those that were stored") from None
    begin = piece["object_offset"] + skip
    return content[begin:begin + length]
