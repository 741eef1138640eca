// One value of every message, in which no field has its default. The hostile inputs are these
// values damaged.
//
// A sample takes its values from the golden vector of the message. A field that the vector lacks
// gets a value from its name and type. So a new message or field needs no code here, unless
// invalid() refuses that value: then add an overload of give_special_values().
#pragma once

#include <fstream>
#include <iterator>

#include "tests/messages/all_messages.h"
#include "tests/source_tree.h"

namespace dfs::samples {

// Gives `value` another value than it has.
template <class T>
void make_up(const std::string& name, T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    value = !value;
  } else if constexpr (std::is_enum_v<T> || std::is_arithmetic_v<T>) {
    value = static_cast<T>(value == static_cast<T>(1) ? 2 : 1);
  } else if constexpr (std::is_same_v<T, std::string>) {
    const bool is_path = name == "path" || name == "from" || name == "to" || name == "bucket";
    value = is_path ? "/" + name : name;
  } else if constexpr (std::is_same_v<T, Blob>) {
    value.bytes = name;
  } else if constexpr (std::is_same_v<T, ErasureCode>) {
    value = {2, 1};
  } else if constexpr (std::is_same_v<T, ShardHint>) {
    value = {{2, 1}, 1, 5000, 7, {1, 2, 3}};
  } else if constexpr (std::is_same_v<T, Compression>) {
    value = {Compression::kZstd, 4096, 1000};
  } else if constexpr (Fielded<T>) {
    T::each_field(value, [](const char* field_name, auto& field) { make_up(field_name, field); });
  } else if constexpr (detail::IsVector<T>::value) {
    make_up(name, value.emplace_back());
  } else {
    value[name] = name;
  }
}

template <Message T>
void give_special_values(T&) {}
inline void give_special_values(ChangeInode& request) {
  request.given = {.set_mode = true};
}
inline void give_special_values(RestoreFromVault& request) {
  request.missing = false;
}
inline void give_special_values(MaintainNode& request) {
  request.lasts_ms = kMaintenanceMsMin;
}
inline void give_special_values(RemoveJoinToken& request) {
  request.hash = "3f9c01aa42b7";
}
inline void give_special_values(CheckMoment& request) {
  request.top = "/photos";
}
inline void give_special_values(PastPlace& place) {
  place.at = {4711};
  place.top = "/photos";
}
inline void give_special_values(LookUpPast& request) {
  give_special_values(request.place);
}
inline void give_special_values(ListPast& request) {
  give_special_values(request.place);
}
inline void give_special_values(ReadPastXattrs& request) {
  give_special_values(request.place);
}
inline void give_special_values(ReadPastSlices& request) {
  give_special_values(request.place);
}
inline void give_special_values(ListQuotas& request) {
  request.below = "/photos";
}
inline void give_special_values(ListSnapshots& request) {
  request.below = "/photos";
}
inline void give_special_values(ChangeXattr& request) {
  request.xattr.name = "user.colour";
}
inline void give_special_values(SetFileLock& request) {
  request.lock.until = 4096;
}
inline void give_special_values(TestFileLock& request) {
  request.lock.until = 4096;
}
inline void give_special_values(ReadSlices& request) {
  request.file.in = kRootIno;
}
inline void give_special_values(SliceList& list) {
  list.until = 4096;
  list.slices.at(0).member = {};
  list.objects = {{Layout{1, kBlockBytesMin, {1}, {}}, 4096}};
}
// It has an object or content, never both.
inline void give_special_values(CommitWrites& request) {
  request.content = {};
  request.objects = {{Layout{1, kBlockBytesMin, {1}, {}}}};
  give_special_values(request.then.at(0));
}
inline void give_special_values(SmallFileList& list) {
  give_special_values(list.files.at(0));
}
inline void give_special_values(ReturnLeases& request) {
  request.leases.at(0).locks.at(0).until = 4096;
}
inline void give_special_values(StoredPack& pack) {
  pack = {{Layout{1, kBlockBytesMin, {1}, {}}}, 4096, 7, Blob{std::string(kKeyBytes, 'k')}};
}
inline void give_special_values(CommitPack& request) {
  give_special_values(request.pack);
  request.files = {{"/photos/note", 100, 1000, 7}};
}
inline void give_special_values(CommitChanges& request) {
  give_special_values(request.packs.at(0));
}
inline void give_special_values(PackObjects& request) {
  give_special_values(request.pack);
}
inline void give_special_values(FinishMove& request) {
  request.stored = {Layout{1, kBlockBytesMin, {1}, {}}};
}
inline void give_special_values(FinishRewrite& request) {
  request.stored = {Layout{1, kBlockBytesMin, {1}, {}}};
  request.size = 4096;
  request.stored.seal = {Cipher::aes_256_gcm,
                         Blob{std::string(kWrapBytes + kKeyBytes, 'k')},
                         7,
                         0,
                         true,
                         {Compression::kZstd, 4096, 1000}};
}
inline void give_special_values(OpenPack& request) {
  request.key.bytes.assign(kKeyBytes, 'k');
}
inline void give_special_values(ImportPack& request) {
  give_special_values(request.pack);
}
inline void give_special_values(AdoptLayouts& request) {
  request.objects.at(0).layout = {Layout{1, kBlockBytesMin, {1}, {}}};
}
inline void give_special_values(KeyView& view) {
  give_special_values(view.content);
}
inline void give_special_values(ChangeBucket& request) {
  request.documents = {{document::kOwnership, "ObjectWriter"}};
}
inline void give_special_values(SetDocumentsIfUnchanged& request) {
  request.documents = {{document::kOwnership, "ObjectWriter"}};
  request.expected = {{document::kOwnership, "BucketOwnerEnforced"}};
}
inline void give_special_values(GetTreeSizes& request) {
  request.paths = {"/s3/bucket"};
}
inline void give_special_values(ChangeHolder& request) {
  request.kind = kUserHolder;
  request.only = "yes";
}
inline void give_special_values(lock::KeepHolder& command) {
  give_special_values(command.change);
}
inline void give_special_values(OpenBucket& request) {
  request.bucket = "/s3/bucket";
}
inline void give_special_values(ReadKeyEvents& request) {
  request.bucket = "/s3/bucket";
}
inline void give_special_values(IssueTemporaryKey& request) {
  request.asker.access_key = "backup-key";
}
inline void give_special_values(SetKeyPolicy& request) {
  request.access_key = "backup-key";
}
inline void give_special_values(BeginUpload& request) {
  request.name.version.clear();
}
// It has one kind of content. copied_key() and joined_key() have the others.
inline void give_special_values(PutKey& request) {
  request.name.version.clear();
  request.etag = "d41d8cd98f00b204e9800998ecf8427e";
  request.stored.assign(1, {});
  request.stored[0].path = request.name.path();
  request.copied = {};
  request.joined = {};
  request.key_check.bytes.assign(88, 'c');
}
inline void give_special_values(AddAccessKey& request) {
  request.secret.bytes = "a long secret";
  request.below = "/s3";
}
// outside_user(), renamed_user() and bound_user() have the other fields of these two.
inline void give_special_values(AddUser& request) {
  request.source = request.id = "";
}
inline void give_special_values(ChangeUser& request) {
  request.new_name = request.source = request.id = "";
}
inline void give_special_values(PeopleRecord& record) {
  record.source = kLdapSource;
}
inline void give_special_values(PeoplePage& page) {
  give_special_values(page.records.at(0));
}
inline void give_special_values(ImportPeople& request) {
  give_special_values(request.records.at(0));
}
inline void give_special_values(lock::PlacePeople& command) {
  give_special_values(command.records.at(0));
}
inline void give_special_values(AddShare& request) {
  request.code = "Tq3v-8Zk_1mWb5XyA0cD";
}
inline void give_special_values(OpenShare& request) {
  request.code = "Tq3v-8Zk_1mWb5XyA0cD";
}
inline void give_special_values(ListShared& request) {
  request.after.bytes = std::string(kSharedPlaceBytes, 'u');
}
inline void give_special_values(ReadArchive& request) {
  request.name = "0-1.base";
}
inline void give_special_values(WriteArchive& request) {
  request.name = "2-1.part";
  request.new_name = "0-1.base";
}
inline void give_special_values(DropArchive& request) {
  request.names = {"0-1-2-1.log"};
}
inline void give_special_values(CommitRescue& request) {
  request.file.type = FileType::link;
  request.file.xattrs.at(0).name = "user.colour";
  request.uploads.at(0).layout = {8194, kBlockBytesMin, {1}, {}};
}
inline void give_special_values(SessionList& list) {
  list.sessions.at(0).access_key = "backup-key";
  list.sessions.at(0).gateway = true;
}

