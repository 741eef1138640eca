"""Makes, reads and writes the local files of system tests."""
import hashlib
import random

MIB = 1 << 20


def make_file(path, size, seed=0):
    """Bytes that no two MiB share, so that neither a lost nor a swapped part goes unnoticed."""
    base = random.Random(seed).randbytes(MIB)
    with open(path, "wb") as file:
        for index in range(0, size, MIB):
            piece = index.to_bytes(8, "little") + base[8:]
            file.write(piece[: min(MIB, size - index)])
    return path


def make_bytes(size, seed=0):
    return random.Random(seed).randbytes(size)


def md5_of(path):
    with open(path, "rb") as file:
        return hashlib.file_digest(file, "md5").hexdigest()


def read_bytes(path):
    with open(path, "rb") as file:
        return file.read()


def write_bytes(path, data):
    with open(path, "wb") as file:
        file.write(data)
    return path
