#!/usr/bin/env python3
"""Measures the first copy into a vault, and the restore from it, by turns with `rclone copy` to
and from the same bucket. Then it measures small writes with and without a vault.

The bucket is in MinIO if that is installed, and otherwise in a second ZDFS. Each figure is the
median of its rounds; one more round warms up.
"""
import argparse
import os
import shutil
import subprocess
import sys
import time
from collections.abc import Callable

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "system"))
from context import Context  # noqa: E402
from packing import write_files  # noqa: E402
from s3_client import REGION  # noqa: E402
from s3_load import by_turns  # noqa: E402
from support import MIB  # noqa: E402
from vault_sites import BUCKET, Site, Vault, await_vault, minio, second_zdfs  # noqa: E402

FILE_MIB = 64
SMALL_FILES = 10_000


def seconds_of(action: Callable[[], object]) -> float:
    os.sync()
    begun = time.perf_counter()
    action()
    return time.perf_counter() - begun


class Bench:
    def __init__(self, context: Context, mib: int, rounds: int) -> None:
        self.context, self.mib, self.rounds = context, mib // FILE_MIB * FILE_MIB, rounds
        self.s3 = minio(context, locks=False) if shutil.which("minio") else second_zdfs(context)
        self.vault = Vault(context, self.s3)
        self.vault.options["endpoint"] = self.s3.url
        self.site = Site(context).found()

    def rclone(self, *arguments: str) -> None:
        remote = {"TYPE": "s3", "PROVIDER": "Minio", "ENDPOINT": self.s3.url, "REGION": REGION,
                  "ACCESS_KEY_ID": self.s3.access_key, "SECRET_ACCESS_KEY": self.s3.secret}
        environment = {f"RCLONE_CONFIG_FAR_{name}": value for name, value in remote.items()}
        subprocess.run(["rclone", "--quiet", "--s3-no-check-bucket", *arguments], check=True,
                       env=environment | {"PATH": os.environ["PATH"],
                                          "HOME": self.context.directory})

    def empty_bucket(self) -> None:
        if self.site.status()["vault"]["role"]:
            self.site.ctl("vault", "remove")
        self.rclone("delete", f"far:{BUCKET}")

    def first_copy(self) -> None:
        """The time includes the making of the kit."""
        self.vault.add(self.site)
        await_vault(self.site)

    def restore(self, _: object) -> float:
        """The time includes the start of the server, and a log-in."""
        site = Site(self.context)
        seconds = seconds_of(
            lambda: await_vault(site.restore(self.site.password, *self.vault.restoring)))
        site.burn()
        return self.mib / seconds

    def large_files(self) -> None:
        local, back, far = self.context.path("large"), self.context.path("back"), f"far:{BUCKET}/r"
        os.mkdir(local)
        for number in range(self.mib // FILE_MIB):
            with open(f"{local}/{number}", "wb") as file:
                file.write(os.urandom(FILE_MIB * MIB))
        self.site.ctl("put", "-r", local, "/", seconds=3600)

        def rclone_rate(source: str, target: str) -> float:
            shutil.rmtree(back, ignore_errors=True)
            return self.mib / seconds_of(lambda: self.rclone("copy", source, target))
        out = by_turns("first copy, MiB/s", {
            "vault": lambda _: self.mib / seconds_of(self.first_copy),
            "rclone": lambda _: rclone_rate(local, far)}, self.rounds,
            lambda _: self.empty_bucket())
        self.first_copy()
        self.rclone("copy", local, far)
        self.site.burn()
        home = by_turns("restore, MiB/s", {
            "vault": self.restore, "rclone": lambda _: rclone_rate(far, back)}, self.rounds)
        for title, figures in (("first copy", out), ("restore", home)):
            print(f"{title}: {figures['vault'] / figures['rclone']:.2f} times rclone")
        self.rclone("delete", f"far:{BUCKET}")

    def small_writes(self, kib: int, every: str) -> None:
        local = self.context.path(f"small-{kib}")
        write_files(local, [kib * 1024] * SMALL_FILES)
        sites = {"with a vault": Site(self.context).found(), "without": Site(self.context).found()}
        self.vault.add(sites["with a vault"], every=every, address=f"s3:/{BUCKET}/{kib}-{every}",
                       kit=self.context.path(f"{kib}-{every}.kit"))

        def rate(site: Site, turn: object) -> float:
            return SMALL_FILES / seconds_of(lambda: site.ctl("put", "-r", local, f"/{turn}"))

        def rest(_: str) -> None:
            """The other cluster must not pay for the next point."""
            if every == "1s":
                await_vault(sites["with a vault"])
        figures = by_turns(f"put -r of {kib} KiB, --every {every}, files/s", {
            name: lambda turn, site=site: rate(site, turn) for name, site in sites.items()},
            self.rounds, rest)
        print(f"the vault costs {1 - figures['with a vault'] / figures['without']:.1%}")
        for site in sites.values():
            site.burn()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--bin", required=True, help="the folder with dfsd and dfsctl")
    parser.add_argument("--mib", type=int, default=2048, help="the size of all large files")
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--only", choices=("large", "small"))
    options = parser.parse_args()
    context = Context(os.path.abspath(options.bin), full=False)
    try:
        bench = Bench(context, options.mib, options.rounds)
        if options.only != "small":
            bench.large_files()
        if options.only != "large":
            for kib, every in ((4, "1m"), (16, "1m"), (16, "1s")):
                bench.small_writes(kib, every)
    finally:
        context.close(keep=False)


if __name__ == "__main__":
    main()
