"""The work of boto3 in s3_programs.py, which gives it its environment and checks what it leaves."""
import os
import pathlib
import sys

import boto3
from boto3.s3.transfer import TransferConfig

BUCKET = {"Bucket": "boto3"}
PARTS = TransferConfig(multipart_threshold=5 << 20, multipart_chunksize=5 << 20)


def listed(s3, expression="Contents[].Key", **options):
    pages = s3.get_paginator("list_objects_v2").paginate(
        **BUCKET, PaginationConfig={"PageSize": int(os.environ["PAGE"])}, **options)
    return [each for each in pages.search(expression) if each]


def sync(s3):
    """Returns the keys that it has sent."""
    tree = pathlib.Path(os.environ["TREE"])
    sizes = dict(listed(s3, "Contents[].[Key, Size]"))
    files = {str(path.relative_to(tree)): path for path in tree.rglob("*") if path.is_file()}
    keys = [key for key in sorted(files) if sizes.get(key) != files[key].stat().st_size]
    for key in keys:
        s3.upload_file(str(files[key]), **BUCKET, Key=key, Config=PARTS)
    return keys


def write_lines(name, lines):
    pathlib.Path(name).write_text("".join(line + "\n" for line in lines), encoding="utf-8")


def store(s3):
    s3.create_bucket(**BUCKET)
    sync(s3)


def read(s3):
    write_lines("again", sync(s3))
    keys = listed(s3)
    write_lines("keys", keys)
    write_lines("top", listed(s3, "[Contents[].Key, CommonPrefixes[].Prefix][]", Delimiter="/"))
    big = {**BUCKET, "Key": "big"}
    part = s3.get_object(**big, Range=f"bytes={os.environ['OFFSET']}-",
                         IfMatch=s3.head_object(**big)["ETag"])
    pathlib.Path("range").write_bytes(part["Body"].read())
    write_lines("url", [s3.generate_presigned_url("get_object", big)])
    for key in keys:
        os.makedirs(os.path.dirname(f"back/{key}"), exist_ok=True)
        s3.download_file(**BUCKET, Key=key, Filename=f"back/{key}", Config=PARTS)


def delete(s3):
    objects = [{"Key": key} for key in listed(s3)]
    for first in range(0, len(objects), 1000):
        s3.delete_objects(**BUCKET, Delete={"Objects": objects[first:first + 1000]})
    s3.delete_bucket(**BUCKET)


if __name__ == "__main__":
    step = {"store": store, "read": read, "delete": delete}[sys.argv[1]]
    step(boto3.client("s3", endpoint_url=os.environ["URL"]))
