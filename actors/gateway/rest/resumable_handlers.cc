// Uploads that can be continued: the protocol tus 1.0 with its extensions creation and termination.
//
// The bytes go into a partial file beside the target, and an extended attribute says what it is to
// become. The last byte renames it. So the gateway keeps nothing, and any gateway can continue.
#include <algorithm>
#include <bit>

#include "actors/client/memory_files.h"
#include "actors/client/trees/sharing.h"
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/common/upload_memory.h"
#include "actors/gateway/rest/handlers.h"
#include "messages/crypto/hashes.h"
#include "messages/doors/buckets.h"
#include "messages/doors/slices.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

constexpr const char* kUploadXattr = "user.zdfs.upload";
constexpr uint64_t kPieceBytesMax = 4 << 20;  // an interrupted upload sends its last piece again

struct UploadTerms {
  std::string name;  // of the target
  uint64_t length = 0;
  bool timed = false;
  int64_t modified_ns = 0;
  bool late_mode = false;  // the mode would stop the owner's upload, so the file gets it at the end
  uint32_t mode = 0;
  const char* invalid() const { return length == 0 ? "it has no length" : bad_name(name); }
  DFS_FIELDS(name, length, timed, modified_ns, late_mode, mode)
};

struct PartialFile {
  UploadTerms terms;
  InodeInfo info;

  // A client takes the full length for success. So the last byte counts only with the rename.
  uint64_t offset() const { return std::min(info.size, terms.length - 1); }
};

HttpResponse tus_response(int status, uint64_t offset) {
  return {status, {{"Upload-Offset", std::to_string(offset)}, {"Cache-Control", "no-store"}}};
}

Task<Result<PartialFile>> find_partial(Call call) {
  const Error none{Code::not_found, "there is no such upload; it is complete, or was given up"};
  if (!call.path.ends_with(kPartialSuffix)) co_return none;
  const Result<XattrList> found = DFS_AWAIT(call.client().xattrs({call.path, kUploadXattr}));
  if (!found) co_return found.code() == Code::not_found ? none : found.error();
  if (found->xattrs.empty()) co_return none;
  DFS_CO_VALUE(UploadTerms terms, decode<UploadTerms>(found->xattrs.front().value.bytes));
  DFS_AWAIT_VALUE(const InodeInfo info, call.client().stat(call.path));
  if (info.size <= terms.length) co_return PartialFile{std::move(terms), info};
  co_return Error{Code::conflict, call.path + " was changed in another way; give the upload up"};
}

// A file with the same name, size and time finds its earlier upload again, as with rsync.
std::string upload_id(const Call& call, const UploadTerms& terms) {
  const uint64_t who = terms.timed ? call.session->uid : call.session->bus.random();
  return to_hex(hash_bytes(HashKind::sha256, encode(terms) + std::to_string(who)).substr(0, 8));
}

bool acts_for(const Call& call, uint32_t uid) {
  const Session& session = *call.session;
  return session.user.empty() || session.admin || session.uid == uid;
}

// The partial file gets the rights and attributes of the file that it will replace.
Task<Result<void>> inherit_from_target(Call call, TransferOptions& options) {
  const Result<StatReply> old = DFS_AWAIT(call.client().stat(Stat{call.path}));
  if (old.code() == Code::not_found) co_return Result<void>();
  if (!old) co_return old.error();
  if (old->info.type != FileType::file) {
    co_return Error{Code::is_directory, call.path + " is there, and is no file"};
  }
  if (!acts_for(call, old->info.uid)) {
    co_return Error{Code::denied, call.path + " would lose its owner; replace it with PUT"};
  }
  DFS_AWAIT_OK(trees::check_may_write(call.client(), call.path));
  GivenAttributes& given = options.given;
  if (!std::exchange(given.set_mode, true)) options.mode = old->info.mode & 0777;
  given.umask = 0;
  given.set_acl = given.set_owner = given.set_group = true;
  given.acl = old->acl;
  given.uid = old->info.uid;
  given.gid = old->info.gid;
  if (!old->info.has_xattrs) co_return Result<void>();
  DFS_AWAIT_VALUE(XattrList kept, call.client().xattrs({call.path, ""}));
  given.xattrs = std::move(kept.xattrs);
  // The metadata of S3 describes the old content.
  std::erase_if(given.xattrs,
                [](const Xattr& each) { return each.name.starts_with(kMetadataPrefix); });
  co_return Result<void>();
}

// Or finds the one of an earlier attempt.
Task<Result<PartialFile>> make_partial(Call call, std::string partial, UploadTerms terms,
                                       TransferOptions options) {
  DFS_AWAIT_OK(inherit_from_target(call, options));
  std::vector<Xattr>& xattrs = options.given.xattrs;
  std::erase_if(xattrs, [](const Xattr& each) { return each.name == kUploadXattr; });
  xattrs.push_back({kUploadXattr, {encode(terms)}});
  std::sort(xattrs.begin(), xattrs.end(),
            [](const Xattr& a, const Xattr& b) { return a.name < b.name; });
  options.given.set_xattrs = true;
  options.given.set_modified = false;
  options.expected_version = 0;
  const auto made =
      DFS_AWAIT(call.client().put(std::make_shared<MemorySource>(""), partial, options));
  if (!made && made.code() != Code::exists && made.code() != Code::conflict) co_return made.error();
  call.path = partial;
  DFS_AWAIT_VALUE(const PartialFile file, find_partial(call));
  const uint32_t owner = options.given.set_owner ? options.given.uid : call.session->uid;
  const bool own = made || call.session->user.empty() || file.info.uid == owner;
  if (own && encode(file.terms) == encode(terms)) co_return file;
  co_return Error{Code::denied, partial + " is not your upload; remove it, or use PUT"};
}

