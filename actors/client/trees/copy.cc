#include "actors/client/trees/copy.h"

#include <algorithm>
#include <condition_variable>
#include <iterator>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <thread>
#include <utility>
#include <vector>

#include "actors/client/trees/in_place.h"
#include "actors/client/trees/target.h"
#include "cli/commands/many_steps.h"
#include "cli/commands/walking.h"

namespace dfs::cli {

namespace {

constexpr size_t kPage = 2048;  // entries that wait to be copied while the next ones are looked for
// Files in one request, and requests under way: a head is at work on each request for a few
// milliseconds, and on all of them for no longer than others can wait.
constexpr size_t kFilesAtOnce = 250;
constexpr size_t kCopiesUnderWay = 4;
static_assert(kFilesAtOnce <= kCopiesPerCommitMax);
// Entries that are worth a round of requests: fewer than one page of a listing brings, so that they
// are copied while the head looks for the next one.
constexpr size_t kWorthCopying = 3 * kFilesAtOnce;
static_assert(kWorthCopying < kListEntriesMax);

// The same content, so that a copy would only make another version.
bool has_content(const InodeInfo& there, const InodeInfo& wanted) {
  if (is_special(wanted.type)) return there.type == wanted.type && there.device == wanted.device;
  if (there.type != FileType::file || there.size != wanted.size) return false;
  if (there.ino == wanted.ino && there.version == wanted.version) return true;
  if (wanted.object != 0 && there.object == wanted.object) return true;
  return there.crc32c_known && wanted.crc32c_known && there.crc32c == wanted.crc32c;
}

Result<bool> may_leave(Context& context, const TreeCopy& copy) {
  auto wanted = context.stat(copy.from, copy.at);
  if (!wanted) return wanted.error();
  auto there = context.stat(copy.to, Moment());
  if (there) return has_content(*there, *wanted);
  if (there.code() == Code::not_found) return false;
  return there.error();
}

Result<std::string> real_source(Context& context, const TreeCopy& copy) {
  return context.session().run<std::string>(
      [&](Client& client) { return real_place_at(client, copy.from, copy.at); });
}

struct FilePair {
  std::string from;
  std::string to;
  InodeInfo info = {};  // of `from`
};

void tell(Context& context, const FilePair& pair, const CopiedFile* copied,
          const Receipt* receipt) {
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("path", pair.from).add("to", pair.to);
    if (copied == nullptr) return context.print(line.add("dry_run", true).str());
    line.add("bytes", copied->size).add("version", copied->version);
    line.add("created", copied->created);
    return context.print(line.raw("receipt", to_json(*receipt)).str());
  }
  context.print((copied != nullptr ? "copied " : "would copy ") + Context::shown(pair.from) +
                (pair.from == pair.to ? "" : " to " + Context::shown(pair.to)));
}

// Copies files in one step. Where that cannot be it tries each half, until it is known what is
// wrong with which.
class FileCopier {
 public:
  FileCopier(Context& context, const TreeCopy& copy, CopyCounts& counts, Outage& outage)
      : context_(context), copy_(copy), counts_(counts), outage_(outage) {}

  // From now on, a copy replaces a link at its name and follows none. `real_from` is what
  // real_source() returned.
  void stay_in_place(std::string real_from) { real_from_ = std::move(real_from); }

  void copy(std::span<const FilePair> pairs) {
    const Instant begun = steady_now();
    const auto copied = ask(pairs);
    if (copied) return settle(pairs, *copied);
    if (copied.code() == Code::unsupported) return copy_one_by_one(pairs);
    const bool alone = pairs.size() == 1;
    if (alone || copied.error().cause.contains("service")) {
      counts_.failed += pairs.size();
      if (outage_.counts(copied.error(), begun)) {
        context_.fail(pairs.front().from, copied.error());
      }
      return;
    }
    copy(pairs.first(pairs.size() / 2));
    if (!outage_.over()) copy(pairs.subspan(pairs.size() / 2));
  }

 private:
  Result<CopyFilesReply> ask(std::span<const FilePair> pairs) {
    CopyFiles request;
    request.at = copy_.at;
    request.whole = copy_.whole || copy_.keep_same;
    for (const FilePair& pair : pairs) request.copies.push_back({source_of(pair), pair.to});
    return context_.session().run<CopyFilesReply>([&](Client& client) {
      if (real_from_.empty()) return client.copy_files(std::move(request), copy_.lock);
      return copy_files_in_place(client, std::move(request), copy_.lock);
    });
  }

