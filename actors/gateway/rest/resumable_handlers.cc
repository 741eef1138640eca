// Uploads that can be continued: the protocol tus 1.0 with its extensions creation and termination.
//
// The bytes go into a partial file beside the target, and an extended attribute says what it is to
// become. The last byte renames it. So the gateway keeps nothing, and any gateway can continue.
// The address of an upload has the inode of that file. So it finds the file under its new name too.
#include <algorithm>
#include <bit>

#include "actors/client/memory_files.h"
#include "actors/client/trees/move.h"
#include "actors/client/trees/sharing.h"
#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/common/upload_memory.h"
#include "actors/gateway/http/conditions.h"
#include "actors/gateway/http/forms.h"
#include "actors/gateway/rest/bucket_door.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/pins.h"
#include "actors/gateway/rest/tus.h"
#include "messages/crypto/hashes.h"
#include "messages/doors/buckets.h"
#include "messages/doors/slices.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

constexpr const char* kUploadXattr = "user.zdfs.upload";
constexpr const char* kUploadPinXattr = "user.zdfs.upload.pin";
constexpr const char* kUploadMetadataXattr = "user.zdfs.upload.metadata";  // it outlives the upload
constexpr size_t kUploadMetadataBytesMax = 16 * 1024;  // a request has no more in its headers
constexpr size_t kUploadIdBytes = 8;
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

// What the conditions of the POST found at the target. It must still be there at the end.
struct UploadPin {
  uint64_t version = UINT64_MAX;  // these two as in Pin
  Ino ino = 0;
  DFS_FIELDS(version, ino)
};

struct PartialFile {
  UploadTerms terms;
  InodeInfo info;
  bool complete = false;  // it has the name of the target

  // A client takes the full length for success. So the last byte counts only with the rename.
  uint64_t offset() const {
    return complete ? terms.length : std::min(info.size, terms.length - 1);
  }
};

HttpResponse tus_response(int status, uint64_t offset) {
  return {status, {{"Upload-Offset", std::to_string(offset)}}};
}

Error no_such_upload() {
  return {Code::not_found, "there is no such upload; it was given up, or its file is gone"};
}

// Empty if the file has none.
Task<Result<std::string>> upload_xattr(Call call, std::string name) {
  const Result<XattrList> found = DFS_AWAIT(call.client().xattrs({call.path, name}));
  if (!found && found.code() != Code::not_found) co_return found.error();
  co_return found && !found->xattrs.empty() ? found->xattrs.front().value.bytes : std::string();
}

Task<Result<PartialFile>> find_partial(Call call) {
  if (!call.path.ends_with(kPartialSuffix)) co_return no_such_upload();
  DFS_AWAIT_VALUE(const std::string stored, upload_xattr(call, kUploadXattr));
  if (stored.empty()) co_return no_such_upload();
  DFS_CO_VALUE(UploadTerms terms, decode<UploadTerms>(stored));
  DFS_AWAIT_VALUE(const InodeInfo info, call.client().stat(call.path));
  if (info.size <= terms.length) co_return PartialFile{std::move(terms), info};
  co_return Error{Code::conflict, call.path + " was changed in another way; give the upload up"};
}

// The beginning of the name of a partial file: the name of its target, unless that is very long.
std::string stem_of_partial(const std::string& path) {
  const std::string name = name_in(path);
  const size_t ending = 1 + 2 * kUploadIdBytes + kPartialSuffix.size();
  return name.substr(0, name.size() - std::min(ending, name.size()));
}

std::string upload_location(const std::string& partial, const UploadTerms& terms, Ino ino) {
  const bool named = stem_of_partial(partial) == terms.name;
  return std::string(kUploadsRoot) + encoded_path(path_text(partial)) +
         "?file=" + std::to_string(ino) + "&length=" + std::to_string(terms.length) +
         (named ? "" : "&name=" + encoded(path_text(terms.name)));
}

// The upload that the address of the request names, also if it is complete.
Task<Result<PartialFile>> find_upload(Call call) {
  const Result<PartialFile> partial = DFS_AWAIT(find_partial(call));
  if (partial.code() != Code::not_found || !call.path.ends_with(kPartialSuffix)) co_return partial;
  const HttpRequest& request = *call.request;
  PartialFile file{{}, {}, true};
  DFS_CO_VALUE(const Ino ino, number_of(request, "file", 0, UINT64_MAX));
  DFS_CO_VALUE(file.terms.length, number_of(request, "length", 0, kFileBytesMax));
  DFS_CO_VALUE(file.terms.name, path_of_text(request.parameter("name")));
  if (file.terms.name.empty()) file.terms.name = stem_of_partial(call.path);
  if (ino == 0 || bad_name(file.terms.name) != nullptr) co_return no_such_upload();
  const Result<InodeInfo> target =
      DFS_AWAIT(call.client().stat(join_path(parent_path(call.path), file.terms.name)));
  if (!target && target.code() != Code::not_found) co_return target.error();
  if (!target || target->ino != ino || target->size != file.terms.length) {
    co_return no_such_upload();
  }
  file.info = *target;
  co_return file;
}

