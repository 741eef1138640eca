#include <algorithm>
#include <span>

#include "actors/monitor/content/file_target.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/content/sharing_rule.h"
#include "actors/monitor/content/table_objects.h"
#include "actors/monitor/rows/read_ahead.h"
#include "actors/monitor/tree/given.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/under_locks.h"
#include "actors/monitor/tree/whole_rows.h"

namespace dfs {

namespace {

struct Original {
  InodeRow inode;
  std::vector<Xattr> xattrs;
};

Result<Original> find_source(Rows& then, const CopyFile& request, const Requester& who) {
  auto found = find(then, request.from, who);
  if (!found) return found.error();
  DFS_CHECK(check_no_link(found->inode.type, request.from));
  if (found->inode.type == FileType::directory) {
    return error_at(Code::is_directory, "a directory is not copied as a file", request.from);
  }
  DFS_CHECK(check_rights(who, found->inode, kMayRead, request.from));
  DFS_CHECK(check_content_kept(found->inode, request.from));
  auto xattrs = then.get<XattrRow>(keys::xattrs(found->ino));
  if (!xattrs) return xattrs.error();
  return Original{std::move(found->inode), xattrs->value_or(XattrRow()).xattrs};
}

// Where the originals are looked for: in the rows of now, or in those of then, which the copies of
// one request share.
class Originals {
 public:
  Originals(VersionedRows& rows, const Moment& at) : rows_(rows), at_(at) {}

  Result<Rows*> rows_with(const std::string& path) {
    if (at_.is_now()) return &rows_;
    const auto moment = moment_in_log(rows_, at_, path);
    if (!moment) return moment.error();
    if (!then_) then_.emplace(rows_.table(), *moment, rows_.index() - 1);
    DFS_CHECK(then_->check_known(path));
    return &*then_;
  }

  Result<Original> find(const CopyFile& request) {
    const auto rows = rows_with(request.from);
    if (!rows) return rows.error();
    DFS_VALUE(Original original, find_source(**rows, request, rows_.requester()));
    if (then_ && rows_.level() >= kSafeDefaultsLevel) {
      DFS_CHECK(then_->check_whole(rows_.requester()));
    }
    return original;
  }

 private:
  VersionedRows& rows_;
  const Moment& at_;
  std::optional<WholeRows> then_;
};

// The pool of the directory of a copy: asked once for each directory when copies come in its order.
class TargetPools {
 public:
  explicit TargetPools(VersionedRows& rows) : rows_(rows) {}

  Result<std::string> name(const std::string& path) {
    std::string directory = path.substr(0, path.rfind('/') + 1);
    if (directory != directory_) {
      DFS_VALUE(name_, pool_for(rows_, path));
      directory_ = std::move(directory);
    }
    return name_;
  }

  Result<bool> encrypts(const std::string& path) {
    DFS_VALUE(const std::string own, name(path));
    DFS_VALUE(const auto pool, rows_.get<PoolRow>(keys::pool(own.empty() ? kDefaultPool : own)));
    return pool && pool->key != 0;
  }