Task<Result<void>> complete_upload(Call call, UploadTerms terms) {
  const std::string target = join_path(parent_path(call.path), terms.name);
  if (terms.timed) {
    SetAttributes time{call.path};
    time.set_modified = true;
    time.modified_ns = terms.modified_ns;
    DFS_AWAIT_OK(call.client().set_attributes(time));
  }
  DFS_AWAIT_OK(call.client().rename(Rename{call.path, target}, call.lock));
  // If this fails, the attribute stays and means nothing.
  (void)DFS_AWAIT(call.client().set_xattr({target, kUploadXattr, {}, true}));
  if (terms.late_mode) {
    DFS_AWAIT_OK(
        call.client().set_attributes({.path = target, .set_mode = true, .mode = terms.mode}));
  }
  co_return Result<void>();
}

}  // namespace

Answered describe_uploads(Call) {
  co_return HttpResponse{204,
                         {{"Tus-Version", kTusVersion}, {"Tus-Extension", "creation,termination"}}};
}

Answered begin_upload(Call call) {
  DFS_CO_VALUE(const uint64_t length,
               number_in(call.request->header("upload-length"), "Upload-Length", kFileBytesMax));
  DFS_CO_VALUE(const GivenByHeaders given, given_by_headers(*call.request, 0664));
  DFS_AWAIT_OK(make_parents(call));
  DFS_AWAIT_VALUE(call.path, call.client().resolve(ResolvePath{call.path}));
  const bool late_mode = length != 0 && (given.mode & 0600) != 0600;
  const UploadTerms terms{name_in(call.path),           length,    given.attributes.set_modified,
                          given.attributes.modified_ns, late_mode, given.mode};
  const std::string partial = partial_path(call.path, upload_id(call, terms));
  TransferOptions options;
  options.mode = late_mode ? 0600 : given.mode;
  options.given = given.attributes;
  options.lock = call.lock;
  uint64_t offset = 0;
  if (length == 0) {
    DFS_AWAIT_OK(call.client().put(std::make_shared<MemorySource>(""), call.path, options));
  } else {
    DFS_AWAIT_VALUE(const PartialFile file, make_partial(call, partial, terms, options));
    offset = file.offset();
  }
  HttpResponse response = tus_response(201, offset);
  response.headers.emplace_back("Location", "/api/v1/uploads" + encoded_path(path_text(partial)));
  co_return response;
}

Answered show_upload(Call call) {
  DFS_AWAIT_VALUE(const PartialFile file, find_partial(call));
  HttpResponse response = tus_response(200, file.offset());
  response.headers.emplace_back("Upload-Length", std::to_string(file.terms.length));
  co_return response;
}

// Stores the body piece by piece. So a broken connection loses at most one piece.
Answered continue_upload(Call call) {
  DFS_CO_VALUE(uint64_t offset,
               number_in(call.request->header("upload-offset"), "Upload-Offset", kFileBytesMax));
  DFS_AWAIT_VALUE(PartialFile file, find_partial(call));
  if (offset != file.offset()) {
    const std::string stored = std::to_string(file.offset());
    co_return Error{Code::conflict, "the upload continues at byte " + stored, {{"offset", stored}}};
  }
  RequestBody& body = *call.request->body;
  const Error too_long{Code::too_large, "the body goes beyond the Upload-Length"};
  const uint64_t length = file.terms.length;
  if (body.size() != RequestBody::kUnknownSize && body.size() > length - offset) co_return too_long;
  const auto memory = DFS_AWAIT(take_upload_memory(*call.uploads, call.session->bus));
  const uint64_t piece_bytes =
      std::min(kPieceBytesMax, std::bit_floor(static_cast<uint64_t>(memory->bytes()) / 2));
  TransferOptions options;
  uint32_t copies = UINT32_MAX;  // the fewest of any block
  while (offset < length) {
    std::string piece = DFS_AWAIT(body.read(piece_bytes));
    if (piece.empty()) break;
    if (piece.size() > length - offset) co_return too_long;
    offset += piece.size();
    if (file.info.size == length) break;  // only the rename was missing
    options.expected_version = file.info.version;
    std::vector<std::shared_ptr<Source>> added{std::make_shared<MemorySource>(std::move(piece))};
    DFS_AWAIT_VALUE(const TransferReport report,
                    call.client().append(std::move(added), call.path, options));
    file.info = report.info;
    if (report.copies_min != 0) copies = std::min(copies, report.copies_min);
  }
  if (offset == length) DFS_AWAIT_OK(complete_upload(call, file.terms));
  HttpResponse response = tus_response(204, offset);
  if (copies != UINT32_MAX) response.headers.emplace_back("X-ZDFS-Copies", std::to_string(copies));
  co_return response;
}

Answered cancel_upload(Call call) {
  const Result<PartialFile> file = DFS_AWAIT(find_partial(call));
  if (!file && file.code() != Code::conflict) co_return file.error();
  DFS_AWAIT_OK(call.client().remove(Remove{call.path}, call.lock));
  co_return HttpResponse{204};
}

}  // namespace dfs::gateway