// A file with the same name, size and time finds its earlier upload again, as with rsync. Writers
// with a condition compete, so they never share one.
std::string upload_id(const Call& call, const UploadTerms& terms, const std::vector<Xattr>& notes) {
  const bool may_exist = terms.timed && !is_conditional(*call.request);
  const uint64_t who = may_exist ? call.session->uid : call.session->bus.random();
  std::string all = encode(terms) + std::to_string(who);
  for (const Xattr& note : notes) all += encode(note);
  return to_hex(hash_bytes(HashKind::sha256, all).substr(0, kUploadIdBytes));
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
                                       std::vector<Xattr> notes, TransferOptions options) {
  DFS_AWAIT_OK(inherit_from_target(call, options));
  std::vector<Xattr>& xattrs = options.given.xattrs;
  std::erase_if(xattrs, [](const Xattr& each) { return each.name.starts_with(kUploadXattr); });
  xattrs.insert(xattrs.end(), notes.begin(), notes.end());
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

// An empty file is complete at once.
Task<Result<PartialFile>> store_empty(Call call, UploadTerms terms, Pin pin,
                                      TransferOptions options) {
  options.expected_version = pin.version;
  options.expected_ino = pin.ino;
  DFS_AWAIT_VALUE(const TransferReport report,
                  call.client().put(std::make_shared<MemorySource>(""), call.path, options));
  const std::string metadata = call.request->header("upload-metadata");
  // This replaces or removes the metadata of an earlier upload. The file is stored in any case.
  (void)DFS_AWAIT(
      call.client().set_xattr({call.path, kUploadMetadataXattr, {metadata}, metadata.empty()}));
  co_return PartialFile{std::move(terms), report.info, true};
}

Task<Result<Pin>> pin_of_upload(Call call) {
  DFS_AWAIT_VALUE(const std::string stored, upload_xattr(call, kUploadPinXattr));
  if (stored.empty()) co_return Pin();
  DFS_CO_VALUE(const UploadPin pin, decode<UploadPin>(stored));
  co_return Pin{pin.version, pin.ino, true};
}

// The log decides whether the name is free, or still has the pinned file.
Task<Result<void>> take_name(Call call, std::string target, Pin pin) {
  if (pin.ino == 0) {
    DFS_AWAIT_OK(call.client().rename(Rename{call.path, target, pin.version != 0}, call.lock));
    co_return Result<void>();
  }
  const RenameIfUnchanged request{call.path, target, true, {}, {pin.ino, pin.version}};
  const Result<RenameReply> moved =
      DFS_AWAIT(trees::move_if_unchanged(call.client(), request, call.lock));
  if (moved.code() != Code::conflict) co_return moved ? Result<void>() : moved.error();
  const Result<InodeInfo> there = DFS_AWAIT(call.client().stat(target));
  co_return unmet(target, there ? etag_of(*there) : "");
}

Task<Result<void>> complete_upload(Call call, UploadTerms terms, Pin pin) {
  const std::string target = join_path(parent_path(call.path), terms.name);
  if (terms.timed) {
    SetAttributes time{call.path};
    time.set_modified = true;
    time.modified_ns = terms.modified_ns;
    DFS_AWAIT_OK(call.client().set_attributes(time));
  }
  DFS_AWAIT_OK(take_name(call, target, pin));
  // If this fails, the attributes stay and mean nothing.
  (void)DFS_AWAIT(call.client().set_xattr({target, kUploadXattr, {}, true}));
  if (pin.conditional)
    (void)DFS_AWAIT(call.client().set_xattr({target, kUploadPinXattr, {}, true}));
  if (terms.late_mode) {
    DFS_AWAIT_OK(
        call.client().set_attributes({.path = target, .set_mode = true, .mode = terms.mode}));
  }
  co_return Result<void>();
}

}  // namespace

Answered describe_uploads(Call) {
  co_return HttpResponse{204,
                         {{"Tus-Version", kTusVersion},
                          {"Tus-Extension", "creation,termination"},
                          {"Tus-Max-Size", std::to_string(kFileBytesMax)}}};
}