  std::string source_of(const FilePair& pair) const {
    return real_from_.empty() ? pair.from : real_from_ + pair.from.substr(copy_.from.size());
  }

  // For heads of release 0.1.0, which know no other way, while a cluster is being upgraded.
  void copy_one_by_one(std::span<const FilePair> pairs) {
    do_steps(outage_, pairs.size(), context_.options.jobs, [&](size_t i) {
      const Instant begun = steady_now();
      CopyFile request;
      request.from = pairs[i].from;
      request.to = pairs[i].to;
      request.at = copy_.at;
      const auto copied = context_.session().run<CopyFileReply>(
          [&](Client& client) { return client.copy(request, copy_.lock); });
      if (copied) {
        const CopiedFile one{copied->ino, copied->version, copied->size, copied->created};
        return settle(pairs.subspan(i, 1), {{one}, copied->receipt});
      }
      ++counts_.failed;
      if (outage_.counts(copied.error(), begun)) context_.fail(pairs[i].from, copied.error());
    });
  }

  void settle(std::span<const FilePair> pairs, const CopyFilesReply& reply) {
    outage_.moved();
    for (size_t i = 0; i < pairs.size() && i < reply.files.size(); ++i) {
      ++counts_.files;
      counts_.bytes += reply.files[i].size;
      const bool tells = context_.json() || copy_.tells_each;
      if (tells) tell(context_, pairs[i], &reply.files[i], &reply.receipt);
    }
  }

  Context& context_;
  const TreeCopy& copy_;
  CopyCounts& counts_;
  Outage& outage_;
  std::string real_from_;
};

// One copy of a tree: the walk through it collects entries, and a thread copies them page by page.
class BelowCopier {
 public:
  BelowCopier(Context& context, const TreeCopy& copy, CopyCounts& counts)
      : context_(context),
        copy_(copy),
        counts_(counts),
        whole_(copy.whole || copy.keep_same),
        attributes_(context, {whole_, whole_}),
        outage_(context),
        target_(remote_target(context, attributes_, outage_)),
        files_(context, copy, counts, outage_) {}

  void run(const InodeInfo& root, std::string real_from);

 private:
  // A directory that is not done yet.
  struct Open {
    PlacedDirectory placed;
    InodeInfo info;
    std::string from;
    std::string seen = {};  // the last name that was looked for in the one that is there
  };
  struct Page {
    std::vector<Open> made;                                   // directories to make
    std::map<std::string, std::vector<FilePair>> files = {};  // by directory
    std::vector<PlacedLink> links = {};
    std::vector<std::string> left = {};  // directories of which all was seen
    size_t entries = 0;
  };

  bool visit(const Found& found);
  void copy_pages();
  void make_directories(std::vector<Open>& made);
  void copy_files(Page& page);
  void copy_links(std::vector<PlacedLink> links);
  void copy_page(Page& page);
  Told told_of(const Open& directory);
  // Takes out the files that are to stay as they are there, of pairs in one directory.
  void drop_same(Open& directory, std::vector<FilePair>& pairs);
  std::string target_of(const std::string& path) const {
    const std::string below = Found{path, {}, {}}.below(copy_.from);
    return below.empty() ? copy_.to : join_path(copy_.to, below);
  }

  Context& context_;
  const TreeCopy& copy_;
  CopyCounts& counts_;
  const bool whole_;
  FileAttributes attributes_;
  Outage outage_;
  std::unique_ptr<TreeTarget> target_;
  FileCopier files_;
  std::map<std::string, Open> open_;  // by the path in the target; of copy_page() alone
  std::mutex mutex_;                  // of what follows
  std::condition_variable changed_;
  Page page_;          // collected by the walk, taken by copy_pages()
  size_t wanted_ = 1;  // entries, for copy_pages() to take them
  bool walked_ = false;
};

bool BelowCopier::visit(const Found& found) {
  const std::string to = target_of(found.path);
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return page_.entries < kPage; });
  if (found.directory()) {
    Open& made = page_.made.emplace_back();
    made.placed.path = to;
    made.info = found.info;
    made.from = found.path;
  } else if (found.info.type == FileType::link) {
    Told told = attributes_.told(found.info, {});
    if (!whole_) told.given = {};
    page_.links.push_back({to, found.info.target, std::move(told)});
  } else {
    page_.files[parent_path(to)].push_back({found.path, to, found.info});
  }
  if (++page_.entries >= wanted_) changed_.notify_all();
  return !outage_.over();
}

