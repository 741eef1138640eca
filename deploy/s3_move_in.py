#!/usr/bin/python3
"""Copies buckets from another S3 store into ZDFS, or compares them.

It copies all versions and delete markers with their metadata, tags and object locks, and the
settings of each bucket. A second run copies only what is new. It never changes the old store.
"""
from __future__ import annotations

import argparse
import collections
import concurrent.futures
import contextlib
import dataclasses
import datetime
import hashlib
import itertools
import json
import shutil
import sys
import tempfile
import urllib.parse
from typing import IO, Any, Callable, Iterable, Iterator
from xml.etree import ElementTree

try:
    import botocore.config  # type: ignore
    import botocore.exceptions  # type: ignore
    import botocore.session  # type: ignore
except ImportError:
    sys.exit("This command needs botocore. Run: sudo apt install python3-boto3")

Fields = dict[str, Any]
FAILURES = (botocore.exceptions.BotoCoreError, botocore.exceptions.ClientError, OSError)
HEADERS = ("CacheControl", "ContentDisposition", "ContentEncoding", "ContentLanguage",
           "ContentType", "Expires", "Metadata")
PIECE_BYTES = 1 << 20
MEMORY_BYTES = 16 << 20  # a larger object or part waits in a temporary file


class Difference(Exception):
    """The new store does not have what the old one has."""


@dataclasses.dataclass(frozen=True)
class Setting:
    """A setting of a bucket, with the calls that read and write it."""
    call: str  # after get_ and put_
    fields: tuple[str, ...]  # of the answer
    argument: str = ""  # that takes the fields; none if the call takes them by themselves


# These follow the keys, so that no default retention, policy or rule acts on the copy.
SETTINGS = (
    Setting("object_lock_configuration", ("ObjectLockConfiguration",)),
    Setting("bucket_tagging", ("TagSet",), "Tagging"),
    Setting("bucket_cors", ("CORSRules",), "CORSConfiguration"),
    Setting("bucket_lifecycle_configuration", ("Rules",), "LifecycleConfiguration"),
    Setting("bucket_policy", ("Policy",)),
)


@dataclasses.dataclass(frozen=True)
class Version:
    key: str
    id: str
    is_marker: bool


def note_order(http_response: Any, parsed: Fields, **_: Any) -> None:
    """boto3 puts versions and delete markers into two lists, and so loses their order."""
    if http_response.status_code != 200:
        return
    kinds = [each.tag.rpartition("}")[2] for each in ElementTree.fromstring(http_response.content)]
    lists = {kind: iter(parsed.get(f"{kind}s", [])) for kind in ("Version", "DeleteMarker")}
    entries = [(kind, next(lists[kind])) for kind in kinds if kind in lists]
    parsed["InOrder"] = [Version(entry["Key"], entry["VersionId"], kind == "DeleteMarker")
                         for kind, entry in entries]


def in_any_order(value: Any) -> Any:
    """Stores may sort the lists of a setting, and leave out what is empty."""
    if isinstance(value, dict):
        fields = {name: in_any_order(each) for name, each in value.items()}
        return {name: fields[name] for name in sorted(fields) if fields[name] not in ("", {}, [])}
    if isinstance(value, list):
        return sorted(map(in_any_order, value), key=repr)
    return value


