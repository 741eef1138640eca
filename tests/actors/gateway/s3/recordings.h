// Requests that Amazon's SDKs sent to a mock server, signed with the key of Amazon's examples.
// Only the header User-Agent and the chunks of HTTP itself were taken off.
#pragma once

namespace dfs::gateway::s3 {

inline constexpr const char* kRecordedAt = "20261225T101551Z";

struct Recording {
  const char* operation;
  const char* algorithm;  // of the checksum of the body
  const char* head;
  const char* body;
};

inline constexpr Recording kRecordings[] = {
    // boto3 1.43.107 with awscrt 0.36.2. It sends trailers only over TLS.
    {"PutObject", "CRC32",
     "PUT /photos/digits\n"
     "Accept-Encoding: identity\n"
     "If-None-Match: *\n"
     "Expect: 100-continue\n"
     "Transfer-Encoding: chunked\n"
     "Content-Encoding: aws-chunked\n"
     "X-Amz-Trailer: x-amz-checksum-crc32\n"
     "X-Amz-Decoded-Content-Length: 9\n"
     "x-amz-sdk-checksum-algorithm: CRC32\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101551Z\n"
     "x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, "
     "SignedHeaders=content-encoding;host;if-none-match;x-amz-content-sha256;x-amz-date;"
     "x-amz-decoded-content-length;x-amz-sdk-checksum-algorithm;x-amz-trailer, "
     "Signature=148dfe68050b0c73b6e4f378e6a68d0c9fe35ed09695baa473faca894ae3616c\n"
     "amz-sdk-invocation-id: bd745663-2b48-422a-8add-15cde9a10c33\n"
     "amz-sdk-request: attempt=1\n",
     "9\r\n123456789\r\n0\r\nx-amz-checksum-crc32:y/Q5Jg==\r\n\r\n"},
    {"PutObject", "CRC32C",
     "PUT /photos/digits\n"
     "Accept-Encoding: identity\n"
     "x-amz-sdk-checksum-algorithm: CRC32C\n"
     "Expect: 100-continue\n"
     "Transfer-Encoding: chunked\n"
     "Content-Encoding: aws-chunked\n"
     "X-Amz-Trailer: x-amz-checksum-crc32c\n"
     "X-Amz-Decoded-Content-Length: 9\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101551Z\n"
     "x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, "
     "SignedHeaders=content-encoding;host;x-amz-content-sha256;x-amz-date;"
     "x-amz-decoded-content-length;x-amz-sdk-checksum-algorithm;x-amz-trailer, "
     "Signature=656937da8e1800204ca481cedeb207b06dcdc984aa9c2f38c96fac500d1a5b42\n"
     "amz-sdk-invocation-id: 91f9ff57-4002-4725-ae70-2b024664b08f\n"
     "amz-sdk-request: attempt=1\n",
     "9\r\n123456789\r\n0\r\nx-amz-checksum-crc32c:4waSgw==\r\n\r\n"},
    {"PutObject", "CRC64NVME",
     "PUT /photos/digits\n"
     "Accept-Encoding: identity\n"
     "x-amz-sdk-checksum-algorithm: CRC64NVME\n"
     "Expect: 100-continue\n"
     "Transfer-Encoding: chunked\n"
     "Content-Encoding: aws-chunked\n"
     "X-Amz-Trailer: x-amz-checksum-crc64nvme\n"
     "X-Amz-Decoded-Content-Length: 9\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101551Z\n"
     "x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, "
     "SignedHeaders=content-encoding;host;x-amz-content-sha256;x-amz-date;"
     "x-amz-decoded-content-length;x-amz-sdk-checksum-algorithm;x-amz-trailer, "
     "Signature=7bb9fd1b59045654eebae122403833a4970a6b3cb564e6fbe6583b9e38572e8c\n"
     "amz-sdk-invocation-id: ff8dcc39-e1ff-4ede-9109-9c4253da05e0\n"
     "amz-sdk-request: attempt=1\n",
     "9\r\n123456789\r\n0\r\nx-amz-checksum-crc64nvme:rosUhgp5mIg=\r\n\r\n"},
    {"PutObject", "SHA1",
     "PUT /photos/digits\n"
     "Accept-Encoding: identity\n"
     "x-amz-sdk-checksum-algorithm: SHA1\n"
     "Expect: 100-continue\n"
     "Transfer-Encoding: chunked\n"
     "Content-Encoding: aws-chunked\n"
     "X-Amz-Trailer: x-amz-checksum-sha1\n"
     "X-Amz-Decoded-Content-Length: 9\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101551Z\n"
     "x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, "
     "SignedHeaders=content-encoding;host;x-amz-content-sha256;x-amz-date;"
     "x-amz-decoded-content-length;x-amz-sdk-checksum-algorithm;x-amz-trailer, "
     "Signature=0d465f00edd61eb393a2957878ae2fbb661af22f111455d56d6dc9dd30a3da7e\n"
     "amz-sdk-invocation-id: f527494f-1e98-4240-b7e4-e63da07e5460\n"
     "amz-sdk-request: attempt=1\n",
     "9\r\n123456789\r\n0\r\nx-amz-checksum-sha1:98O8HYCOBHMq32eZZczDTKeuNEE=\r\n\r\n"},
    {"PutObject", "SHA256",
     "PUT /photos/digits\n"
     "Accept-Encoding: identity\n"
     "x-amz-sdk-checksum-algorithm: SHA256\n"
     "Expect: 100-continue\n"
     "Transfer-Encoding: chunked\n"
     "Content-Encoding: aws-chunked\n"
     "X-Amz-Trailer: x-amz-checksum-sha256\n"
     "X-Amz-Decoded-Content-Length: 9\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101551Z\n"
     "x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, "
     "SignedHeaders=content-encoding;host;x-amz-content-sha256;x-amz-date;"
     "x-amz-decoded-content-length;x-amz-sdk-checksum-algorithm;x-amz-trailer, "
     "Signature=04a11a19b602b5a4b730fc977a1437674d592405baf64894f8ba90a38e2856b7\n"
     "amz-sdk-invocation-id: 5336e1f9-6b6d-4b0e-80ae-ca3ad962e7f3\n"
     "amz-sdk-request: attempt=1\n",
     "9\r\n123456789\r\n0\r\n"
     "x-amz-checksum-sha256:FeKw08M4keuw8e9gnsQZQgwg4yDOlMZfvIwzEkSOsiU=\r\n\r\n"},
    {"PutObject", "CRC32",
     "PUT /photos/digits\n"
     "Accept-Encoding: identity\n"
     "Expect: 100-continue\n"
     "Transfer-Encoding: chunked\n"
     "Content-Encoding: aws-chunked\n"
     "X-Amz-Trailer: x-amz-checksum-crc32\n"
     "X-Amz-Decoded-Content-Length: 0\n"
     "x-amz-sdk-checksum-algorithm: CRC32\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101551Z\n"
     "x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, "
     "SignedHeaders=content-encoding;host;x-amz-content-sha256;x-amz-date;"
     "x-amz-decoded-content-length;x-amz-sdk-checksum-algorithm;x-amz-trailer, "
     "Signature=fe58882baa43560e3da497dea3fbe829ec8d2a74fdaf596e724048496d50ad2c\n"
     "amz-sdk-invocation-id: de10e023-4885-434d-93fc-0b5c865d15ed\n"
     "amz-sdk-request: attempt=1\n",
     "0\r\nx-amz-checksum-crc32:AAAAAA==\r\n\r\n"},
    {"PutObject", "CRC64NVME",
     "PUT /photos/a%20b%2Bc/%C3%A9%25~%0A\n"
     "Accept-Encoding: identity\n"
     "x-amz-sdk-checksum-algorithm: CRC64NVME\n"
     "If-None-Match: *\n"
     "x-amz-meta-note: two  spaces\n"
     "Expect: 100-continue\n"
     "x-amz-checksum-crc64nvme: rosUhgp5mIg=\n"
     "host: 127.0.0.1:33677\n"
     "X-Amz-Date: 20261225T101551Z\n"
     "x-amz-content-sha256: 15e2b0d3c33891ebb0f1ef609ec419420c20e320ce94c65fbc8c3312448eb225\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, SignedHeaders=host;"
     "if-none-match;x-amz-checksum-crc64nvme;x-amz-content-sha256;x-amz-date;x-amz-meta-note;"
     "x-amz-sdk-checksum-algorithm, "
     "Signature=a442a43db93f9454edde16934b1745a8125e6867a6afd324ba719b82387d668d\n"
     "amz-sdk-invocation-id: 796c76d0-3ddf-4cb2-b526-d53e385f2674\n"
     "amz-sdk-request: attempt=1\n"
     "Content-Length: 9\n",
     "123456789"},
    {"UploadPart", "CRC64NVME",
     "PUT /photos/digits?uploadId=u1&partNumber=1\n"
     "Accept-Encoding: identity\n"
     "x-amz-sdk-checksum-algorithm: CRC64NVME\n"
     "Expect: 100-continue\n"
     "Transfer-Encoding: chunked\n"
     "Content-Encoding: aws-chunked\n"
     "X-Amz-Trailer: x-amz-checksum-crc64nvme\n"
     "X-Amz-Decoded-Content-Length: 9\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101551Z\n"
     "x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, "
     "SignedHeaders=content-encoding;host;x-amz-content-sha256;x-amz-date;"
     "x-amz-decoded-content-length;x-amz-sdk-checksum-algorithm;x-amz-trailer, "
     "Signature=de09ddb745827b564eadf77cf8529af32d3cb3680c9832a0aa201288121e6346\n"
     "amz-sdk-invocation-id: a8806b3a-424e-41cf-ac9b-2c4c88c231b3\n"
     "amz-sdk-request: attempt=1\n",
     "9\r\n123456789\r\n0\r\nx-amz-checksum-crc64nvme:rosUhgp5mIg=\r\n\r\n"},
    {"CreateMultipartUpload", "",
     "POST /photos/digits?uploads\n"
     "Accept-Encoding: identity\n"
     "x-amz-checksum-algorithm: CRC64NVME\n"
     "x-amz-checksum-type: FULL_OBJECT\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101551Z\n"
     "x-amz-content-sha256: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, SignedHeaders=host;"
     "x-amz-checksum-algorithm;x-amz-checksum-type;x-amz-content-sha256;x-amz-date, "
     "Signature=ee212d4fdddf17cae96f6bbbb908eb275992029ad8e3a462903f3d4542455c92\n"
     "amz-sdk-invocation-id: 3472590c-daa3-483c-8936-7fe5c3bf887b\n"
     "amz-sdk-request: attempt=1\n"
     "Content-Length: 0\n",
     ""},
    {"CompleteMultipartUpload", "",
     "POST /photos/digits?uploadId=u1\n"
     "Accept-Encoding: identity\n"
     "If-None-Match: *\n"
     "x-amz-mp-object-size: 9\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101551Z\n"
     "x-amz-content-sha256: 853e5c6449b2666d2a553b8d043184508b6bac6bb16238b1176cf046dad4f888\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, SignedHeaders=host;"
     "if-none-match;x-amz-content-sha256;x-amz-date;x-amz-mp-object-size, "
     "Signature=f47121b4fd898f12929465bf9bacbc6e414995238f1bcbaec72fad71858cd31b\n"
     "amz-sdk-invocation-id: 1b52e179-ecce-416c-a75e-3f526adf9ee5\n"
     "amz-sdk-request: attempt=1\n"
     "Content-Length: 154\n",
     "<CompleteMultipartUpload xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"><Part>"
     "<PartNumber>1</PartNumber><ETag>\"e\"</ETag></Part></CompleteMultipartUpload>"},
    {"DeleteObjects", "CRC32",
     "POST /photos?delete\n"
     "Accept-Encoding: identity\n"
     "x-amz-checksum-crc32: IAUDIQ==\n"
     "x-amz-sdk-checksum-algorithm: CRC32\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101552Z\n"
     "x-amz-content-sha256: b64cdd16387faed965ede4862fd39b9686050e6eb740bee20c6d581a3de28d9d\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, SignedHeaders=host;"
     "x-amz-checksum-crc32;x-amz-content-sha256;x-amz-date;x-amz-sdk-checksum-algorithm, "
     "Signature=2dbfc6366ff7d757cf7ee175c3a538c8a8e91c8f9b803295338642ac666b448b\n"
     "amz-sdk-invocation-id: eac1a193-975e-4a9b-8f49-ff37d99527b6\n"
     "amz-sdk-request: attempt=1\n"
     "Content-Length: 100\n",
     "<Delete xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"><Object><Key>a&amp;b</Key>"
     "</Object></Delete>"},
    {"GetObject", "",
     "GET /photos/digits\n"
     "Accept-Encoding: identity\n"
     "If-Match: \"e\"\n"
     "Range: bytes=0-3\n"
     "x-amz-checksum-mode: ENABLED\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101552Z\n"
     "x-amz-content-sha256: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, SignedHeaders=host;"
     "if-match;range;x-amz-checksum-mode;x-amz-content-sha256;x-amz-date, "
     "Signature=91eb846a24251a526f260cd6139e991d5b97065a8f22ef930da1006d709e6d78\n"
     "amz-sdk-invocation-id: cb70daf3-e083-4171-a432-d4d264fb628b\n"
     "amz-sdk-request: attempt=1\n",
     ""},
    {"ListObjectsV2", "",
     "GET /photos?list-type=2&prefix=a%20b%2Bc%2F&delimiter=%2F&continuation-token=x%3D%3D&"
     "encoding-type=url\n"
     "Accept-Encoding: identity\n"
     "host: 127.0.0.1:45703\n"
     "X-Amz-Date: 20261225T101552Z\n"
     "x-amz-content-sha256: e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855\n"
     "Authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, SignedHeaders=host;"
     "x-amz-content-sha256;x-amz-date, "
     "Signature=36aee73e43910c8ac9ebd4abf39f07fb01f0e27468124e9c577a7782cd9e1a76\n"
     "amz-sdk-invocation-id: f868c397-c3c4-4f57-9c17-2e4d60e6283c\n"
     "amz-sdk-request: attempt=1\n",
     ""},
    // @aws-sdk/client-s3 3.1194.0 for JavaScript
    {"PutObject", "CRC64NVME",
     "PUT /photos/digits?x-id=PutObject\n"
     "x-amz-sdk-checksum-algorithm: CRC64NVME\n"
     "if-none-match: *\n"
     "content-type: application/octet-stream\n"
     "content-encoding: aws-chunked\n"
     "transfer-encoding: chunked\n"
     "x-amz-decoded-content-length: 9\n"
     "x-amz-content-sha256: STREAMING-UNSIGNED-PAYLOAD-TRAILER\n"
     "x-amz-trailer: x-amz-checksum-crc64nvme\n"
     "x-amz-user-agent: aws-sdk-js/3.1193.0\n"
     "host: 127.0.0.1:33677\n"
     "amz-sdk-invocation-id: aa0f7cf5-73ef-4f07-858f-631cec0449c6\n"
     "amz-sdk-request: attempt=1; max=3\n"
     "x-amz-date: 20261225T101552Z\n"
     "authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, "
     "SignedHeaders=amz-sdk-invocation-id;amz-sdk-request;content-encoding;content-type;host;"
     "if-none-match;x-amz-content-sha256;x-amz-date;x-amz-decoded-content-length;"
     "x-amz-sdk-checksum-algorithm;x-amz-trailer;x-amz-user-agent, "
     "Signature=d4665c0ad3c76482f55222373de1633142789a09022fd643c1ade655d866d2e9\n"
     "Connection: keep-alive\n",
     "4\r\n1234\r\n5\r\n56789\r\n0\r\nx-amz-checksum-crc64nvme:rosUhgp5mIg=\r\n\r\n"},
    {"PutObject", "CRC32",
     "PUT /photos/a%20b%2Bc/%28%C3%A9%29%2A%21%27?x-id=PutObject\n"
     "content-type: application/octet-stream\n"
     "content-length: 9\n"
     "x-amz-sdk-checksum-algorithm: CRC32\n"
     "x-amz-checksum-crc32: y/Q5Jg==\n"
     "x-amz-user-agent: aws-sdk-js/3.1193.0\n"
     "host: 127.0.0.1:33677\n"
     "amz-sdk-invocation-id: 65fb6972-7ab8-48c4-bc89-f70d95e2f39c\n"
     "amz-sdk-request: attempt=1; max=3\n"
     "x-amz-date: 20261225T101552Z\n"
     "x-amz-content-sha256: 15e2b0d3c33891ebb0f1ef609ec419420c20e320ce94c65fbc8c3312448eb225\n"
     "authorization: AWS4-HMAC-SHA256 "
     "Credential=AKIAIOSFODNN7EXAMPLE/20261225/zdfs/s3/aws4_request, "
     "SignedHeaders=amz-sdk-invocation-id;amz-sdk-request;content-length;content-type;host;"
     "x-amz-checksum-crc32;x-amz-content-sha256;x-amz-date;x-amz-sdk-checksum-algorithm;"
     "x-amz-user-agent, "
     "Signature=646e127eeed1799f7ad087d836e2353651e7f87fee590abfae5a4a292aad90fd\n"
     "Connection: keep-alive\n",
     "123456789"},
};

// @aws-sdk/s3-request-presigner 3.1184.0
inline constexpr const char* kRecordedPresignedPut =
    "PUT /photos/digits?X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Content-Sha256=UNSIGNED-PAYLOAD&"
    "X-Amz-Credential=AKIAIOSFODNN7EXAMPLE%2F20261225%2Fzdfs%2Fs3%2Faws4_request&"
    "X-Amz-Date=20261225T101552Z&X-Amz-Expires=900&"
    "X-Amz-Signature=2e346e15a33c81d8cf5c3183b5ee8517678476c1a0cf5640acb5340e99d7a97a&"
    "X-Amz-SignedHeaders=host&x-amz-checksum-crc32=AAAAAA%3D%3D&"
    "x-amz-sdk-checksum-algorithm=CRC32&x-id=PutObject\n"
    "host: 127.0.0.1:33677\n"
    "connection: keep-alive\n"
    "content-type: text/plain;charset=UTF-8\n"
    "accept: */*\n"
    "accept-language: *\n"
    "sec-fetch-mode: cors\n"
    "accept-encoding: gzip, deflate\n"
    "content-length: 9\n";

}  // namespace dfs::gateway::s3