// The top directory is made while its entries are looked for.
void BelowCopier::copy_pages() {
  for (bool more = true; more;) {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [this] { return walked_ || page_.entries >= wanted_; });
    more = !walked_;
    wanted_ = kWorthCopying;
    Page page = std::exchange(page_, Page());
    lock.unlock();
    changed_.notify_all();
    copy_page(page);
  }
}

Told BelowCopier::told_of(const Open& directory) {
  const auto more = attributes_.more_of(directory.from, copy_.at);
  if (!more) context_.fail(directory.from, more.error());
  Told told = attributes_.told(directory.info, more ? *more : MoreAttributes());
  if (!whole_) told.given = {};
  return told;
}

void BelowCopier::make_directories(std::vector<Open>& made) {
  std::vector<PlacedDirectory> directories(made.size());
  do_steps(outage_, made.size(), requests_at_once(context_), [&](size_t i) {
    directories[i] = {made[i].placed.path, told_of(made[i])};
  });
  if (!copy_.dry_run && !target_->make(directories)) ++counts_.failed;
  for (size_t i = 0; i < made.size(); ++i) {
    const std::string path = made[i].placed.path;
    made[i].placed = std::move(directories[i]);
    open_.emplace(path, std::move(made[i]));
  }
}

void BelowCopier::drop_same(Open& directory, std::vector<FilePair>& pairs) {
  std::map<std::string, InodeInfo> there;
  const std::string last = base_name(pairs.back().to);
  for (bool more = true; more && directory.seen < last && !outage_.over();) {
    auto page = list_page_at(context_, Moment(), directory.placed.path, directory.seen);
    if (page.code() == Code::not_found) return;
    if (!page) return (void)context_.fail(directory.placed.path, page.error());
    more = page->more && !page->entries.empty();
    for (ListEntry& entry : page->entries) {
      if (entry.name > last) more = false;
      if (entry.name <= last) there.emplace(std::move(entry.name), std::move(entry.info));
    }
    directory.seen = more ? there.rbegin()->first : last;
  }
  std::erase_if(pairs, [&](const FilePair& pair) {
    const auto found = there.find(base_name(pair.to));
    if (found == there.end()) return false;
    if (copy_.keep_there) return true;
    const bool same = has_content(found->second, pair.info);
    if (same) ++counts_.same;
    return same;
  });
}

void BelowCopier::copy_files(Page& page) {
  std::vector<FilePair> all;
  for (auto& [directory, pairs] : page.files) {
    const auto open = open_.find(directory);
    const bool old = open != open_.end() && !open->second.placed.is_new;
    if ((copy_.keep_same || copy_.keep_there) && old) drop_same(open->second, pairs);
    std::move(pairs.begin(), pairs.end(), std::back_inserter(all));
  }
  if (copy_.dry_run) {
    counts_.files += all.size();
    for (const FilePair& pair : all) tell(context_, pair, nullptr, nullptr);
    return;
  }
  const std::span<const FilePair> files = all;
  do_steps(outage_, (all.size() + kFilesAtOnce - 1) / kFilesAtOnce, kCopiesUnderWay, [&](size_t i) {
    const size_t begin = i * kFilesAtOnce;
    files_.copy(files.subspan(begin, std::min(kFilesAtOnce, files.size() - begin)));
  });
}

void BelowCopier::copy_links(std::vector<PlacedLink> links) {
  if (copy_.keep_there) {
    std::erase_if(links, [&](const PlacedLink& link) { return context_.stat(link.path).ok(); });
  }
  if (copy_.dry_run) {
    for (const PlacedLink& link : links) tell(context_, {link.path, link.path}, nullptr, nullptr);
    counts_.files += links.size();
    return;
  }
  const uint64_t made = target_->link(links);
  counts_.files += made;
  counts_.failed += links.size() - made;
}

void BelowCopier::copy_page(Page& page) {
  make_directories(page.made);
  for (auto& [directory, pairs] : page.files) {
    if (target_->is_cut_off(directory)) counts_.failed += pairs.size();
  }
  std::erase_if(page.files, [&](const auto& each) { return target_->is_cut_off(each.first); });
  counts_.failed += std::erase_if(
      page.links, [&](const PlacedLink& link) { return target_->is_cut_off(link.path); });
  copy_files(page);
  copy_links(std::move(page.links));
  std::vector<PlacedDirectory> done;
  for (const std::string& path : page.left) {
    auto open = open_.extract(path);
    if (open.empty()) continue;
    PlacedDirectory& placed = open.mapped().placed;
    if (whole_ || (placed.told.mode & 0700) != 0700) done.push_back(std::move(placed));
  }
  if (!copy_.dry_run) target_->finish(done);
}

