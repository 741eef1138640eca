// The kernel's requests for echoes (notify.md). Each one stands in front of its twin for programs.
// No other request of an echo gets that far, so none can change the cluster.
#include <unistd.h>

#include <algorithm>

#include "actors/mount/fuse_call.h"

namespace dfs::mount {

namespace {

using RunningEcho = EchoThreads::Running;

fuse_lowlevel_ops& calls_of_programs() {
  static fuse_lowlevel_ops calls{};
  return calls;
}

InodeView view_of_phantom(FileSystem& system, Ino ino) {
  const FileType type = is_phantom_directory(ino) ? FileType::directory : FileType::file;
  return {{ino, type, 0700, system.uids(::geteuid()), system.gids(::getegid())}, ino};
}

Task<Result<InodeView>> view_of_node(FuseCall call, Node node) {
  if (is_phantom(node)) co_return view_of_phantom(call.system, node);
  co_return DFS_AWAIT(call.system.view_for_echo(node));
}

// The kernel may not cache the name. So each program that follows it asks for the truth.
Answered answer_name(FuseCall call, CachedName name) {
  KernelNames& names = call.system.kernel_names();
  if (name.ino == 0 || is_phantom(name.ino)) names.drop(name.directory, name.name);
  if (name.ino == 0) co_return posix_error(ENOENT);
  DFS_AWAIT_VALUE(InodeView view, view_of_node(call, name.ino));
  if (view.node != name.ino) {  // another generation has other attributes
    DFS_AWAIT_VALUE(view, view_of_node(call, view.node));
  }
  if (!is_phantom(name.ino)) names.add(name.directory, name.name, view.info, Duration::zero());
  co_return call.answer_entry(view);
}

// Its only name ends with this echo.
Answered answer_earlier_generation(FuseCall call, CachedName name, Node node) {
  DFS_AWAIT_VALUE(InodeView view, view_of_node(call, node));
  view.node = node;
  view.info.links = 1;
  call.system.kernel_names().add(name.directory, name.name, view.info, Duration::zero());
  co_return call.answer_entry(view);
}

Answered look_up_for_echo(FuseCall call, RunningEcho& running, const char* text) {
  for (const EchoWay* way : {&running.echo.way, &running.echo.to}) {
    for (const CachedName& name : *way) {
      if (name.directory != call.ino || name.name != text) continue;
      running.looked_up.push_back(name);
      const Echo& echo = running.echo;
      if (echo.call == EchoCall::remove && echo.node != 0 && name == echo.way.back()) {
        co_return DFS_AWAIT(answer_earlier_generation(call, name, echo.node));
      }
      co_return DFS_AWAIT(answer_name(call, name));
    }
  }
  co_return posix_error(ECANCELED);
}

// Setting them changes nothing, and gets the same answer.
template <class... Rest>
Answered attributes_for_echo(FuseCall call, RunningEcho&, Rest...) {
  DFS_AWAIT_VALUE(const InodeView view, view_of_node(call, call.node));
  co_return call.answer_attributes(view);
}

// The kernel keeps an access list for all users, so this answer must be true.
Answered get_xattr_for_echo(FuseCall call, RunningEcho&, std::string name, size_t size) {
  DFS_AWAIT_VALUE(const InodeView view, view_of_node(call, call.node));
  if (!view.info.has_acl && !view.info.has_xattrs) co_return posix_error(ENODATA);
  const Who owner{call.system.owner_of(call.ino)};
  DFS_AWAIT_VALUE(const std::string value, call.system.get_xattr(owner, call.ino, name));
  co_return call.answer_value(value, size);
}

// The kernel has locked the directory. A program may have changed or looked up the name before
// that. The kernel would then tell of an outdated change, or take a living inode for dead.
Result<void> check_name(const FuseCall& call, const RunningEcho& running, const EchoWay& way,
                        const At& at) {
  const CachedName& wanted = way.back();
  const Ino real = is_phantom(wanted.ino) ? 0 : wanted.ino;
  const bool is_as_planned = name_in(at) == NameIn{wanted.directory, wanted.name} &&
                             call.system.kernel_names().find(at) == real &&
                             (real != 0 || std::ranges::contains(running.looked_up, wanted));
  const bool is_news = !call.device.follower->plans().is_overtaken(name_in(at), running.echo.index);
  return is_as_planned && is_news ? Result<void>() : posix_error(ECANCELED);
}

template <class... Rest>
Answered make_for_echo(FuseCall call, RunningEcho& running, const char* name, Rest...) {
  DFS_CO_CHECK(check_name(call, running, running.echo.way, call.at(name)));
  const CachedName made{call.ino, name, running.echo.node};
  co_return DFS_AWAIT(answer_name(call, made));
}

Answered remove_for_echo(FuseCall call, RunningEcho& running, const char* name) {
  DFS_CO_CHECK(check_name(call, running, running.echo.way, call.at(name)));
  call.system.kernel_names().drop(call.ino, name);
  co_return call.answer({});
}

Answered move_for_echo(FuseCall call, RunningEcho& running, const char* name, fuse_ino_t directory,
                       const char* new_name, unsigned) {
  const At to = FuseCall(call.request, directory).at(new_name);
  DFS_CO_CHECK(check_name(call, running, running.echo.way, call.at(name)));
  DFS_CO_CHECK(check_name(call, running, running.echo.to, to));
  call.system.kernel_names().follow_move(call.at(name), to);
  co_return call.answer({});
}

// No handle gets this number, so its release finds nothing.
Answered open_for_echo(FuseCall call, RunningEcho&, fuse_file_info*) {
  fuse_file_info opened{};
  opened.fh = call.id;
  opened.keep_cache = opened.noflush = 1;
  co_return sent(fuse_reply_open(call.request, &opened));
}

#define DFS_ECHO_CALL(operations, name, flow)                                        \
  (operations).name = [](fuse_req_t request, fuse_ino_t node, auto... rest) {        \
    const FuseCall call(request, node);                                              \
    const auto pid = static_cast<uint32_t>(fuse_req_ctx(request)->pid);              \
    RunningEcho* const running = call.device.echoes.running(pid);                    \
    if (running == nullptr) return calls_of_programs().name(request, node, rest...); \
    call.start("echo", flow(call, *running, rest...));                               \
  }

}  // namespace

void add_echo_calls(fuse_lowlevel_ops& operations) {
  calls_of_programs() = operations;
  DFS_ECHO_CALL(operations, lookup, look_up_for_echo);
  DFS_ECHO_CALL(operations, getattr, attributes_for_echo);
  DFS_ECHO_CALL(operations, setattr, attributes_for_echo);
  DFS_ECHO_CALL(operations, getxattr, get_xattr_for_echo);
  DFS_ECHO_CALL(operations, mknod, make_for_echo);
  DFS_ECHO_CALL(operations, mkdir, make_for_echo);
  DFS_ECHO_CALL(operations, unlink, remove_for_echo);
  DFS_ECHO_CALL(operations, rmdir, remove_for_echo);
  DFS_ECHO_CALL(operations, rename, move_for_echo);
  DFS_ECHO_CALL(operations, open, open_for_echo);
}

std::optional<int> FuseDevice::plain_answer_for_echo(std::span<const char> message) {
  const auto& header = *reinterpret_cast<const fuse_in_header*>(message.data());
  const auto is_one_of = [&](std::initializer_list<uint32_t> opcodes) {
    return std::ranges::contains(opcodes, header.opcode);
  };
  if (is_one_of({FUSE_FORGET, FUSE_BATCH_FORGET, FUSE_INTERRUPT, FUSE_RELEASE})) return {};
  if (!echoes.has(header.pid)) return is_phantom(header.nodeid) ? ESTALE : std::optional<int>();
  if (header.opcode == FUSE_FLUSH) return 0;
  const bool has_flow =
      is_one_of({FUSE_LOOKUP, FUSE_GETATTR, FUSE_SETATTR, FUSE_GETXATTR, FUSE_MKNOD, FUSE_MKDIR,
                 FUSE_UNLINK, FUSE_RMDIR, FUSE_RENAME, FUSE_OPEN});
  const bool is_own = echoes.running(header.pid) != nullptr;
  return has_flow && is_own && !past.has(header.nodeid) ? std::optional<int>() : ECANCELED;
}

}  // namespace dfs::mount
