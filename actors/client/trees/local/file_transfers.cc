#include "actors/client/trees/local/file_transfers.h"

#include "actors/client/local_files.h"
#include "actors/client/trees/local/on_pool.h"

namespace dfs::trees {

namespace {

// What the pool prepares for one put.
struct Opened {
  LocalSource file;
  ResumeOptions resume = {};
  uint32_t umask = 0;  // for a stream, which has no mode
};

// What the pool prepares for one get.
struct Created {
  std::shared_ptr<Sink> sink;
  ResumeOptions resume;
};

// What the pool reads of a file that goes together with others.
struct TinyFile {
  Blob content;
  LocalAttributes attributes;
  Unkept unkept;
};
using TinyFiles = std::vector<TinyFile>;

// A file, and how many bytes it may have.
using BoundedFile = std::pair<std::string, uint64_t>;

Result<std::string> whole_content(Source& source, const BoundedFile& file) {
  const Error changed{Code::local_changed, file.first + " has grown or changed"};
  if (source.size() > file.second) return changed;
  if (const std::string* const known = source.content()) return *known;
  std::string content(source.size(), '\0');
  DFS_VALUE(const size_t got, source.read(0, content.data(), content.size()));
  if (got != content.size()) return changed;
  DFS_CHECK(source.unchanged());
  return content;
}

Result<TinyFiles> read_together(const std::vector<BoundedFile>& wanted, SourceOptions how) {
  TinyFiles files;
  files.reserve(wanted.size());
  for (const BoundedFile& file : wanted) {
    DFS_VALUE(LocalSource opened, open_local(file.first, how));
    DFS_VALUE(std::string content, whole_content(*opened.source, file));
    files.push_back({{std::move(content)}, std::move(opened.attributes), opened.unkept});
  }
  return files;
}

// Tells the order of a journal whose transfer ends without success, also by a cancellation.
class JournalGuard {
 public:
  JournalGuard(const TransferOrder& order, const Places& file, std::shared_ptr<Journal> journal)
      : order_(order), file_(file), journal_(std::move(journal)) {}
  JournalGuard(const JournalGuard&) = delete;
  JournalGuard& operator=(const JournalGuard&) = delete;
  ~JournalGuard() {
    if (journal_ != nullptr && order_.unfinished) order_.unfinished(file_, journal_);
  }
  void succeed() { journal_ = nullptr; }

