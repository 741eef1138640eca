// Content that only the key of an S3 client opens.
#include <doctest/doctest.h>

#include "actors/monitor/content/operations.h"
#include "messages/crypto/customer_key.h"
#include "messages/encoding/hex.h"
#include "tests/actors/monitor/buckets/bucket_machine.h"

namespace dfs {
namespace {

struct CustomerBucket : BucketMachine {
  CustomerBucket() : BucketMachine(kBucketRulesLevel) {}
  PutKey sealed_put(const std::string& at) {
    PutKey put = put_of(at, "secret");
    CommitFile& file = put.stored[0];
    const std::string purpose = object_key_purpose(file.layout.object);
    file.seal = {Cipher::aes_256_gcm, {wrap(key, purpose, key.bytes, secure_random)}};
    put.key_check = check;
    return put;
  }
  Result<KeyView> view_with_key(const std::string& at) {
    Rows rows(*table);
    return open_key(rows, machine.cluster(), {name(at), {0, 99}, 0, false, true}, asker(), {});
  }

  const WrappingKey key = customer_key(std::string(kKeyBytes, 'k'));
  const Blob check = make_key_check(key, secure_random);
};

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("SSE-C: only an asker who knows of key checks gets the wrapped keys") {
    CustomerBucket s3;
    const PutKey put = s3.sealed_put("a");
    s3.must(s3.ask(put));
    s3.must(s3.ask(CopyFile{s3.path("a"), s3.path("copy")}));
    for (const std::string key : {"a", "copy"}) {
      const KeyView view = s3.must(s3.view_with_key(key));
      CHECK(view.wrapped_keys == std::vector{put.stored[0].seal.key});
      CHECK(fits_key_check(s3.key, view.key_check));
      CHECK_FALSE(fits_key_check(customer_key(std::string(kKeyBytes, 'o')), view.key_check));
      CHECK_FALSE(view.content.info.crc32c_known);
      CHECK(s3.reason(s3.view(s3.name(key))) == "customer-key");
      Rows rows(*s3.table);
      const ClusterView& cluster = s3.machine.cluster();
      const ReadSlices read{{kRootIno, s3.path(key)}, {}, {0, 1}};
      CHECK(s3.reason(read_slices(rows, cluster, read, superuser(), {})) == "customer-key");
      CHECK(s3.reason(open_file(rows, cluster, {s3.path(key)}, superuser())) == "customer-key");
      CHECK(open_file(rows, cluster, {.path = s3.path(key), .locates = true}, superuser()).ok());
    }
  }

  TEST_CASE("SSE-C: no write, copy or part mixes such content with other bytes") {
    CustomerBucket s3;
    s3.must(s3.ask(s3.sealed_put("a")));
    const Ino ino = s3.must(s3.view_with_key("a")).content.info.ino;
    s3.write("plain", "plain");
    s3.must(s3.ask(OpenMount{{kRootIno}}));  // requests can name inodes from now on
    const At plain{kRootIno, s3.path("plain")};
    for (const CommitWrites& write :
         {CommitWrites{{ino}, {}, Edit::append, {{0, 1}}, {"x"}},
          CommitWrites{{ino}, {}, Edit::resize, {{0, 3}}},
          CommitWrites{.file = plain, .edit = Edit::copy, .ranges = {{0, 6}}, .source = ino}}) {
      CHECK(s3.reason(s3.ask(write)) == "customer-key");
    }
    PutKey copy = s3.copy_of(s3.name("plain"), "b", {0, 5});
    copy.key_check = s3.check;
    CHECK(s3.reason(s3.ask(copy)) == "pool");
    copy = {
        .name = s3.name("b"), .etag = "0", .copied = {{s3.name("a"), s3.etag("secret"), {0, 6}}}};
    CHECK(s3.reason(s3.ask(copy)) == "pool");

    const BeginUpload begin{s3.name("b"), {{kKeyCheckMetadata, to_hex(s3.check.bytes)}}};
    PutKey part = s3.put_of("b", "plain");
    part.upload = s3.must(s3.ask(begin)).entry.version;
    part.part = 1;
    CHECK(s3.reason(s3.ask(part)) == "part");
    s3.must(s3.ask(CopyFile{plain.path, s3.bucket + "/.uploads/" + part.upload + "/00001"}));
    const PutKey join{.name = part.name,
                      .etag = "a-1",
                      .upload = part.upload,
                      .joined = {part_name(1) + part.etag},
                      .key_check = s3.check};
    CHECK(s3.reason(s3.ask(join)) == "part");

    s3.must(s3.ask(CommitWrites{{ino}, {}, Edit::resize, {{0, 0}}}));
    CHECK(s3.read(s3.name("a")).empty());
    s3.age();
  }
}

}  // namespace dfs
