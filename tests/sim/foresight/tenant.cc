#include "tests/sim/foresight/tenant.h"

#include "messages/encoding/names.h"
#include "tests/sim/content.h"

namespace dfs::sim::foresight {

namespace {

constexpr mount::OpenMode kForWriting{false, true};

mount::MountSettings write_back_settings() {
  mount::MountSettings settings{.path = kVolume};
  settings.patience = std::chrono::seconds(20);
  settings.write_back = true;
  return settings;
}

}  // namespace

Tenant::Tenant(Stage& stage, Client& client, ForOthers others, Random random)
    : stage_(stage),
      others_(others),
      random_(random),
      kernel_(client.bus()),
      system_(client, kernel_, write_back_settings()) {
  mount::ChangeQueue& queue = system_.common().heads.queue;
  queue.on_refused = [this, next = queue.on_refused](const auto& lost, const Error& why) {
    stage_.findings.fault("the heads refuse a change of " + lost.front().path +
                          " that the mount has accepted: " + why.describe());
    next(lost, why);
  };
  queue.on_applied = [this, &queue, next = queue.on_applied](const mount::PendingChange& change,
                                                             const auto& reply, bool has_own_time) {
    stage_.count("queued: " + name_of(change.change.type));
    if (!change.pool.empty()) stage_.count("queued: in the pool " + change.pool);
    if (change.content_bytes() > kSmallWriteBytesMax) {
      stage_.count(queue.makes_packs(change.pool) ? "queued: a large file, in a pack"
                                                  : "queued: a large file, to the heads");
    }
    if (!reply.exhausted.empty()) stage_.count("queued: with the last room of a quota");
    next(change, reply, has_own_time);
  };
}

Done Tenant::start() {
  DFS_AWAIT_OK(system_.start());
  directory_ = former_directory_ = system_.root();
  co_return DFS_AWAIT(wander());
}

Task<void> Tenant::step() {
  const Result<void> done = DFS_AWAIT(change_something());
  ++stage_.findings.operations;
  if (done) co_return;
  ++stage_.findings.refused;
  stage_.count(std::string("refused at the call: ") + name_of(done.code()));
  if (is_stale(done.error())) directory_ = former_directory_ = system_.root();
}

// Without the files of the other client.
Task<Result<std::vector<ListEntry>>> Tenant::list(Ino directory) {
  DFS_AWAIT_VALUE(const auto reader, system_.open_directory(who_, directory));
  DFS_AWAIT_VALUE(const std::span<const ListEntry> page, reader->read(0));
  std::vector<ListEntry> entries(page.begin(), page.end());
  std::erase_if(entries, [](const ListEntry& entry) { return entry.name.starts_with("filler"); });
  co_return entries;
}

Done Tenant::wander() {
  if (others_ != ForOthers::none) {
    const uint32_t uid = kLocalUsers[random_.below(3)];
    who_.as = {true, uid, uid};
  }
  former_directory_ = std::exchange(directory_, system_.root());
  for (uint64_t depth = random_.between(random_.chance(0.1) ? 0 : 1, 3); depth > 0; --depth) {
    DFS_AWAIT_VALUE(std::vector<ListEntry> entries, list(directory_));
    std::erase_if(entries, [](const auto& each) { return each.info.type != FileType::directory; });
    if (entries.empty()) break;
    DFS_AWAIT_VALUE(const mount::InodeView next,
                    system_.look_up(who_, directory_, random_.pick(entries).name));
    directory_ = next.info.ino;
  }
  co_return Result<void>();
}

Done Tenant::change_something() {
  const uint64_t kind = random_.below(100);
  if (kind < 6) co_return DFS_AWAIT(wander());
  if (kind < 7) co_return DFS_AWAIT(sync());
  if (kind < 40) co_return DFS_AWAIT(create());
  if (kind < 46) {
    const bool is_link = kind < 42;
    MakeInode request{new_name(), who_.as, is_link ? FileType::link : FileType::directory, 0777};
    if (is_link) request.target = "target";
    DFS_AWAIT_VALUE(const mount::InodeView made, system_.make(who_, request));
    if (!is_link && random_.chance(0.5))
      former_directory_ = std::exchange(directory_, made.info.ino);
    co_return Result<void>();
  }
  DFS_AWAIT_VALUE(const std::vector<ListEntry> entries, list(directory_));
  if (entries.empty()) co_return Result<void>();
  ListEntry entry = random_.pick(entries);
  DFS_AWAIT_VALUE(const mount::InodeView found, system_.look_up(who_, directory_, entry.name));
  entry.info = found.info;
  if (kind < 68) co_return DFS_AWAIT(write(entry));
  if (kind < 78) co_return DFS_AWAIT(change_attributes(entry.info.ino));
  if (kind < 86) co_return DFS_AWAIT(move(entry));
  if (kind < 94) co_return DFS_AWAIT(remove(entry));
  if (entry.info.type != FileType::directory) {
    At name = new_name();
    if (random_.chance(0.5)) name.in = former_directory_;
    DFS_AWAIT_OK(system_.link(who_, entry.info.ino, name));
  }
  co_return Result<void>();
}

std::string Tenant::some_bytes(bool may_be_large) {
  const uint64_t kind = random_.below(100);
  const uint64_t size = kind < 50                    ? random_.between(1, 300)
                        : kind < 85 || !may_be_large ? random_.between(1000, 9000)
                        : kind < 99                  ? random_.between(60'000, 140'000)
                                                     : kPackedFileBytesMax;
  std::string bytes(size, '\0');
  Content{random_.next()}.fill(0, reinterpret_cast<uint8_t*>(bytes.data()), size);
  return bytes;
}

// `before`: the content of the file, if the programs know it.
Done Tenant::fill_and_close(mount::FileHandle& handle, std::optional<std::string> before,
                            bool is_empty) {
  const Ino ino = handle.file().ino();
  const std::string bytes = some_bytes(is_empty);
  const uint64_t size = handle.file().attributes().size;
  const bool appends = random_.chance(0.5);
  const uint64_t offset = appends ? size : random_.below(size + 1);
  Result<void> done = DFS_AWAIT(kernel_.write(handle, offset, bytes, appends));
  if (done && random_.chance(0.3)) done = DFS_AWAIT(change_attributes(ino));
  if (done) done = DFS_AWAIT(handle.close(0));
  if (!done) {
    // The program knows that its file has failed. Else the next sync of the mount would tell it.
    (void)DFS_AWAIT(handle.sync());
    co_return done;
  }
  if (before && !given_up_.contains(ino))
    closed_[ino] = before->replace(offset, bytes.size(), bytes);
  co_return Result<void>();
}

Done Tenant::create() {
  const MakeInode request{new_name(), who_.as, FileType::file, 0666};
  DFS_AWAIT_VALUE(const mount::CreatedFile made,
                  system_.create(who_, request, kForWriting, mount::IfTaken::fail));
  co_return DFS_AWAIT(fill_and_close(*made.handle, "", true));
}

Done Tenant::write(ListEntry entry) {
  if (entry.info.type != FileType::file) co_return Result<void>();
  DFS_AWAIT_VALUE(const auto handle, system_.open(who_, entry.info.ino, kForWriting));
  std::optional<std::string> before;
  if (auto known = closed_.extract(entry.info.ino)) before = std::move(known.mapped());
  const bool empties = random_.chance(0.3);
  if (empties) {
    DFS_AWAIT_OK(handle->edit(Edit::resize, {0, 0}));
    before = "";
  }
  co_return DFS_AWAIT(fill_and_close(*handle, before, empties));
}

Done Tenant::change_attributes(Ino ino) {
  ChangeInode change{{ino}, who_.as};
  GivenAttributes& given = change.given;
  const uint64_t kind = random_.below(4);
  given.set_mode = kind == 0;
  change.mode = random_.chance(0.8) ? 0777 : static_cast<uint32_t>(random_.below(010000) | 0700);
  given.set_owner = given.set_group = kind == 1;
  given.uid = given.gid = kLocalUsers[random_.below(3)];
  given.set_modified = change.set_accessed = kind == 2;
  given.modified_ns = change.accessed_ns = random_.chance(0.5) ? kTimeOfChange : 1'234'567'890;
  given.set_acl = kind == 3;
  if (given.set_acl) {
    given.acl = {{AclTag::owner, 0, 7},
                 {AclTag::user, 1001, 7},
                 {AclTag::owning_group, 0, 7},
                 {AclTag::mask, 0, 7},
                 {AclTag::others, 0, 7}};
  }
  DFS_AWAIT_OK(system_.change(who_, change));
  co_return Result<void>();
}

// A file that loses its last name needs no bytes any more. After an error, nobody knows.
Done Tenant::move(ListEntry entry) {
  At target = new_name();
  if (random_.chance(0.4)) target.in = former_directory_;
  if (random_.chance(0.3)) {
    DFS_AWAIT_VALUE(const std::vector<ListEntry> others, list(target.in));
    if (others.empty()) co_return Result<void>();
    const ListEntry victim = random_.pick(others);
    if (victim.info.ino == entry.info.ino) co_return Result<void>();
    target.path = "/" + victim.name;
    if (victim.info.links == 1) closed_.erase(victim.info.ino);
    if (victim.name == kSealedName) {
      closed_.erase(entry.info.ino);
      given_up_.insert(entry.info.ino);
    }
  }
  co_return DFS_AWAIT(system_.move(who_, {{directory_, "/" + entry.name}, target, who_.as}));
}

Done Tenant::remove(ListEntry entry) {
  const bool is_directory = entry.info.type == FileType::directory;
  if (entry.info.links == 1) closed_.erase(entry.info.ino);
  return system_.remove(who_, {directory_, "/" + entry.name}, is_directory);
}

}  // namespace dfs::sim::foresight