void BelowCopier::run(const InodeInfo& root, std::string real_from) {
  files_.stay_in_place(std::move(real_from));
  WalkRules rules;
  // A copy of a directory into itself has no end.
  rules.keep = [&](const Found& found) { return !copy_.at.is_now() || found.path != copy_.to; };
  TreeWalk walk(
      [&](const std::string& directory, const std::string& after) {
        return list_page_at(context_, copy_.at, directory, after);
      },
      std::move(rules), context_.options.jobs);
  WalkVisitor visitor;
  visitor.visit = [&](const Found& found) { return visit(found); };
  visitor.leave = [&](const Found& found) {
    const std::scoped_lock lock(mutex_);
    page_.left.push_back(target_of(found.path));
    return !outage_.over();
  };
  visitor.failed = [&](const Found& directory, const Error& error) {
    ++counts_.failed;
    context_.fail(directory.path, error);
    return exit_code_of(error.code) != kExitUnavailable && !outage_.over();
  };
  {
    const std::jthread copying([this] { copy_pages(); });
    walk.run(Found{copy_.from, base_name(copy_.from), root}, visitor);
    const std::scoped_lock lock(mutex_);
    walked_ = true;
    changed_.notify_all();
  }
  attributes_.tell();
}

}  // namespace

void copy_one(Context& context, const TreeCopy& copy, CopyCounts& counts) {
  if (copy.keep_there && context.stat(copy.to, Moment())) return;
  if (copy.keep_same) {
    const auto same = may_leave(context, copy);
    if (!same) {
      ++counts.failed;
      return (void)context.fail(copy.from, same.error());
    }
    if (*same) return (void)++counts.same;
  }
  const FilePair pair{copy.from, copy.to};
  if (copy.dry_run) {
    ++counts.files;
    return tell(context, pair, nullptr, nullptr);
  }
  Outage outage(context);
  FileCopier copier(context, copy, counts, outage);
  if (copy.in_place) {
    const auto from = real_source(context, copy);
    if (!from) {
      ++counts.failed;
      return (void)context.fail(copy.from, from.error());
    }
    copier.stay_in_place(*from);
  }
  copier.copy({&pair, 1});
}

void copy_link(Context& context, const TreeCopy& copy, const std::string& target,
               CopyCounts& counts) {
  if (copy.keep_there && context.stat(copy.to).ok()) return;
  Result<void> made;
  if (!copy.dry_run) {
    const bool whole = copy.whole || copy.keep_same;
    FileAttributes attributes(context, {});
    Outage outage(context);
    PlacedLink link{copy.to, target};
    const auto info = whole ? context.stat(copy.from, copy.at) : Result<InodeInfo>(InodeInfo());
    if (whole && info) link.told = attributes.told(*info, {});
    made = remote_target(context, attributes, outage)->link_one(link);
  }
  if (!made) {
    ++counts.failed;
    return (void)context.fail(copy.from, made.error());
  }
  ++counts.files;
  if (copy.dry_run) return tell(context, {copy.from, copy.to}, nullptr, nullptr);
  if (!context.json()) return;
  JsonLine line;
  line.add("command", context.command).add("path", copy.from).add("to", copy.to);
  context.print(line.add("target", target).str());
}

void copy_below(Context& context, const TreeCopy& copy, CopyCounts& counts) {
  const auto root = context.stat(copy.from, copy.at);
  const auto from = root ? real_source(context, copy) : Result<std::string>(root.error());
  if (!from) {
    ++counts.failed;
    return (void)context.fail(copy.from, from.error());
  }
  BelowCopier(context, copy, counts).run(*root, *from);
}

std::string counts_text(const CopyCounts& counts) {
  std::string text = counted(counts.files, "file") + ", " + human_bytes(counts.bytes);
  if (counts.same != 0) text += ", " + counted(counts.same, "file") + " had the content already";
  if (counts.failed != 0) text += ", " + std::to_string(counts.failed) + " failed";
  return text;
}

}  // namespace dfs::cli
