#include "tests/sim/mounts/system_calls.h"

namespace dfs::sim {

namespace {

using mount::Cause;
using mount::FileHandle;
using mount::InodeView;
using mount::Who;

struct GivenHandle {
  uint64_t number = 0;
  Ino ino = 0;
  bool keeps_pages = false;
};

Task<Result<uint64_t>> at_once(uint64_t number) {
  co_return number;
}

Task<Result<GivenHandle>> give_file(KeptWorker& worker, uint64_t number,
                                    Task<Result<mount::HandlePointer>> opening) {
  Result<mount::HandlePointer> handle = co_await opening;
  if (!handle) co_return handle.error();
  (*handle)->keep(number);
  const GivenHandle given{number, (*handle)->file().ino(), (*handle)->file().pages.trusted};
  worker.open.files[number] = std::move(*handle);
  co_return given;
}

Task<Result<mount::HandlePointer>> handle_in(Task<Result<mount::CreatedFile>> creation) {
  Result<mount::CreatedFile> made = co_await creation;
  if (!made) co_return made.error();
  co_return std::move(made->handle);
}

Task<Result<uint64_t>> give_directory(KeptWorker& worker, Who who, Ino ino) {
  DFS_AWAIT_VALUE(auto reader, worker.system.open_directory(who, ino));
  reader->keep(who.call);
  worker.open.directories[who.call] = std::move(reader);
  co_return who.call;
}

Task<Result<std::vector<std::string>>> names_from(mount::DirectoryReader& reader,
                                                  uint64_t position) {
  DFS_AWAIT_VALUE(const std::span<const ListEntry> page, reader.read(position));
  std::vector<std::string> names;
  for (const ListEntry& entry : page) names.push_back(entry.name);
  co_return names;
}

}  // namespace

template <class T>
Task<Result<T>> OpenedFile::call(std::function<Task<Result<T>>(FileHandle&, Cause)> flow) {
  return keeper_.call<T>([this, flow](KeptWorker& worker, const Who& who) {
    return flow(*worker.open.files.at(handle_), who.call);
  });
}

Task<Result<uint64_t>> OpenedFile::size() {
  return call<uint64_t>(
      [](FileHandle& handle, Cause) { return at_once(handle.file().attributes().size); });
}

Task<Result<uint64_t>> OpenedFile::losses() {
  return call<uint64_t>(
      [](FileHandle& handle, Cause) { return at_once(handle.file().commits.failures()); });
}

Task<Result<std::string>> OpenedFile::read(FileRange range) {
  return call<std::string>(
      [this, range](FileHandle& handle, Cause) { return keeper_.kernel.read(handle, range); });
}

OpenedFile::Done OpenedFile::write(uint64_t offset, std::string bytes, bool append) {
  keeper_.kernel.forget(ino_);
  return call<void>([=, this](FileHandle& handle, Cause cause) {
    mount::WriteCall write{offset, keeper_.common().session.notebook.share(bytes), append};
    write.cause = cause;
    return handle.write(std::move(write));
  });
}

OpenedFile::Done OpenedFile::edit(Edit edit, FileRange range) {
  keeper_.kernel.forget(ino_);
  return call<void>(
      [=](FileHandle& handle, Cause cause) { return handle.edit(edit, range, cause); });
}

Task<Result<uint64_t>> OpenedFile::copy(uint64_t from, FileRange range) {
  keeper_.kernel.forget(ino_);
  return call<uint64_t>(
      [=](FileHandle& handle, Cause cause) { return handle.copy(handle, from, range, cause); });
}

OpenedFile::Done OpenedFile::lock(FileLock lock) {
  std::function<void(bool)> sleeps;
  if (lock.mode != FileLockMode::none) sleeps = [](bool) {};
  return call<void>([=](FileHandle& handle, Cause) { return handle.set_lock(lock, sleeps); });
}

OpenedFile::Done OpenedFile::sync() {
  return call<void>([](FileHandle& handle, Cause) { return handle.sync(); });
}

OpenedFile::Done OpenedFile::close() {
  return call<void>([](FileHandle& handle, Cause) { return handle.close(0); });
}

SystemCalls::Viewed SystemCalls::look_up(Ino directory, std::string name) {
  DFS_AWAIT_VALUE(const InodeView view,
                  keeper_.call<InodeView>([&](KeptWorker& worker, const Who& who) {
                    return worker.system.look_up(who, directory, name);
                  }));
  if (!keeper_.kernel.can_expire_names && view.name_lasts > common().settings.attributes_last) {
    findings_.fault("a kernel that cannot expire names may keep " + name + " under a lease");
  }
  co_return view;
}

SystemCalls::Viewed SystemCalls::make(MakeInode request) {
  return keeper_.call<InodeView>(
      [=](KeptWorker& worker, const Who& who) { return worker.system.make(who, request); });
}

SystemCalls::Viewed SystemCalls::link(Ino ino, At at) {
  return keeper_.call<InodeView>(
      [=](KeptWorker& worker, const Who& who) { return worker.system.link(who, ino, at); });
}

SystemCalls::Viewed SystemCalls::change(ChangeInode request) {
  return keeper_.call<InodeView>(
      [=](KeptWorker& worker, const Who& who) { return worker.system.change(who, request); });
}

SystemCalls::Done SystemCalls::set_xattr(ChangeXattr request) {
  return keeper_.call<void>(
      [=](KeptWorker& worker, const Who& who) { return worker.system.set_xattr(who, request); });
}

SystemCalls::Done SystemCalls::truncate(mount::Node node, uint64_t size) {
  keeper_.kernel.forget(mount::ino_in(node));
  return keeper_.call<void>(
      [=](KeptWorker& worker, const Who& who) { return worker.system.truncate(who, node, size); });
}

SystemCalls::Done SystemCalls::move(MoveName request) {
  return keeper_.call<void>(
      [=](KeptWorker& worker, const Who& who) { return worker.system.move(who, request); });
}

SystemCalls::Done SystemCalls::remove(At at, bool directory) {
  return keeper_.call<void>(
      [=](KeptWorker& worker, const Who& who) { return worker.system.remove(who, at, directory); });
}

SystemCalls::Done SystemCalls::sync() {
  return keeper_.call<void>([](KeptWorker& worker, const Who&) {
    return worker.system.sync_directory(worker.system.root());
  });
}

Task<Result<std::vector<std::string>>> SystemCalls::list(Ino directory) {
  using Names = std::vector<std::string>;
  DFS_AWAIT_VALUE(const uint64_t handle,
                  keeper_.call<uint64_t>([&](KeptWorker& worker, const Who& who) {
                    return give_directory(worker, who, directory);
                  }));
  const OpenedFile opened(keeper_, handle, directory);
  for (Names all;;) {
    DFS_AWAIT_VALUE(const Names page, keeper_.call<Names>([&](KeptWorker& worker, const Who&) {
      return names_from(*worker.open.directories.at(handle), all.size());
    }));
    if (page.empty()) co_return all;
    all.insert(all.end(), page.begin(), page.end());
  }
}

Task<Result<Opened>> SystemCalls::open_by(Opening opening) {
  DFS_AWAIT_VALUE(const GivenHandle given,
                  keeper_.call<GivenHandle>([&](KeptWorker& worker, const Who& who) {
                    return give_file(worker, who.call, opening(worker.system, who));
                  }));
  if (!given.keeps_pages) keeper_.kernel.forget(given.ino);
  co_return std::make_unique<OpenedFile>(keeper_, given.number, given.ino);
}

Task<Result<Opened>> SystemCalls::open(mount::Node node, mount::OpenMode mode) {
  return open_by(
      [=](mount::FileSystem& system, const Who& who) { return system.open(who, node, mode); });
}

Task<Result<Opened>> SystemCalls::create(MakeInode request, mount::OpenMode mode,
                                         mount::IfTaken if_taken) {
  return open_by([=](mount::FileSystem& system, const Who& who) {
    return handle_in(system.create(who, request, mode, if_taken));
  });
}

Task<Result<Opened>> SystemCalls::open(std::string name, mount::OpenMode mode) {
  Result<Opened> file = mount::posix_error(ESTALE);
  for (int tries = 0; tries < 2 && !file; ++tries) {
    const Result<InodeView> found = DFS_AWAIT(look_up(root(), name));
    if (!found && (found.code() != Code::not_found || !mode.write)) co_return found.error();
    file = DFS_AWAIT(found ? open(found->node, mode)
                           : create({{root(), "/" + name}}, mode, mount::IfTaken::open));
  }
  co_return std::move(file);
}

SystemCalls::Done SystemCalls::set_directory(At at, bool makes) {
  Result<void> outcome = mount::posix_error(ESTALE);
  for (int tries = 0; tries < 2 && !outcome && mount::errno_of(outcome.error()) == ESTALE;
       ++tries) {
    if (makes) {
      const Result<InodeView> made = DFS_AWAIT(make({at, {}, FileType::directory}));
      outcome = made ? Result<void>() : made.error();
    } else {
      outcome = DFS_AWAIT(remove(at, true));
    }
  }
  co_return outcome;
}

}  // namespace dfs::sim