class Bucket:
    def __init__(self, client: Any, name: str) -> None:
        self.client, self.name = client, name

    def call(self, operation: str, **fields: Any) -> Any:
        return getattr(self.client, operation)(Bucket=self.name, **fields)

    def about(self, operation: str, version: Version, **fields: Any) -> Any:
        return self.call(operation, Key=version.key, VersionId=version.id, **fields)

    def find(self, operation: str) -> Fields | None:
        """None if the bucket or the setting is missing."""
        try:
            return dict(self.call(operation))
        except botocore.exceptions.ClientError as error:
            if error.response["ResponseMetadata"]["HTTPStatusCode"] in (404, 501):
                return None
            raise

    def setting(self, setting: Setting) -> Fields:
        answer = self.find(f"get_{setting.call}") or {}
        return {name: answer[name] for name in setting.fields if answer.get(name)}

    def versioning(self) -> str:
        return str(self.call("get_bucket_versioning").get("Status", ""))

    def versions(self, prefix: str = "", page: int = 1000) -> Iterator[Version]:
        paginator = self.client.get_paginator("list_object_versions")
        for answer in paginator.paginate(Bucket=self.name, Prefix=prefix, MaxKeys=page):
            yield from answer["InOrder"]

    def keys(self) -> Iterator[str]:
        return (key for key, _ in itertools.groupby(each.key for each in self.versions()))

    def history(self, key: str) -> list[Version]:
        """Oldest first. A key that ends with a slash is a directory, which has no versions."""
        found = list(itertools.takewhile(lambda each: each.key == key, self.versions(key, 100)))
        if key.endswith("/"):
            return [each for each in found[:1] if not each.is_marker]
        return found[::-1]

    def describe(self, version: Version) -> tuple[Fields, Fields]:
        """The answer to HEAD, and the arguments of a put that makes an equal version."""
        head = self.about("head_object", version)
        fields = {name: head[name] for name in HEADERS if head.get(name)}
        if "Metadata" in fields:
            fields["Metadata"] = {name.lower(): text for name, text in fields["Metadata"].items()}
        until = head.get("ObjectLockRetainUntilDate")
        if until and until > datetime.datetime.now(datetime.timezone.utc):
            fields["ObjectLockMode"] = head["ObjectLockMode"]
            fields["ObjectLockRetainUntilDate"] = until.replace(microsecond=0)
        if head.get("ObjectLockLegalHoldStatus") == "ON":
            fields["ObjectLockLegalHoldStatus"] = "ON"
        if tags := self.about("get_object_tagging", version)["TagSet"]:
            pairs = sorted((tag["Key"], tag["Value"]) for tag in tags)
            fields["Tagging"] = urllib.parse.urlencode(pairs, quote_via=urllib.parse.quote)
        return head, fields

    def digest(self, version: Version) -> bytes:
        digest = hashlib.sha256()
        for piece in self.about("get_object", version)["Body"].iter_chunks(PIECE_BYTES):
            digest.update(piece)
        return digest.digest()

    @contextlib.contextmanager
    def fetched(self, version: Version, **part: int) -> Iterator[IO[bytes]]:
        with tempfile.SpooledTemporaryFile(MEMORY_BYTES) as file:
            shutil.copyfileobj(self.about("get_object", version, **part)["Body"], file, PIECE_BYTES)
            file.seek(0)
            yield file


