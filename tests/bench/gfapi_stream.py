"""Writes or reads a file through the library of GlusterFS, and prints the times as JSON.

    gfapi_stream.py HOST VOLUME write|read PATH MIB

It works like the engine gfapi of fio, but fio idles for ten seconds in each run. Each call moves
1 MiB, so Python costs next to nothing.
"""
import ctypes
import json
import os
import sys
import time

PIECE = 1 << 20
PORT = 24007


def require(good: object, what: str) -> None:
    if not good:
        sys.exit(f"{what}: {os.strerror(ctypes.get_errno())}")


def main(host: str, volume: str, direction: str, path: str, mib: str) -> None:
    api = ctypes.CDLL("libgfapi.so.0", use_errno=True)
    for call in (api.glfs_new, api.glfs_creat, api.glfs_open):
        call.restype = ctypes.c_void_p
    client = ctypes.c_void_p(api.glfs_new(volume.encode()))
    api.glfs_set_volfile_server(client, b"tcp", host.encode(), PORT)
    require(api.glfs_init(client) == 0, "connect")
    piece, writes = ctypes.create_string_buffer(os.urandom(PIECE)), direction == "write"
    move = api.glfs_write if writes else api.glfs_read

    begun, cpu = time.perf_counter(), time.process_time()
    file = ctypes.c_void_p(api.glfs_creat(client, path.encode(), os.O_WRONLY, 0o600) if writes
                           else api.glfs_open(client, path.encode(), os.O_RDONLY))
    require(file, path)
    for _ in range(int(mib)):
        require(move(file, piece, ctypes.c_size_t(PIECE), 0) == PIECE, direction)
    require(not writes or api.glfs_fsync(file, None, None) == 0, "fsync")
    require(api.glfs_close(file) == 0, "close")
    print(json.dumps({"seconds": time.perf_counter() - begun,
                      "cpu_seconds": time.process_time() - cpu}), flush=True)
    os._exit(0)  # the threads of the library still run


if __name__ == "__main__":
    main(*sys.argv[1:])
