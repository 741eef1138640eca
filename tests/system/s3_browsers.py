"""What web pages need of S3: POST forms, CORS rules of a bucket, and Signature Version 2."""
import base64
import hmac
import json
import time
import urllib.parse

from marks import shows
from people import administrator
from s3_client import SIGV4, Request, date_text, element, etag_of, s3_cluster, s3_of, scope_of
from support import MIB, check_equal, make_bytes, test

DENIED, MISMATCH = "403 AccessDenied", "403 SignatureDoesNotMatch"
BOUNDARY = "edge"


def box_of(t):
    s3 = s3_of(administrator(s3_cluster(t)))
    s3.put("/box")
    return s3


def signature_v2(s3, text):
    return base64.b64encode(hmac.digest(s3.secret.encode(), text.encode(), "sha1")).decode()


def signed_fields(s3, version, conditions, lasts=600):
    date = date_text(0)
    fields = {"x-amz-algorithm": SIGV4, "x-amz-date": date,
              "x-amz-credential": f"{s3.access_key}/{scope_of(date)}"} if version == 4 else {}
    policy = base64.b64encode(json.dumps({
        "expiration": time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(time.time() + lasts)),
        "conditions": [{"bucket": "box"}, *conditions, *({k: v} for k, v in fields.items())],
    }).encode()).decode()
    if version == 2:
        return {"policy": policy, "AWSAccessKeyId": s3.access_key,
                "signature": signature_v2(s3, policy)}
    return fields | {"policy": policy, "x-amz-signature": s3.signature_of_text(date, policy)}


def form(fields, data, headers=None, path="/box"):
    parts = [(f'name="{name}"', value.encode()) for name, value in fields.items()]
    parts += [('name="file"; filename="C:\\a;b.txt"', data), ('name="submit"', b"Send")]
    body = b"".join(f"--{BOUNDARY}\r\nContent-Disposition: form-data; {names}\r\n\r\n".encode()
                    + value + b"\r\n" for names, value in parts) + f"--{BOUNDARY}--\r\n".encode()
    kind = {"content-type": f"multipart/form-data; boundary={BOUNDARY}"}
    return Request("POST", path, kind | (headers or {}), body)


@test
@shows("deploy/manual/use/s3_access.md")
def a_form_stores_only_what_its_policy_allows(t):
    s3 = box_of(t)
    conditions = [["starts-with", "$key", "in/"], ["starts-with", "$Content-Type", "text/"],
                  ["content-length-range", 1, 3 * MIB]]
    for version in (2, 4):
        good = {"key": "in/${filename}", "Content-Type": "text/plain",
                **signed_fields(s3, version, conditions)}
        for size in (MIB, MIB + 1, 2 * MIB, 3 * MIB, 20):
            data = make_bytes(size - 8) + b"\r\n--edg\r"
            answer = s3.another().send(form(good, data, {"x-amz-acl": "public-read"}), 204)
            check_equal(answer.headers["etag"], etag_of(data), "the ETag")
            s3.check_content("/box/in/a;b.txt", data)
        s3.send(Request("GET", "/box/in/a%3Bb.txt", {}), DENIED)
        ended = signed_fields(s3, version, conditions, -5)
        for request, outcome in (
                (form(good, b""), "400 EntityTooSmall"),
                (form(good, bytes(3 * MIB + 1)), "400 EntityTooLarge"),
                (form(good | {"key": "out"}, b"x"), DENIED),
                (form(good | {"acl": "public-read"}, b"x"), DENIED),
                (form(good | {"Content-Type": "text/plain, image/svg"}, b"x"), DENIED),
                (form(good | {"bucket": "box"}, b"x", path="/other"), DENIED),
                (form(good | ended, b"x"), DENIED),
                (form(good | {"policy": ended["policy"]}, b"x"), MISMATCH),
                (form({"key": "in/a"}, b"x"), DENIED),
                (form(good | {"x-ignore-a": "a" * 32768}, b"x"),
                 "400 MaxPostPreDataLengthExceeded"),
                (form(good, b"x" * 99).but(body=form(good, b"x" * 99).body[:-120]),
                 "400 IncompleteBody")):
            s3.another().send(request, outcome)
        check_equal((s3.keys("/box"), s3.get("/box/in/a;b.txt").body), (["in/a;b.txt"], data),
                    "the bucket after the refusals")
    target = {"key": "a b", "success_action_redirect": "https://app.test/done?id=1"}
    fields = target | signed_fields(s3, 4, [{name: value} for name, value in target.items()])
    check_equal(s3.send(form(fields, b"x"), 303).headers["location"],
                "https://app.test/done?id=1&bucket=box&key=a%20b&etag="
                + urllib.parse.quote(etag_of(b"x")), "the next page")


@test
def a_url_of_version_2_does_only_what_was_signed(t):
    s3 = box_of(t)

    def url(method, lasts=600):
        end = int(time.time()) + lasts
        query = {"AWSAccessKeyId": s3.access_key, "Expires": end,
                 "Signature": signature_v2(s3, f"{method}\n\n\n{end}\n/box/a%20b")}
        return Request(method, "/box/a%20b?" + urllib.parse.urlencode(query), {})
    s3.send(url("PUT").but(body=b"content"))
    reading = url("GET")
    check_equal(s3.send(reading).body, b"content", "what the URL gives")
    s3.send(url("GET", -5), DENIED)
    s3.send(reading.but(method="DELETE"), MISMATCH)
    for more in ("&acl", "&attributes", "&versionId=null", "&response-content-type=text/html"):
        s3.send(reading.but(target=reading.target + more), MISMATCH)
    writing = url("PUT")
    s3.send(writing.but({"x-amz-acl": "public-read"}), MISMATCH)
    s3.send(writing.but(target=writing.target + "&X-Amz-Acl=public-read"), MISMATCH)


@test
def each_bucket_has_its_own_cors_rules(t):
    s3 = box_of(t)
    s3.put("/other")
    rule = element("CORSRule", AllowedOrigin="https://*.app.test", AllowedMethod="PUT",
                   AllowedHeader="x-amz-*", ExposeHeader="ETag", MaxAgeSeconds=60)
    s3.put("/box", element("CORSConfiguration", rule), query={"cors": ""})
    origin = {"origin": "https://www.app.test"}
    asking = Request("OPTIONS", "/box/key", origin | {
        "access-control-request-method": "PUT", "access-control-request-headers": "X-Amz-Date"})
    headers = s3.send(asking).headers
    check_equal([headers["access-control-" + name] for name in ("allow-origin", "max-age")],
                [origin["origin"], "60"], "the answer to OPTIONS")
    check_equal(s3.put("/box/key", b"", origin).headers["access-control-expose-headers"], "ETag",
                "the headers that the page may read")
    for request in (asking.but(target="/other/key"), asking.but({"origin": "https://app.test"}),
                    asking.but({"access-control-request-method": "DELETE"}),
                    asking.but({"access-control-request-headers": "x-amz-date, other"})):
        s3.send(request, DENIED)
    s3.delete("/box", query={"cors": ""})
    s3.send(asking, DENIED)