class Move:
    """One bucket, in both stores."""

    def __init__(self, old: Bucket, new: Bucket, options: argparse.Namespace) -> None:
        self.old, self.new, self.options = old, new, options
        self.versioning = old.versioning()
        self.counts: collections.Counter[str] = collections.Counter()

    def run(self) -> None:
        if not self.options.compare:
            self.prepare()
        self.for_each(self.old.keys(), self.visit_key)
        self.for_each(self.new.keys(), self.visit_new_key)
        self.for_each(["(versioning)"], lambda _: self.visit_versioning())
        for setting in SETTINGS:
            self.for_each([f"({setting.call})"], lambda _: self.visit_setting(setting))

    def for_each(self, names: Iterable[str], visit: Callable[[str], dict[str, int]]) -> None:
        rest = iter(names)
        with concurrent.futures.ThreadPoolExecutor(self.options.jobs) as pool:
            while batch := {name: pool.submit(visit, name) for name in itertools.islice(rest, 500)}:
                for name, future in batch.items():
                    try:
                        self.counts.update(future.result())
                    except (Difference, *FAILURES) as error:
                        self.counts["differences"] += 1
                        print(f"{self.old.name}: {name!r}: {error}", file=sys.stderr)

    def prepare(self) -> None:
        if self.new.find("head_bucket") is None:
            locks = self.old.find("get_object_lock_configuration") is not None
            self.new.call("create_bucket", ObjectLockEnabledForBucket=locks)
        if self.versioning:
            self.new.call("put_bucket_versioning", VersioningConfiguration={"Status": "Enabled"})

    def visit_versioning(self) -> dict[str, int]:
        if self.versioning and not self.options.compare:
            self.new.call("put_bucket_versioning",
                          VersioningConfiguration={"Status": self.versioning})
        if self.new.versioning() != self.versioning:
            raise Difference("the setting differs")
        return {}

    def visit_setting(self, setting: Setting) -> dict[str, int]:
        wanted, found = self.old.setting(setting), self.new.setting(setting)
        texts = [in_any_order(json.loads(each["Policy"]) if "Policy" in each else each)
                 for each in (wanted, found)]
        if texts[0] == texts[1]:
            return {}
        if self.options.compare or not wanted:
            raise Difference(f"the old store has {texts[0]}, and ZDFS has {texts[1]}")
        fields = {setting.argument: wanted} if setting.argument else wanted
        self.new.call(f"put_{setting.call}", **fields)
        return {}

    def visit_key(self, key: str) -> dict[str, int]:
        old, new = self.old.history(key), self.new.history(key)
        equal, problem = 0, "ZDFS has a version that the old store lacks"
        for one, other in zip(old, new):
            if found := self.difference(one, other):
                problem = f"version {one.id} {found}"
                break
            equal += 1
        if equal < len(new):
            if not self.options.overwrite:
                raise Difference(f"{problem}; --overwrite replaces it in ZDFS")
            for version in new[equal:]:
                self.new.about("delete_object", version)
        if equal < len(old) and self.options.compare:
            raise Difference(f"ZDFS lacks version {old[equal].id}")
        for version in old[equal:]:
            self.copy(version)
        return {"equal": equal, "copied": len(old) - equal}

    def visit_new_key(self, key: str) -> dict[str, int]:
        return {} if self.old.history(key) else self.visit_key(key)

    def difference(self, one: Version, other: Version) -> str:
        if one.is_marker or other.is_marker:
            return "" if one.is_marker == other.is_marker else "is a delete marker in one store"
        if one.key.endswith("/"):
            return "has content" if self.old.about("head_object", one)["ContentLength"] else ""
        (head, wanted), (other_head, found) = self.old.describe(one), self.new.describe(other)
        if names := [name for name in wanted | found if wanted.get(name) != found.get(name)]:
            return f"differs in {', '.join(names)}"
        if head["ETag"] == other_head["ETag"] and not self.options.compare:
            return ""
        return "" if self.old.digest(one) == self.new.digest(other) else "has other content"

    def copy(self, version: Version) -> None:
        if version.is_marker:
            self.new.call("delete_object", Key=version.key)
            return
        head, fields = self.old.describe(version)
        if parts := head["ETag"].strip('"').partition("-")[2]:
            self.copy_parts(version, int(parts), fields)
            return
        with self.old.fetched(version) as body:
            self.new.call("put_object", Key=version.key, Body=body, **fields)

    def copy_parts(self, version: Version, count: int, fields: Fields) -> None:
        """The same parts give the same ETag."""
        begun = self.new.call("create_multipart_upload", Key=version.key, **fields)
        upload, parts = {"Key": version.key, "UploadId": begun["UploadId"]}, []
        try:
            for number in range(1, count + 1):
                with self.old.fetched(version, PartNumber=number) as body:
                    part = self.new.call("upload_part", PartNumber=number, Body=body, **upload)
                parts.append({"PartNumber": number, "ETag": part["ETag"]})
            self.new.call("complete_multipart_upload", MultipartUpload={"Parts": parts}, **upload)
        except FAILURES:
            self.new.call("abort_multipart_upload", **upload)
            raise


def client_of(profile: str, jobs: int) -> Any:
    """boto3 before 1.28 ignores the address in a profile, and would go to Amazon."""
    session = botocore.session.Session(profile=profile)
    address = session.get_scoped_config().get("endpoint_url")
    if not address:
        sys.exit(f"the profile {profile} names no address; add a line endpoint_url = URL")
    settings = botocore.config.Config(signature_version="s3v4", max_pool_connections=jobs + 1,
                                      s3={"addressing_style": "path"})
    client = session.create_client("s3", endpoint_url=address, config=settings)
    client.meta.events.register_last("after-call.s3.ListObjectVersions", note_order)
    return client


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", help="the profile of the old store, in ~/.aws/config")
    parser.add_argument("new", help="the profile of ZDFS")
    parser.add_argument("buckets", nargs="+", metavar="bucket")
    mode = parser.add_mutually_exclusive_group()
    mode.add_argument("--compare", action="store_true",
                      help="change nothing; read all content of both stores, and print differences")
    mode.add_argument("--overwrite", action="store_true",
                      help="delete the versions and keys in ZDFS that differ from the old store")
    parser.add_argument("--jobs", type=int, choices=range(1, 65), default=8, metavar="N",
                        help="keys at once, up to 64 (default: 8)")
    return parser.parse_args()


def main() -> int:
    options, differences = parse_arguments(), 0
    try:
        old, new = (client_of(profile, options.jobs) for profile in (options.old, options.new))
        for name in options.buckets:
            move = Move(Bucket(old, name), Bucket(new, name), options)
            move.run()
            print(f"{name}: {move.counts['copied']} versions copied, {move.counts['equal']} equal, "
                  f"{move.counts['differences']} differences")
            differences += move.counts["differences"]
    except FAILURES as error:
        sys.exit(f"{error}\nCheck the profiles and the names of the buckets, and run this again.")
    return 1 if differences else 0


if __name__ == "__main__":
    sys.exit(main())
