#include <fcntl.h>
#include <sys/uio.h>
#include <unistd.h>

#include <algorithm>
#include <array>

#include "actors/mount/fuse_call.h"
#include "actors/mount/processes.h"
#include "actors/mount/rescue/local_copies.h"
#include "actors/mount/status/mount_status.h"
#include "broker/proc_folder.h"

namespace dfs::mount {

namespace {

constexpr size_t kMessagesPerTurn = 16;
// Reads into pages, writes of mappings and direct transfers. When so many wait for a dead node, the
// kernel holds back those of all other files.
constexpr unsigned kBackgroundCallsMax = 4096;
constexpr Duration kStopPause = std::chrono::milliseconds(1);

constexpr uint64_t kHasExpireOnly = uint64_t{1} << 35;  // early headers of Debian 12 lack it

// The greeting of an older kernel is shorter.
uint64_t features_in(const char* greeting) {
  const size_t size = reinterpret_cast<const fuse_in_header*>(greeting)->len;
  fuse_init_in offer{};
  std::memcpy(&offer, greeting + sizeof(fuse_in_header),
              std::min(sizeof offer, size - sizeof(fuse_in_header)));
  return uint64_t{offer.flags2} << 32 | offer.flags;
}

void agree_on_features(void* user, fuse_conn_info* connection) {
  FuseDevice& device = *static_cast<FuseDevice*>(user);
  unsigned wanted = FUSE_CAP_ASYNC_READ | FUSE_CAP_POSIX_LOCKS | FUSE_CAP_FLOCK_LOCKS |
                    FUSE_CAP_DONT_MASK | FUSE_CAP_READDIRPLUS | FUSE_CAP_ASYNC_DIO |
                    FUSE_CAP_CACHE_SYMLINKS | FUSE_CAP_EXPORT_SUPPORT;
  if (device.kernel_checks_rights) wanted |= FUSE_CAP_POSIX_ACL;
  // With this flag, the kernel asks for the attributes before each read. But it also drops the
  // pages of a file after each of the mount's own writes.
  if (device.system.common().settings.is_exact()) wanted |= FUSE_CAP_AUTO_INVAL_DATA;
#if FUSE_VERSION >= FUSE_MAKE_VERSION(3, 17)
  connection->want_ext = wanted & connection->capable_ext;
#else
  connection->want = wanted & connection->capable;
#endif
  connection->max_write = kPartBytes;
  connection->max_background = kBackgroundCallsMax;
  connection->congestion_threshold = kBackgroundCallsMax / 4 * 3;
  // libfuse 3.14 does not pass these on. The second saves a question before each write.
  const uint64_t offered = features_in(device.message());
  device.more_features = offered & (FUSE_PARALLEL_DIROPS | FUSE_HANDLE_KILLPRIV_V2);
  device.can_expire_names = (offered & kHasExpireOnly) != 0;
}

ssize_t write_to_kernel(int descriptor, iovec* parts, int count, void* user) {
  const bool is_notice = static_cast<fuse_out_header*>(parts[0].iov_base)->unique == 0;
  if (is_notice) return ::writev(descriptor, parts, count);
  FuseDevice& device = *static_cast<FuseDevice*>(user);
  if (count == 2) {
    const uint32_t more = std::exchange(device.more_features, 0);
    if (more != 0) static_cast<fuse_init_out*>(parts[1].iov_base)->flags |= more;
  }
  return device.answer(descriptor, {parts, static_cast<size_t>(count)});
}

bool is_change(uint32_t opcode) {
  constexpr uint32_t kChanges[] = {
      FUSE_WRITE,           FUSE_SETATTR, FUSE_SETXATTR, FUSE_REMOVEXATTR, FUSE_UNLINK,
      FUSE_RMDIR,           FUSE_RENAME,  FUSE_RENAME2,  FUSE_CREATE,      FUSE_FALLOCATE,
      FUSE_COPY_FILE_RANGE, FUSE_MKNOD,   FUSE_MKDIR,    FUSE_SYMLINK,     FUSE_LINK};
  return std::ranges::contains(kChanges, opcode);
}

// The kernel may make these requests on the way to a change.
bool may_precede_change(uint32_t opcode) {
  constexpr uint32_t kSteps[] = {FUSE_LOOKUP, FUSE_GETATTR, FUSE_GETXATTR, FUSE_READLINK,
                                 FUSE_ACCESS, FUSE_OPEN,    FUSE_READ};
  return std::ranges::contains(kSteps, opcode);
}

bool was_statx(const fuse_in_header& header) {
  return header.opcode == FUSE_GETATTR && header.len > sizeof header + sizeof(fuse_getattr_in);
}

ssize_t read_from_kernel(int descriptor, void* buffer, size_t size, void*) {
  return ::read(descriptor, buffer, size);
}

}  // namespace

FuseCall::FuseCall(fuse_req_t its_request, fuse_ino_t its_node)
    : request(its_request),
      device(*static_cast<FuseDevice*>(fuse_req_userdata(its_request))),
      system(device.system),
      node(device.node_of(its_node)),
      ino(ino_in(node)),
      id(reinterpret_cast<const fuse_in_header*>(device.message())->unique),
      is_statx(was_statx(*reinterpret_cast<const fuse_in_header*>(device.message()))) {}

Who FuseCall::who() const {
  const fuse_ctx& context = *fuse_req_ctx(request);
  Who who{{}, static_cast<uint32_t>(context.pid), id};
  if (!device.serves_all_users) return who;
  who.as = {true, context.uid, context.gid};
  const bool heads_judge = system.common().session.opened().others == ForOthers::not_root;
  if (heads_judge) who.as.groups = groups_of_program(who.pid);
  return who;
}

Result<void> FuseCall::answer(Result<void> outcome) const {
  if (outcome) fuse_reply_err(request, 0);
  return outcome;
}

void FuseCall::start(const char* what, Answered flow) const {
  const auto pid = static_cast<uint32_t>(fuse_req_ctx(request)->pid);
  const auto fail = [its = request](int error) { fuse_reply_err(its, error); };
  const bool of_mapping =
      reinterpret_cast<const fuse_in_header*>(device.message())->opcode == FUSE_WRITE &&
      (argument<fuse_write_in>().write_flags & FUSE_WRITE_CACHE) != 0;
  device.calls.start(id, {what, pid, ino, fail, fuse_req_ctx(request)->uid, of_mapping},
                     std::move(flow));
}

FuseDevice::FuseDevice(Client& client, Watching& watching, MountSettings settings, Keeping keeping,
                       std::function<void()> unmounted)
    : system(client, *this, settings),
      calls(client.bus(), settings.patience, state_of_program),
      echoes(client.bus(), watching, KernelCalls::echo_numbers_in(keeping.memory)),
      bus_(client.bus()),
      watching_(watching),
      unmounted_(std::move(unmounted)),
      keeping_(std::move(keeping)) {
  system.common().session.notebook.open(keeping_.memory.subspan(KernelCalls::kInboxBytes));
  kernel_calls_.open(keeping_.memory.first(KernelCalls::kInboxBytes));
  system.common().heads.rescuer.write_local_copy = [this](LocalCopy copy) {
    return write_local_copy(bus_, system.common().settings.rescue_directory, std::move(copy));
  };
  if (past.is_whole_mount()) return;
  system.common().session.on_return = [this] { return mark_late_calls(); };
  if (!settings.notify) return;
  follower.emplace(
      system, [this](Echo echo) { return echoes.perform(std::move(echo)); },
      [this] { echoes.rest(); });
}

FuseDevice::~FuseDevice() {
  if (follower) follower->stop();
  watching_.unwatch(descriptor_);
  calls.fail_all(ENOTCONN);
  files.clear();
  directories.clear();
  system.common().background.clear();
}

Task<Result<void>> FuseDevice::mount(Attachment attachment) {
  if (keeping_.restarts > 0) {
    inherit();
  } else {
    DFS_AWAIT_OK(past.is_whole_mount() ? past.start() : system.start());
    if (follower) DFS_AWAIT_OK(follower->check_heads());
  }
  const OpenMountReply& opened = system.common().session.opened();
  serves_all_users = ::geteuid() == 0 && opened.others != ForOthers::none;
  if (!serves_all_users && opened.others != ForOthers::none && opened.uid == kNobodyUid) {
    co_return Error{Code::denied, "this token is for a mount by root; mount as root, or log in"};
  }
  if (!serves_all_users) {
    system.uids = {::geteuid(), opened.uid};
    system.gids = {::getegid(), opened.gid};
  }
  kernel_checks_rights = serves_all_users || attachment.kernel_checks_rights;
  DFS_CO_CHECK(connect(attachment));
  if (follower) echoes.aim_at(system.common().settings.directory, attachment.device());
  if (takes_over_) {
    take_over();
  } else if (follower) {
    follower->start();
  }
  co_return Result<void>();
}

Result<void> FuseDevice::connect(const Attachment& attachment) {
  fuse_lowlevel_ops operations{};
  operations.init = agree_on_features;
  add_name_calls(operations);
  add_content_calls(operations);
  add_past_calls(operations);
  if (follower) add_echo_calls(operations);
  // Without it the kernel reports success. That is true where a name is durable at once.
  if (!system.common().settings.write_back) operations.fsyncdir = nullptr;
  std::string program = "mount.zdfs";
  std::string restriction = "-oallow_root";
  std::array words = {program.data(), restriction.data()};
  fuse_args arguments = FUSE_ARGS_INIT(attachment.only_owner_and_root ? 2 : 1, words.data());
  fuse_session* const session = fuse_session_new(&arguments, &operations, sizeof operations, this);
  fuse_opt_free_args(&arguments);
  if (session == nullptr) return Error{Code::local_io, "libfuse cannot start a session"};
  session_.reset(session, fuse_session_destroy);
  const bool read_only = system.common().session.opened().read_only;
  DFS_VALUE(descriptor_, attachment.attach({read_only, serves_all_users, follower.has_value()}));
  if (descriptor_ < 0) {
    session_.reset();
    return {};
  }
  fuse_custom_io io{};  // its other fields depend on the version of libfuse
  io.writev = write_to_kernel;
  io.read = read_from_kernel;
  if (fuse_session_custom_io(session, &io, descriptor_) != 0 ||
      ::fcntl(descriptor_, F_SETFL, O_NONBLOCK) != 0) {
    return Error{Code::local_io, "/dev/fuse cannot be set up"};
  }
  watching_.watch(descriptor_, [this] { receive(); });
  return {};
}

Task<Result<void>> FuseDevice::stop() {
  if (follower) follower->stop();
  echoes.rest();
  // A notice may wait for a call, and its thread uses the descriptor.
  for (calls.fail_all(ENOTCONN); !notices_.is_idle() || !echoes.is_idle();
       calls.fail_all(ENOTCONN)) {
    DFS_AWAIT(sleep(bus_, kStopPause));
  }
  watching_.unwatch(std::exchange(descriptor_, -1));
  session_.reset();
  files.clear();
  if (system.common().session.id() == 0) co_return Result<void>();
  co_return DFS_AWAIT(system.stop());
}

void FuseDevice::receive() {
  for (size_t i = 0; i < kMessagesPerTurn; ++i) {
    const ssize_t size =
        kernel_calls_.receive(descriptor_, [this](std::span<char> message) { serve(message); });
    if (size < 0 && (errno == EAGAIN || errno == EINTR || errno == ENOENT)) return;
    if (size <= 0) {
      watching_.unwatch(std::exchange(descriptor_, -1));
      return unmounted_();
    }
  }
}

void FuseDevice::serve(std::span<char> message) {
  const fuse_in_header header = *reinterpret_cast<const fuse_in_header*>(message.data());
  if (follower) {
    if (const auto error = plain_answer_for_echo(message)) return refuse(header.unique, *error);
  }
  const bool changes = is_change(header.opcode);
  if ((changes || may_precede_change(header.opcode)) && !echoes.has(header.pid)) {
    const ChangeOrigin origin = late_calls_.begin(header.unique, header.pid, changes);
    if (changes) system.common().heads.once.begin_call(header.unique, origin);
  }
  if (hold_back(message)) return;
  if (kernel_calls_.try_call(header.unique, [&] { begin(message); })) return;
  bus_.log(Level::error, "a call has ended two workers, and fails",
           {{"opcode", header.opcode}, {"ino", ino_in(node_of(header.nodeid))}});
  refuse(header.unique, EIO);
}

// libfuse changes a request while it parses it: ftruncate(2) loses its handle. A successor needs
// the original, so libfuse gets a copy. It only reads a write, which may be large.
void FuseDevice::begin(std::span<char> message) {
  if (reinterpret_cast<const fuse_in_header*>(message.data())->opcode != FUSE_WRITE) {
    message = message_copy_.assign(message.data(), message.size());
  }
  auto* const header = reinterpret_cast<fuse_in_header*>(message.data());
  if (header->opcode == FUSE_INTERRUPT) {
    return calls.interrupt(reinterpret_cast<const fuse_interrupt_in*>(header + 1)->unique);
  }
  // libfuse 3.14 does not know this request. It is a create with the name "/".
  if (header->opcode == FUSE_TMPFILE) header->opcode = FUSE_CREATE;
  if (header->opcode == kStatxOpcode) header->opcode = FUSE_GETATTR;
  pass_to_real_directory(message);
  if (const auto error = plain_answer_in_past(message)) return refuse(header->unique, *error);
  fuse_buf received{};
  received.size = message.size();
  received.mem = message.data();
  message_ = message.data();
  fuse_session_process_buf(session_.get(), &received);
}

ssize_t FuseDevice::answer(int descriptor, std::span<const iovec> parts) {
  const auto& header = *static_cast<const fuse_out_header*>(parts.front().iov_base);
  if (is_mute_) return header.len;
  system.common().heads.once.forget_call(header.unique);
  late_calls_.end(header.unique, header.error == -ESTALE);
  return kernel_calls_.answer(descriptor, parts);
}

void FuseDevice::refuse(uint64_t id, int error) {
  fuse_out_header header{sizeof header, -error, id};
  const iovec part{&header, sizeof header};
  answer(descriptor_, {&part, 1});
}

std::string FuseDevice::status() {
  const MountCommon& common = system.common();
  MountStatus status{static_cast<uint32_t>(::getpid()), common.session.id(), !system.is_away(),
                     system.open_files() + past_handles.open_files(), common.writes.bytes};
  for (const WaitingCalls::WaitingCall& call : calls.list()) {
    const Duration waited = bus_.now() - call.since;
    if (waited < WaitingCalls::kGrace || status.waits.size() == kWaitsShown) continue;
    status.waits.push_back({call.what, call.pid, call.ino, waited / std::chrono::milliseconds(1)});
  }
  if (past.is_whole_mount()) status.connected = status.waits.empty();  // it has no session
  status.write_back = common.settings.write_back;
  status.version = keeping_.version;
  status.restarts = keeping_.restarts;
  status.keeper = keeping_.keeper;
  status.pid_namespace = own_pid_namespace();
  status.requests = common.session.requests();
  status.queued_changes = common.heads.queue.size();
  if (const Result<void> state = common.heads.losses.state(); !state) {
    status.failure = state.error().text;
  }
  if (!common.session.standing()) status.fenced = common.session.standing().error().text;
  status.timed_commits = common.writes.timed_commits + common.heads.queue.timed_batches();
  status.rescued = common.heads.losses.rescued();
  for (const std::string& trouble : system.troubles()) {
    if (status.troubles.size() < kTroublesShown) status.troubles.push_back(trouble.substr(0, 1024));
  }
  status.is_settled = system.is_settled() && echoes.is_idle();
  status.notify = follower.has_value();
  size_t path_bytes = 0;
  for (const auto& [ino, held] : common.heads.leases.all()) {
    if (held.usable == LeaseKind::none) continue;
    std::string path = held.usable == LeaseKind::locks ? "" : path_of_way(held.way);
    if ((path_bytes += path.size()) > kLeasePathBytesShown) path.clear();
    status.leases.push_back({ino, name_of(held.usable), std::move(path)});
  }
  return encode(status);
}

}  // namespace dfs::mount
