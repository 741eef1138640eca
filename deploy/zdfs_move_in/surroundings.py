"""All that moves besides the objects. Each step returns the number of differences that it told."""
from __future__ import annotations

import argparse
from typing import Callable, Iterable

from .buckets.of_minio import MinioBucket
from .buckets.plain import PlainBucket
from .console import Console
from .minio.source import Source, is_minio
from .problems import Difference, Finding
from .report import Report
from .stores import Store
from .whole_minio import WholeMinio


def add_arguments(parser: argparse.ArgumentParser) -> None:
    group = parser.add_argument_group("a whole MinIO, if you name no bucket")
    group.add_argument("--password-file", metavar="FILE",
                       help="has the password of the administrator of ZDFS; - for stdin")
    for name, command in ("iam", "cluster iam"), ("bucket", "cluster bucket"), ("config", "config"):
        group.add_argument(f"--{name}-export", metavar="FILE",
                           help=f"from `mc admin {command} export`, in place of the admin API")
    group.add_argument("--old-is-root", action="store_true",
                       help="the old profile has the key of root; needed without the admin API")
    group.add_argument("--take-over", metavar="BUCKET", action="append", default=[],
                       help="this bucket of ZDFS is an earlier copy, and the move may change it")


class Surroundings:
    def __init__(self, old: Store, new: Store, options: argparse.Namespace) -> None:
        self.old, self.new, self.options = old, new, options
        self.report = Report(options.dry_run, options.compare)
        self.minio: WholeMinio | None = None
        self._counted = 0
        has_exports = options.iam_export or options.bucket_export or options.config_export
        if options.buckets and has_exports:
            raise Difference("exports are for the move of a whole MinIO; name no bucket")
        if options.buckets and options.take_over:
            raise Difference("--take-over is for the move of a whole MinIO. Name no bucket, or "
                             "give --take-over before each bucket.")
        if not options.buckets and (has_exports or is_minio(old)):
            source, console = Source(old, options), Console(new, options.password_file)
            try:
                self.minio = WholeMinio(source, new, console, options, self.report)
            finally:
                if not self.minio:
                    console.close()
        elif not options.buckets:
            self.report.note(old.profile, "it does not say that it is MinIO, so only buckets move",
                             "If a proxy hides a MinIO, use the address of MinIO itself.")
        self.makes_pools = self.minio is not None

    def _new_differences(self) -> int:
        before, self._counted = self._counted, self.report.differences
        return self._counted - before

    def _bucket(self, name: str) -> PlainBucket | MinioBucket:
        plain = PlainBucket(name, self.old, self.new, self.report)
        return self.minio.bucket(plain) if self.minio else plain

    def bucket_names(self) -> list[str]:
        return self.minio.buckets if self.minio else self.options.buckets or self.old.bucket_names()

    def dry_run(self, findings_of: Callable[[str], Iterable[Finding]]) -> int:
        """Returns the exit status."""
        if self.minio:
            self.minio.begin()
        names = self.bucket_names()
        for name in names:
            with self.report.attempt(name):
                self._bucket(name).look()
            with self.report.attempt(name):
                for finding in findings_of(name):
                    self.report.lose(finding.subject, finding.what, finding.advice)
        people = f"{self.minio.summary()}, " if self.minio else ""
        print(f"dry run: {people}{len(names)} buckets; "
              f"{self.report.differences} things will not come along")
        return 1 if self.report.differences else 0

    def before_buckets(self) -> int:
        if self.minio:
            self.minio.begin()
            print(f"{self.minio.summary()}, {self.report.differences} differences")
        return self._new_differences()

    def before_objects(self, bucket: str) -> int:
        self._bucket(bucket).prepare()
        return self._new_differences()

    def provide_class(self, name: str) -> None:
        """Any thread may call it."""
        if self.minio:
            self.minio.shared.classes.provide(name)

    def after_objects(self, bucket: str) -> int:
        self._bucket(bucket).finish()
        return self._new_differences()

    def after_buckets(self) -> int:
        if self.minio:
            self.minio.end()
        return self._new_differences()

    def close(self) -> None:
        if self.minio:
            self.minio.console.close()