Answered begin_upload(Call call) {
  DFS_CO_VALUE(const uint64_t length, upload_length(*call.request));
  DFS_CO_VALUE(const GivenByHeaders given, given_by_headers(*call.request, 0664));
  const Result<Pin> pin = DFS_AWAIT(pin_target(call));
  if (!pin) co_return refusal(pin.error());
  DFS_AWAIT_OK(make_parents(call));
  DFS_AWAIT_VALUE(call.path, call.client().resolve(ResolvePath{call.path}));
  const bool late_mode = length != 0 && (given.mode & 0600) != 0600;
  const UploadTerms terms{name_in(call.path),           length,    given.attributes.set_modified,
                          given.attributes.modified_ns, late_mode, given.mode};
  std::vector<Xattr> notes;
  const std::string metadata = call.request->header("upload-metadata");
  if (!metadata.empty()) notes.push_back({kUploadMetadataXattr, {metadata}});
  if (pin->conditional) {
    notes.push_back({kUploadPinXattr, {encode(UploadPin{pin->version, pin->ino})}});
  }
  const std::string partial = partial_path(call.path, upload_id(call, terms, notes));
  TransferOptions options;
  options.mode = late_mode ? 0600 : given.mode;
  options.given = given.attributes;
  options.lock = call.lock;
  Task<Result<PartialFile>> making = length == 0
                                         ? store_empty(call, terms, *pin, options)
                                         : make_partial(call, partial, terms, notes, options);
  const Result<PartialFile> file = DFS_AWAIT(std::move(making));
  if (!file) co_return refusal(file.error(), *pin);
  HttpResponse response = tus_response(201, file->offset());
  response.headers.emplace_back(
      "Location", call.request->prefix + upload_location(partial, terms, file->info.ino));
  co_return response;
}

Answered show_upload(Call call) {
  DFS_AWAIT_VALUE(const PartialFile file, find_upload(call));
  HttpResponse response = tus_response(200, file.offset());
  response.headers.emplace_back("Upload-Length", std::to_string(file.terms.length));
  if (file.complete) call.path = join_path(parent_path(call.path), file.terms.name);
  const Result<std::string> metadata = DFS_AWAIT(upload_xattr(call, kUploadMetadataXattr));
  // The mode of a complete file may forbid reading.
  if (!metadata && metadata.code() != Code::denied) co_return metadata.error();
  // Anybody who may write the file can set the attribute.
  if (metadata && !metadata->empty() && metadata->size() <= kUploadMetadataBytesMax &&
      is_field("Upload-Metadata", *metadata)) {
    response.headers.emplace_back("Upload-Metadata", *metadata);
  }
  co_return response;
}

// Stores the body piece by piece. So a broken connection loses at most one piece.
Answered continue_upload(Call call) {
  if (const auto refused = refusal_of_type(*call.request)) co_return *refused;
  DFS_CO_VALUE(uint64_t offset,
               number_in(call.request->header("upload-offset"), "Upload-Offset", kFileBytesMax));
  DFS_AWAIT_VALUE(PartialFile file, find_upload(call));
  if (offset != file.offset()) {
    const std::string stored = std::to_string(file.offset());
    co_return Error{Code::conflict, "the upload continues at byte " + stored, {{"offset", stored}}};
  }
  RequestBody& body = *call.request->body;
  const Error too_long{Code::too_large, "the body goes beyond the Upload-Length"};
  const uint64_t length = file.terms.length;
  if (body.size() != RequestBody::kUnknownSize && body.size() > length - offset) co_return too_long;
  if (file.complete) {
    const std::string more = DFS_AWAIT(body.read(1));
    if (!more.empty()) co_return too_long;
    co_return tus_response(204, offset);
  }
  if (is_conditional(*call.request)) {
    DFS_AWAIT_VALUE(const Pin pin, pin_of_upload(call));
    if (!pin.conditional) {
      co_return Error{Code::invalid,
                      "this upload has begun without a condition; begin another one, and send the "
                      "condition with its POST"};
    }
  }
  const auto memory = DFS_AWAIT(
      take_upload_memory(*call.uploads, call.session->bus, call.session->party_of(*call.request)));
  const uint64_t piece_bytes =
      std::min(kPieceBytesMax, std::bit_floor(static_cast<uint64_t>(memory->bytes()) / 2));
  TransferOptions options;
  obey_default_encryption(call, options);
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
  if (offset == length) {
    DFS_AWAIT_VALUE(const Pin pin, pin_of_upload(call));
    const Result<void> named = DFS_AWAIT(complete_upload(call, file.terms, pin));
    if (!named) co_return refusal(named.error(), pin);
  }
  HttpResponse response = tus_response(204, offset);
  if (copies != UINT32_MAX) response.headers.emplace_back("X-ZDFS-Copies", std::to_string(copies));
  co_return response;
}

// The file of a complete upload stays: it may have replaced another one.
Answered cancel_upload(Call call) {
  const Result<PartialFile> file = DFS_AWAIT(find_upload(call));
  if (!file && file.code() != Code::conflict) co_return file.error();
  if (!file || !file->complete) DFS_AWAIT_OK(call.client().remove(Remove{call.path}, call.lock));
  co_return HttpResponse{204};
}

}  // namespace dfs::gateway