 private:
  const TransferOrder& order_;
  const Places file_;
  std::shared_ptr<Journal> journal_;
};

// Mode and time are those of the content that arrives. `more` was read a moment before, so the
// content may have another owner by now. A setuid bit of that owner must not travel.
LocalAttributes attributes_of(const InodeInfo& info, AttributeChoice choice, LocalAttributes more,
                              bool same_owner) {
  const LocalAttributes own = AttributeBridge::mode_and_time(FileType::file, told_in(info, choice));
  more.mode = travelling_mode(FileType::file, *own.mode, same_owner);
  more.mode_if_new = own.mode_if_new;
  more.modified_ns = own.modified_ns;
  return more;
}

}  // namespace

Task<Result<void>> FileTransfers::remove_if_link(std::string path) {
  const Result<InodeInfo> there = DFS_AWAIT(job_.stat(path));
  if (!there && there.code() != Code::not_found) co_return there.error();
  if (!there || there->type != FileType::link) co_return Result<void>();
  Remove request{path};
  request.expected_ino = there->ino;
  DFS_AWAIT_OK(job_.client.remove(request, order_.transfer.lock));
  co_return Result<void>();
}

Task<Result<TransferReport>> FileTransfers::put(const Move& move, TransferOptions options) {
  const SourceOptions how{attributes_.choice.all, order_.may_change};
  const auto open = [file = Places(move), how, stream = order_.source, resume = options.resume,
                     add_journal = order_.resume]() -> Result<Opened> {
    Opened opened{{stream}, resume};
    if (stream == nullptr) {
      DFS_VALUE(opened.file, open_local(file.local, how));
      const bool resumable = opened.file.source->size() >= kResumableBytesMin && !how.may_change;
      if (resumable && add_journal) add_journal(file, opened.resume);
    }
    if (!opened.file.attributes.mode) opened.umask = process_umask();
    return opened;
  };
  DFS_AWAIT_VALUE(Opened opened, on_pool<Opened>(job_.client.bus(), open));
  if (move.over_link) DFS_AWAIT_OK(remove_if_link(move.remote));
  attributes_.count(opened.file.unkept);
  Told told{0666, true, {.umask = opened.umask}};
  if (opened.file.attributes.mode) {
    told = DFS_AWAIT(attributes_.told(FileType::file, std::move(opened.file.attributes)));
  }
  options.mode = told.mode;
  options.given = std::move(told.given);
  options.resume = std::move(opened.resume);
  JournalGuard guard(order_, move, options.resume.journal);
  DFS_AWAIT_VALUE(TransferReport report,
                  job_.client.put(std::move(opened.file.source), move.remote, std::move(options)));
  guard.succeed();
  attributes_.count(report);
  co_return report;
}

Task<Result<std::vector<TransferReport>>> FileTransfers::put_together(
    std::span<const Move* const> moves, const TransferOptions* pack) {
  std::vector<BoundedFile> paths;
  paths.reserve(moves.size());
  for (const Move* move : moves)
    paths.emplace_back(move->local, pack ? move->bytes : kInlineBytesMax);
  const SourceOptions how{attributes_.choice.all, order_.may_change};
  auto read = [paths = std::move(paths), how] { return read_together(paths, how); };
  DFS_AWAIT_VALUE(TinyFiles tiny, on_pool<TinyFiles>(job_.client.bus(), std::move(read)));
  std::vector<SmallFile> files;
  files.reserve(moves.size());
  for (size_t i = 0; i < moves.size(); ++i) {
    Told told = DFS_AWAIT(attributes_.told(FileType::file, std::move(tiny[i].attributes)));
    files.push_back(
        {moves[i]->remote, 0, told.mode, std::move(tiny[i].content), std::move(told.given)});
  }
  Client& client = job_.client;
  auto putting = pack ? client.put_packed(std::move(files), *pack)
                      : client.put_small(std::move(files), order_.transfer.lock);
  DFS_AWAIT_VALUE(std::vector<TransferReport> reports, std::move(putting));
  for (size_t i = 0; i < moves.size(); ++i) {
    attributes_.count(tiny[i].unkept);
    attributes_.count(reports[i]);
  }
  co_return reports;
}

Task<Result<TransferReport>> FileTransfers::get(const Move& move, TransferOptions options,
                                                bool in_tree) {
  if (order_.sink != nullptr) {
    co_return DFS_AWAIT(job_.client.get(move.remote, order_.sink, std::move(options)));
  }
  const AttributeChoice choice = attributes_.choice;
  Told seen;
  LocalAttributes more;
  if (choice.all) {
    DFS_AWAIT_VALUE(seen, read_all_told(job_, move.remote, options.at));
    more = DFS_AWAIT(attributes_.local(FileType::file, seen));
  }
  const auto unkept = std::make_shared<Unkept>();
  FileSinkOptions how{.resume = options.resume.wanted};
  how.attributes = [choice, more, uid = seen.given.uid,
                    gid = seen.given.gid](const InodeInfo& info) {
    return attributes_of(info, choice, more, info.uid == uid && info.gid == gid);
  };
  how.unkept = [unkept](const Unkept& what) { *unkept |= what; };
  const auto create = [file = Places(move), how = std::move(how), in_tree, resume = options.resume,
                       add_journal = order_.resume]() -> Result<Created> {
    Created created{nullptr, resume};
    if (add_journal) add_journal(file, created.resume);
    const bool begun = !in_tree && created.resume.journal && created.resume.journal->read();
    FileSinkOptions own = how;
    own.part = in_tree ? PartFile::apart : begun ? PartFile::taken_over : PartFile::if_free;
    created.sink = file_sink(file.local, std::move(own));
    return created;
  };
  DFS_AWAIT_VALUE(Created created, on_pool<Created>(job_.client.bus(), create));
  options.resume = std::move(created.resume);
  // A second copy on this machine would help nobody.
  if (options.cache == CacheUse::fill) options.cache = CacheUse::read;
  JournalGuard guard(order_, move, options.resume.journal);
  DFS_AWAIT_VALUE(TransferReport report,
                  job_.client.get(move.remote, std::move(created.sink), std::move(options)));
  guard.succeed();
  attributes_.count(*unkept);
  co_return report;
}

}  // namespace dfs::trees
