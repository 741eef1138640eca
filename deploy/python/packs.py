"""Reads a small file from the pack that it shares with others (messages/packs/pack_format.h)."""
from __future__ import annotations

import itertools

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


def _read_stored(client: SharedClient, page: Fields, piece: Fields, begin: int, end: int) -> bytes:
    in_pack = piece | {"object_offset": piece["member"]["offset"] + begin,
                       "range": {"offset": 0, "length": end - begin}}
    stored = b""
    while len(stored) < end - begin:
        stored += client._read_part(page, in_pack, len(stored))
    return stored


def _read_framed(client: SharedClient, page: Fields, piece: Fields, begin: int, end: int) -> bytes:
    member = piece["member"]
    offsets = list(itertools.accumulate(member["frames"], initial=0))
    seal = core._Seal(page["path"], core.AES_GCM, member["key"], 0, framed=True)

    def fetch(first: int, last: int) -> bytes:
        first, last, wanted = seal.place(first, last, seal.stored_size(offsets[-1]))
        return seal.decrypt(0, 0, first, _read_stored(client, page, piece, first, last))[wanted]
    return core._read_frames(page["path"], fetch, offsets, member["length"], begin, end)


def read_packed(client: SharedClient, page: Fields, piece: Fields, skip: int, length: int) -> bytes:
    """A range of a slice. A member without frames comes whole, because it has only one tag."""
    member, begin = piece["member"], piece["object_offset"] + skip
    if member.get("frames"):
        return _read_framed(client, page, piece, begin, begin + length)
    stored = _read_stored(client, page, piece, 0, member["length"] + TAG_BYTES)
    try:
        content = AESGCM(member["key"]).decrypt(NONCE, stored, None)
    except InvalidTag:
        raise core.Corrupt(CORRUPT, f"{page['path']}: its bytes in pack {piece['object']} are not "
                                    "those that were stored") from None
    return content[begin:begin + length]