 private:
  VersionedRows& rows_;
  std::string directory_;
  std::string name_;
};

// What is not encrypted stays out of encrypted pools; its bytes would have to be.
Result<void> check_pool(TargetPools& pools, const CopyFile& request, const InodeRow& source) {
  if (source.encrypted || source.size == 0) return {};
  const auto encrypted = pools.encrypts(request.to);
  if (!encrypted) return encrypted.error();
  if (!*encrypted) return {};
  return Error{Code::conflict,
               shown(request.from) + " is not encrypted, and " + shown(request.to) +
                   " goes to an encrypted pool: read it and put it there (dfsctl cat FROM | dfsctl "
                   "put - TO)",
               {{"path", request.to}}};
}

bool names(const std::optional<InodeRow>& inode, ObjectId object) {
  return inode && std::any_of(inode->slices.begin(), inode->slices.end(),
                              [&](const Slice& slice) { return slice.object == object; });
}

// Versions of another file, or of this one anew, begin to name the objects (expire_history.cc).
Result<void> count_copies(VersionedRows& rows, const FileTarget& target, const InodeRow& source) {
  for (const ObjectId id : objects_in(source.slices)) {
    if (names(target.existing, id)) continue;
    auto object = rows.require<ObjectRow>(keys::object(id));
    if (!object) return object.error();
    ++object->copies;
    rows.put(keys::object(id), std::move(*object));
  }
  return {};
}

// The mode of a copy is as well known as that of its original.
Result<void> set_mode_known(VersionedRows& rows, Ino ino, bool known) {
  auto inode = rows.require<InodeRow>(keys::inode(ino));
  if (!inode) return inode.error();
  if (inode->mode_known == known) return {};
  inode->mode_known = known;
  rows.put(keys::inode(ino), std::move(*inode));
  return {};
}

// What the copies of one request share.
struct CopyContext {
  CopyContext(VersionedRows& rows, const Moment& at)
      : originals(rows, at), pools(rows), sharing(rows) {}
  Originals originals;
  TargetPools pools;
  SharingRule sharing;
};

// The refusal names both paths, so the client knows which bytes it must copy.
Result<void> check_sharing(CopyContext& context, const CopyFile& request, const InodeRow& source) {
  DFS_VALUE(const std::string pool, context.pools.name(request.to));
  Result<void> checked = context.sharing.check(source, source.slices, pool, request.to);
  if (!checked) checked.error().cause["from"] = request.from;
  return checked;
}

std::string_view directory_part(std::string_view path) {
  return path.substr(0, path.rfind('/') + 1);
}
std::string_view name_part(std::string_view path) {
  return path.substr(path.rfind('/') + 1);
}

// The first of these copies, and those after it that come from the same directory.
std::span<const FileCopy> first_run(std::span<const FileCopy> copies) {
  const std::string_view directory = directory_part(copies.front().from);
  size_t count = 1;
  while (count < copies.size() && directory_part(copies[count].from) == directory) ++count;
  return copies.first(count);
}

// Reads the rows that such a run needs, if its names are in order.
Result<void> read_run_ahead(VersionedRows& rows, Originals& originals,
                            std::span<const FileCopy> run) {
  const FileCopy& first = run.front();
  const FileCopy& last = run.back();
  const auto target = find_place(rows, first.to, rows.requester());
  if (!target) return target.error();
  DFS_CHECK(read_entries_ahead(rows, target->parent, target->name, name_part(last.to), run.size()));
  DFS_CHECK(rows.read_ahead(keys::fence(first.to), keys::fence(last.to), run.size()));

  const auto found = originals.rows_with(first.from);
  if (!found) return found.error();
  Rows& then = **found;
  const auto source = find_place(then, first.from, rows.requester());
  if (!source) return source.error();
  DFS_CHECK(
      read_entries_ahead(then, source->parent, source->name, name_part(last.from), run.size()));
  std::vector<Ino> inos;
  for (const FileCopy& each : run) {
    const auto entry = then.get<EntryRow>(keys::entry(source->parent, name_part(each.from)));
    if (entry && *entry) inos.push_back((*entry)->ino);
  }
  return read_inodes_ahead(then, inos);
}

struct Copied {
  FileVersion made;
  uint64_t size = 0;
  bool created = false;
};

// `whole`: with all that the original has, as far as it may be given.
Result<Copied> copy(VersionedRows& rows, CopyContext& context, const CopyFile& request,
                    bool whole) {
  DFS_CHECK(check_within(rows.requester(), request.from));
  auto original = context.originals.find(request);
  if (!original) return original.error();
  InodeRow* const source = &original->inode;
  const auto fence = pass_locks(rows, request.under, {{request.to}}, request.fence);
  if (!fence) return fence.error();
  auto target = find_target(rows, request.to, *fence, request.expected_version);
  if (!target) return target.error();
  if (!target->is_new()) DFS_CHECK(check_regular(source->type, request.from));
  // A file that is one hole has no bytes. Heads of earlier levels refuse it all the same.
  const bool is_hole = source->sliced && source->slices.empty() && source->content.bytes.empty();
  if (rows.level() >= kSafeDefaultsLevel) {
    DFS_CHECK(check_sharing(context, request, *source));
  } else if (!is_hole || rows.level() < kServersLevel) {
    DFS_CHECK(check_pool(context.pools, request, *source));
  }
  DFS_CHECK(count_copies(rows, *target, *source));
  Copied copied{{}, source->size, target->is_new()};
  const GivenAttributes given = whole ? all_of(*source) : GivenAttributes();
  uint32_t mode = source->mode & (whole ? kModeBits : 0777);
  if (request.plain_mode) mode &= ~bits_of_list(source->acl);
  auto made = set_content(rows, std::move(*target), content_in(*source), mode, given, *fence);
  if (!made) return made.error();
  DFS_CHECK(context.sharing.note_copy(made->ino));
  copied.made = *made;
  const bool got_mode = copied.created || (whole && (made->left_out & kModeLeftOut) == 0);
  // Where the mode was given, give() has marked it as known.
  const bool marked = whole && source->mode_known && (made->left_out & kModeLeftOut) == 0;
  if (got_mode && !marked) DFS_CHECK(set_mode_known(rows, made->ino, source->mode_known));
  const bool has_xattrs = !copied.created || !original->xattrs.empty();
  if (has_xattrs) replace_xattrs(rows, made->ino, std::move(original->xattrs));
  rows.note("file-committed", {{"path", request.to},
                               {"ino", std::to_string(made->ino)},
                               {"size", std::to_string(copied.size)},
                               {"version", std::to_string(made->version)},
                               {"copied_from", request.from}});
  return copied;
}

}  // namespace

Result<CopyFileReply> copy_file(VersionedRows& rows, const CopyFile& request) {
  CopyContext context(rows, request.at);
  const auto copied = copy(rows, context, request, false);
  if (!copied) return copied.error();
  const FileVersion& made = copied->made;
  return CopyFileReply{made.ino, made.version, copied->size, copied->created, rows.receipt()};
}

Result<CopyFilesReply> copy_files(VersionedRows& rows, const CopyFiles& request) {
  CopyFilesReply reply;
  CopyContext context(rows, request.at);
  size_t run_end = 0;
  for (const FileCopy& each : request.copies) {
    if (reply.files.size() == run_end) {
      const auto run = first_run(std::span(request.copies).subspan(run_end));
      run_end += run.size();
      // The copy itself reports what is wrong with a path.
      if (run.size() >= kWorthReadingAhead) (void)read_run_ahead(rows, context.originals, run);
    }
    CopyFile one;
    one.from = each.from;
    one.to = each.to;
    one.fence = request.fence;
    one.under = request.under;
    one.plain_mode = !request.whole;
    const auto copied = copy(rows, context, one, request.whole);
    if (!copied) return copied.error();
    const FileVersion& made = copied->made;
    reply.files.push_back({made.ino, made.version, copied->size, copied->created, made.left_out});
  }
  reply.receipt = rows.receipt();
  return reply;
}

}  // namespace dfs