// The bytes of golden/NAME.msgpack, or an empty map if there is no such file.
inline std::string golden_vector(const std::string& name) {
  std::ifstream in(in_source_tree("tests/messages/golden/" + name + ".msgpack"), std::ios::binary);
  return in ? std::string(std::istreambuf_iterator<char>(in), {}) : "\x80";
}

// A lambda in sample() would be compiled again for each message.
class GoldenFields {
 public:
  explicit GoldenFields(const char* message) : bytes_(golden_vector(message)) {
    DFS_ASSERT(vector_);
  }
  template <class F>
  void operator()(const char* name, F& field) const {
    if (!read_value(vector_->root().find(name), field)) make_up(name, field);
  }

 private:
  const std::string bytes_;
  const Result<Document> vector_ = Document::parse(bytes_);
};

template <Message T>
T sample() {
  T message;
  T::each_field(message, GoldenFields(T::kName));
  give_special_values(message);
  return message;
}

inline Header header() {
  return {.version = kProtocolVersion,
          .type = Type::WriteBlock,
          .request = 0x1122334455667788,
          .trace = 0x99aabbccddeeff00,
          .deadline_ms = 10'000,
          .from = "client/9f3c5a7e01d2b4c6",
          .to = "storage/7",
          .ticket = std::string("\x00\xff ticket", 9),
          .source = "10.0.0.7"};
}

inline CommitFile inline_file() {
  return {.path = "/photos/note",
          .size = 5,
          .crc32c = 0x9a71bb4c,  // of "hello"
          .mode = 0600,
          .content = {.bytes = "hello"},
          .layout = {},
          .writes = {},
          .expected_version = 0,
          .copies = 1,
          .fence = 0};
}

inline PutKey copied_key() {
  return {.name = {"/s3/photos", "copy"},
          .etag = "0a",
          .copied = {{{"/s3/films", "first", "7-1"}, "0b", {1, 2}}}};
}

inline PutKey joined_key() {
  return {.name = {"/s3/photos", "joined"},
          .etag = "0a-1",
          .upload = "upload",
          .joined = {part_name(1) + std::string(kPartEtagBytes, 'e')}};
}

inline AddUser outside_user() {
  return {"ada", {}, Role::user, true, 5001, kLdapSource, "id"};
}

inline ChangeUser renamed_user() {
  ChangeUser request;
  request.user = "ada";
  request.new_name = "lovelace";
  return request;
}

inline ChangeUser bound_user() {
  ChangeUser request;
  request.user = "ada";
  request.source = kLdapSource;
  request.id = "id";
  return request;
}

}  // namespace dfs::samples
